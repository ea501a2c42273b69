/**
 * Milliseconds on a clock that never jumps and that all processes of one machine share. `performance.now` is not
 * shared: it starts at 0 in each process.
 */
export const monotonicMs = (): number => {
  const [seconds, nanoseconds] = process.hrtime()
  return seconds * 1_000 + nanoseconds / 1_000_000
}
