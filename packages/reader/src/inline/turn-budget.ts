import { ReadFailure } from '../read-failure.js'

/** Reads in the calling process stop for this turn of the event loop after this time. Heartbeats and writes then go on. */
const TURN_MAX_MS = 8

interface Waiting {
  readonly path: string
  readonly run: () => void
  readonly reject: (error: unknown) => void
}

/** Bounds the time of all reads in one turn of the event loop. Further reads wait for a later turn, in the order of their arrival. */
export class TurnBudget {
  #usedMs = 0
  #waiting: Waiting[] = []
  #isEndAwaited = false

  /** Whether a read may begin now. */
  get hasTime(): boolean {
    return this.#usedMs < TURN_MAX_MS && this.#waiting.length === 0
  }

  /** Counts the time of a read. Most turns use little, so their end is only awaited after half of the limit. */
  use(ms: number): void {
    this.#usedMs += ms
    if (this.#usedMs < TURN_MAX_MS / 2 || this.#isEndAwaited) return
    this.#isEndAwaited = true
    setImmediate(() => this.#onEnd())
  }

  /** Runs a read of a file now, or in a later turn. The read must call {@link use}. */
  run<T>(path: string, read: () => Promise<T>): Promise<T> {
    if (this.hasTime) return read()
    return new Promise((resolve, reject) => this.#waiting.push({ path, run: () => resolve(read()), reject }))
  }

  /** Fails the reads that wait for a file, or for any. */
  release(path?: string): void {
    const isReleased = (read: Waiting): boolean => path === undefined || read.path === path
    for (const read of this.#waiting.filter(isReleased))
      read.reject(new ReadFailure('moved', `rqlited is about to close ${read.path}`))
    this.#waiting = this.#waiting.filter((read) => !isReleased(read))
  }

  #onEnd(): void {
    this.#isEndAwaited = false
    this.#usedMs = 0
    let count = 0
    for (const { run } of this.#waiting) {
      if (this.#usedMs >= TURN_MAX_MS) break
      run()
      count += 1
    }
    this.#waiting.splice(0, count)
  }
}
