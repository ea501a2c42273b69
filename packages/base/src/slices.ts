import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Deadline } from './deadline.js'

/** How long one request may compute before others get their turn. */
const SLICE_MS = 20

/** Lets timers and sockets have their turn. After a socket's event, one immediate would run before them. */
export const pause = async (): Promise<void> => {
  await nextTurn()
  await nextTurn()
}

/** Divides long work into slices. Awaiting a promise is not enough, because one that is settled gives nobody else a turn. */
export class Slices {
  #untilMs = performance.now() + SLICE_MS

  /** Whether the present slice is used up. */
  get isOver(): boolean {
    return performance.now() > this.#untilMs
  }

  /** Pauses, and begins the next slice. */
  async next(): Promise<void> {
    await pause()
    this.#untilMs = performance.now() + SLICE_MS
  }
}

/**
 * Maps a list, and lets the event loop run after each slice of the work.
 * @throws DbClusterError `TIMEOUT` or `CANCELLED`, if the deadline is over after a slice
 */
export const mapInSlices = async <T, U>(
  items: readonly T[],
  work: (item: T, at: number) => U | Promise<U>,
  deadline?: Deadline,
): Promise<U[]> => {
  const results: U[] = []
  const slices = new Slices()
  for (const [at, item] of items.entries()) {
    const result = work(item, at)
    results.push(result instanceof Promise ? await result : result)
    if (!slices.isOver) continue
    await slices.next()
    deadline?.check()
  }
  return results
}
