/** Requests within this time get the same measurement. */
const FRESH_MS = 5_000
/** A node that waits too long for its measurement would count as silent. */
const WAIT_MAX_MS = 2_500

/**
 * Shares one measurement among all callers. It measures only when it is called, and never twice at the same time.
 * @param meanwhile what callers get while the first measurement is slow. Without it, they wait for that one
 * @returns a function that gives a fresh result, or the last one if the measurement is slow. It throws what `measure` throws
 */
export const recent = <T extends object>(measure: () => Promise<T>, meanwhile?: T): (() => Promise<T>) => {
  let last = meanwhile
  let result: Promise<T> | undefined
  let staleAtMs = 0
  const begin = (): Promise<T> =>
    new Promise((resolve, reject) => {
      staleAtMs = Number.POSITIVE_INFINITY
      const timer = setTimeout(() => last !== undefined && resolve(last), WAIT_MAX_MS).unref()
      const measured = measure().finally(() => {
        clearTimeout(timer)
        staleAtMs = performance.now() + FRESH_MS
      })
      measured.then((value) => {
        last = value
        result = measured
        resolve(value)
      }, reject)
    })
  return () => {
    if (result === undefined || performance.now() >= staleAtMs) result = begin()
    return result
  }
}
