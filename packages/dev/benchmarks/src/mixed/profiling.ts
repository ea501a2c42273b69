import { setTimeout as pause } from 'node:timers/promises'

/** The profiler of V8 first walks the heap, and stops its process for that. */
const PROFILER_START_MS = 3_000

/** The option of Node.js that loads `profiler.ts`, quoted for a shell. Empty without a directory for the profiles. */
export const profilerOption = (directory: string | undefined): string =>
  directory ? `--import="${new URL(`profiler.js?${new URLSearchParams({ directory })}`, import.meta.url)}"` : ''

/** Makes processes that have this option write a CPU profile of the work. */
export const whileProfiled = async <T>(pids: readonly number[], work: () => Promise<T>): Promise<T> => {
  for (const pid of pids) process.kill(pid, 'SIGWINCH')
  if (pids.length > 0) await pause(PROFILER_START_MS)
  return work().finally(() => {
    for (const pid of pids) process.kill(pid, 'SIGURG')
  })
}
