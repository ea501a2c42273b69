import { setTimeout as pause } from 'node:timers/promises'
import { progress } from '../many/progress.js'
import type { App, Outcome } from './app.js'
import { nextRate, SEARCH_MAX_MINUTES } from './highest.js'
import { type Kind, Minute, Tally } from './tally.js'

const WRITE_SHARE = 0.1
/** The second app writes to its next sleeping database at this interval. */
export const OTHER_EVERY_SECONDS = 10

/** Sends requests at a fixed rate, whether or not earlier ones are answered. Each picks its customer by Zipf's law. */
export class Load {
  readonly tally = new Tally()
  readonly #app: App
  readonly #other: App
  readonly #countAwake: () => Promise<number>
  readonly #open = new Set<Promise<void>>()
  #others = 0

  constructor(app: App, other: App, countAwake: () => Promise<number>) {
    this.#app = app
    this.#other = other
    this.#countAwake = countAwake
  }

  async run(rate: number, seconds: number): Promise<void> {
    for (let left = seconds; left > 0; left -= 60) {
      const minute = new Minute(rate, Math.min(60, left))
      this.tally.begin(minute)
      const sinceMs = performance.now()
      for (let count = 0; count < rate * minute.seconds; count += 1) {
        const aheadMs = sinceMs + (1_000 * count) / rate - performance.now()
        if (aheadMs > 0) await pause(aheadMs)
        this.#sendNext(minute)
        if (count % Math.round(rate * OTHER_EVERY_SECONDS) === 0) this.#sendOther(minute)
      }
      this.#keep(this.#close(minute))
    }
  }

  /** @returns the highest rate at which no request failed for ten minutes, or undefined if the search found none */
  async findHighest(firstRate: number): Promise<number | undefined> {
    const { minutes } = this.tally
    const before = minutes.length
    let rate = firstRate
    while (minutes.length - before < SEARCH_MAX_MINUTES) {
      await this.run(rate, 60)
      // Requests of the last minute may still fail.
      if (nextRate(minutes.slice(before), before) === undefined) await this.ended()
      const next = nextRate(minutes.slice(before), before)
      if (next === undefined) return rate
      rate = next
    }
    return undefined
  }

  /** Resolves when all requests are answered. */
  async ended(): Promise<void> {
    await Promise.all(this.#open)
  }

  #sendNext(minute: Minute): void {
    const app = this.#app
    const customer = Math.floor((app.customers + 1) ** Math.random()) - 1
    const kind: Kind = Math.random() < WRITE_SHARE ? this.tally.kindOfWrite(customer) : 'read'
    const sent = kind === 'read' ? app.read(customer, Math.random()) : app.write(customer, Math.random())
    this.#keep(sent.then((outcome: Outcome) => this.tally.add(minute, kind, customer, outcome)))
  }

  #sendOther(minute: Minute): void {
    const customer = this.#others++ % this.#other.customers
    this.#keep(this.#other.write(customer, 0).then((outcome) => this.tally.add(minute, 'other', customer, outcome)))
  }

  async #close(minute: Minute): Promise<void> {
    minute.awake = await this.#countAwake().catch(() => Number.NaN)
    progress(`  so far: ${minute.cells.join(' | ')}`)
  }

  #keep(work: Promise<void>): void {
    this.#open.add(work)
    void work.then(() => this.#open.delete(work))
  }
}
