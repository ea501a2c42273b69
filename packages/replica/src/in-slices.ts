import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import type { Deadline } from '@dbcluster/base'

/** How long one request may compute before others get their turn. */
const SLICE_MS = 20

/**
 * Maps a list, and lets the event loop run between slices of the work.
 * @throws DbClusterError `TIMEOUT` or `CANCELLED`, if the deadline is over after a slice
 */
export const mapInSlices = async <T, U>(
  items: readonly T[],
  work: (item: T, at: number) => U,
  deadline?: Deadline,
): Promise<U[]> => {
  const results: U[] = []
  let untilMs = items.length > 1 ? performance.now() + SLICE_MS : 0
  for (const [at, item] of items.entries()) {
    if (at > 0 && performance.now() > untilMs) {
      await yieldToEventLoop()
      deadline?.check()
      untilMs = performance.now() + SLICE_MS
    }
    results.push(work(item, at))
  }
  return results
}
