interface Call {
  readonly atMs: number
  call: (() => void) | undefined
}

/** True time, chance, and the calls that are due. All three follow from the seed. */
export class Time {
  nowMs = 0
  #state: number
  /** The latest first. */
  readonly #calls: Call[] = []

  constructor(seed: number) {
    this.#state = Math.imul(seed, 0x9e3779b1) | 1
  }

  /** Marsaglia's xorshift. */
  random(): number {
    this.#state ^= this.#state << 13
    this.#state ^= this.#state >>> 17
    this.#state ^= this.#state << 5
    return (this.#state >>> 0) / 2 ** 32
  }

  happens(share: number): boolean {
    return this.random() < share
  }

  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.random() * items.length)] as T
  }

  callAfter(delayMs: number, call: () => void): () => void {
    const due: Call = { atMs: this.nowMs + delayMs, call }
    this.#calls.splice(this.#calls.findLastIndex(({ atMs }) => atMs > due.atMs) + 1, 0, due)
    return () => {
      due.call = undefined
    }
  }

  /** @param isOver is called after each event, when its promises have settled. @returns whether it ended the run */
  async run(limitMs: number, isOver: () => boolean): Promise<boolean> {
    const untilMs = this.nowMs + limitMs
    await settle()
    for (let due = this.#calls.at(-1); due !== undefined && due.atMs <= untilMs; due = this.#calls.at(-1)) {
      this.#calls.pop()
      if (due.call === undefined) continue
      this.nowMs = due.atMs
      due.call()
      await settle()
      if (isOver()) return true
    }
    this.nowMs = untilMs
    return false
  }
}

/** Node.js runs all pending reactions to promises before it returns to this queue. */
const settle = (): Promise<unknown> => new Promise(process.nextTick)
