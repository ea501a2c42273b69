/** A running leader and its followers take about 2 % of a core, as an idle bare cluster does. */
const AT_ONCE = 8

/**
 * Bounds the leaders of a node that run without a request. After the stall of one node, all of them would. On a node with hundreds, that
 * takes all processors. The nodes then miss each other's heartbeats for good, and no leader is ever paused again.
 */
export class IdleTurns {
  readonly #turnMs: number
  /** Since when each has run. */
  readonly #running = new Map<object, number>()
  /** In the order of their arrival. */
  readonly #waiting = new Set<object>()

  /** @param turnMs how long a leader runs while others wait */
  constructor(turnMs: number) {
    this.#turnMs = turnMs
  }

  /** Whether a leader may run now. If not, it keeps its place in the queue, and must ask again. */
  take(leader: object, nowMs: number): boolean {
    const sinceMs = this.#running.get(leader)
    if (sinceMs !== undefined && (this.#waiting.size === 0 || nowMs - sinceMs < this.#turnMs)) return true
    this.#running.delete(leader)
    let free = AT_ONCE - this.#running.size
    for (const next of this.#waiting.add(leader)) {
      if (free === 0) break
      free -= 1
      if (next !== leader) continue
      this.#waiting.delete(leader)
      this.#running.set(leader, nowMs)
      return true
    }
    return false
  }

  /** For how long a leader has had its turn; infinite if it has none. */
  ageMs(leader: object, nowMs: number): number {
    return nowMs - (this.#running.get(leader) ?? Number.NEGATIVE_INFINITY)
  }

  isWaiting(leader: object): boolean {
    return this.#waiting.has(leader)
  }

  /** The leader needs no turn any more. */
  leave(leader: object): void {
    this.#running.delete(leader)
    this.#waiting.delete(leader)
  }
}
