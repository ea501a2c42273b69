/** A node has the load of a window if it has this share of at least this many requests. */
const LOAD = { share: 2 / 3, requests: 20 } as const
/** The fewest windows in a row after which a leader follows its load. */
export const WINDOWS_TO_FOLLOW = 3
/** The most windows at home that delay the first move. Otherwise a leader would take months to follow after months in one place. */
const FIRST_HOME_WINDOWS_MAX = 30

/**
 * Records at which node the requests to one leader have entered the network, window by window. It has no clock and no I/O.
 *
 * A load that was here may come back. So it must stay at another node for twice as long as it has been here, before the leader follows.
 */
export class LoadHistory {
  readonly #home: string
  #open = new Map<string, number>()
  #last: ReadonlyMap<string, number> = new Map()
  #ledWindows = 0
  #homeWindows = 0
  #away: { readonly peerId: string; readonly windows: number } | undefined
  #hasFollowed = false

  /** @param home the peer id of this node */
  constructor(home: string) {
    this.#home = home
  }

  /** The other node that has had the load for long enough, and still has it. */
  get destination(): string | undefined {
    const homeWindows = this.#hasFollowed ? this.#homeWindows : Math.min(this.#homeWindows, FIRST_HOME_WINDOWS_MAX)
    const isDue = (this.#away?.windows ?? 0) >= WINDOWS_TO_FOLLOW + 2 * homeWindows
    return isDue && sumOf(this.#last) >= LOAD.requests ? this.#away?.peerId : undefined
  }

  /** How many forwards a leader on that node would have saved in the last window. Negative if it would have caused more. */
  gainAt(peerId: string): number {
    // A leader that has just arrived has no counts yet. It must not pass for idle, or the balance would send it back first.
    if (this.#ledWindows < WINDOWS_TO_FOLLOW) return Number.MIN_SAFE_INTEGER
    return (this.#last.get(peerId) ?? 0) - (this.#last.get(this.#home) ?? 0)
  }

  count(enteredAt: string, requests = 1): void {
    this.#open.set(enteredAt, (this.#open.get(enteredAt) ?? 0) + requests)
  }

  /** Ends a window in which this node has led. A window with few requests is evidence for nothing. */
  endWindow(): void {
    this.#ledWindows += 1
    this.#last = this.#open
    this.#open = new Map()
    const requests = sumOf(this.#last)
    if (requests < LOAD.requests) return
    const [peerId] = [...this.#last].find(([, count]) => count >= LOAD.share * requests) ?? []
    if (peerId === this.#home) this.#homeWindows += 1
    if (peerId === this.#home || peerId === undefined) this.#away = undefined
    else this.#away = { peerId, windows: peerId === this.#away?.peerId ? this.#away.windows + 1 : 1 }
  }

  /** Ends a window in which another node has led. If the leader comes here, it may have followed a load that only its last node has counted. */
  skipWindow(): void {
    this.#open.clear()
    this.#ledWindows = 0
    this.#away = undefined
    this.#homeWindows = Math.max(this.#homeWindows, WINDOWS_TO_FOLLOW)
  }

  /** The leader has moved to its {@link destination}. If it returns, that wait was too short, so the next one is longer. */
  onFollowed(): void {
    this.#homeWindows += this.#away?.windows ?? 0
    this.#hasFollowed = true
    this.#away = undefined
  }
}

const sumOf = (counts: ReadonlyMap<string, number>): number => [...counts.values()].reduce((a, b) => a + b, 0)
