import { type Entry, isInQueue, type Rotation } from './policy.js'

/** What a turn is expected to take before any has ended. */
const FIRST_GUESS_MS = 300
/** The weight of the latest turn in the mean. */
const LATEST_WEIGHT = 0.1
/** Starts that come second get one of this many turns, so they never starve. */
const SECOND_EVERY = 4

/** Remembers the turns of this node: which replicas have one, how long they take, and who had the last ones. */
export class Turns implements Rotation {
  /** When each present turn began. */
  readonly #sinceMs = new Map<string, number>()
  /** The number of each app's last turn, since the queue was last empty. */
  readonly #lastOfApp = new Map<string, number>()
  #lastOfSecond = 0
  #count = 0
  #meanMs = FIRST_GUESS_MS

  /** Turns in progress. */
  get size(): number {
    return this.#sinceMs.size
  }

  /** Turns since the node's start. */
  get count(): number {
    return this.#count
  }

  get meanMs(): number {
    return this.#meanMs
  }

  get isSecondDue(): boolean {
    return this.#count - this.#lastOfSecond >= SECOND_EVERY - 1
  }

  lastOf(app: string): number {
    return this.#lastOfApp.get(app) ?? 0
  }

  /** Notes a change of a replica's entry. */
  track(name: string, before: Entry | undefined, after: Entry | undefined, nowMs: number): void {
    const sinceMs = this.#sinceMs.get(name)
    if (after?.hasTurn === true && sinceMs === undefined) {
      this.#count += 1
      this.#sinceMs.set(name, nowMs)
      if (before !== undefined && isInQueue(before)) this.#lastOfApp.set(after.app, this.#count)
      if (before?.isSecond === true) this.#lastOfSecond = this.#count
    } else if (after?.hasTurn !== true && sinceMs !== undefined) {
      this.#sinceMs.delete(name)
      this.#meanMs += LATEST_WEIGHT * (nowMs - sinceMs - this.#meanMs)
    }
  }

  onQueueEmpty(): void {
    this.#lastOfApp.clear()
  }
}
