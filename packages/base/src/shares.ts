/**
 * A pool of transactions, requests or bytes that apps share. An app gets more only while it holds less than is free. So one app
 * alone takes half of the pool, the next one half of the rest, and some is always left for another.
 */
export class Shares {
  readonly #held = new Map<string, number>()
  #free: number

  constructor(size: number) {
    this.#free = size
  }

  /** What an app holds. */
  of(app: string): number {
    return this.#held.get(app) ?? 0
  }

  /** @returns a function that gives the amount back, once; undefined if the app has used up its share */
  take(app: string, amount = 1): (() => void) | undefined {
    if (this.of(app) >= this.#free || amount > this.#free) return undefined
    this.#add(app, amount)
    let isHeld = true
    return () => {
      if (isHeld) this.#add(app, -amount)
      isHeld = false
    }
  }

  #add(app: string, amount: number): void {
    const held = this.of(app) + amount
    this.#free -= amount
    if (held === 0) this.#held.delete(app)
    else this.#held.set(app, held)
  }
}
