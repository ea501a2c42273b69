/** Gets the milliseconds that SQLite has worked on each statement, by its index. Waits are left out. */
export type Times = number[]

/** Runs one statement, and notes its time also if it fails. */
export const timed = <T>(times: Times | undefined, at: number, run: () => T): T => {
  if (times === undefined) return run()
  const startedMs = performance.now()
  try {
    return run()
  } finally {
    times[at] = performance.now() - startedMs
  }
}
