import { readFileSync } from 'node:fs'

const POLL_MS = 20
/** A process that is silent this much longer than its limit hangs, whatever the load of the machine. */
const HANGS_AFTER_MS = 30_000
/** The unit of times in /proc (sysconf(3), `_SC_CLK_TCK`). */
const TICK_MS = 10

/**
 * Calls back when a process has worked for `limitMs`, or 30 s after that time at the latest. Time without a processor
 * does not count, so an overloaded machine only delays the call. Where the system does not report that, all time counts.
 * @returns a function that cancels the call
 */
export const afterProcessorTime = (pid: number, limitMs: number, call: () => void): (() => void) => {
  let firstMs: number | undefined
  // Polls are counted, and not time, so that a stall of this process is not blamed on the other one.
  let waitedMs = 0
  const timer = setInterval(() => {
    waitedMs += POLL_MS
    const usedMs = process.platform === 'linux' ? processorMs(pid) : waitedMs
    firstMs ??= usedMs
    const workedMs = usedMs === undefined ? 0 : usedMs - (firstMs ?? usedMs)
    if (workedMs < limitMs && waitedMs < limitMs + HANGS_AFTER_MS) return
    clearInterval(timer)
    call()
  }, POLL_MS)
  return () => clearInterval(timer)
}

/** The user and system time of the main thread (proc_pid_stat(5)); undefined if it cannot be read now. */
const processorMs = (pid: number): number | undefined => {
  try {
    const text = readFileSync(`/proc/${pid}/task/${pid}/stat`, 'latin1')
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
    return TICK_MS * (Number(fields[11]) + Number(fields[12]))
  } catch {
    return undefined
  }
}
