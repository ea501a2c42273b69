import { markdownTable } from '../report.js'
import { Samples } from '../samples.js'
import type { Outcome } from './app.js'

/** A database counts as awake for this long after an acknowledged write. That is half of the default `hibernation_timeout`. */
const AWAKE_MS = 30_000

/** The kinds of requests. `other` are the writes of a second app to its sleeping databases. */
export type Kind = 'read' | 'awake' | 'sleeper' | 'other'

/** What happened to the requests that were sent in one minute, or less at the end of a rate. */
export class Minute {
  readonly rate: number
  readonly seconds: number
  readonly reads = new Samples()
  readonly counts: Record<Kind, { sent: number; failed: number }> = {
    read: { sent: 0, failed: 0 },
    awake: { sent: 0, failed: 0 },
    sleeper: { sent: 0, failed: 0 },
    other: { sent: 0, failed: 0 },
  }
  /** Wakes that ended in an acknowledged write during this minute. */
  wakes = 0
  /** Replicas that were awake on the first node at its end. */
  awake = Number.NaN

  constructor(rate: number, seconds: number) {
    this.rate = rate
    this.seconds = seconds
  }

  get failed(): number {
    return Object.values(this.counts).reduce((sum, { failed }) => sum + failed, 0)
  }

  get cells(): readonly (string | number)[] {
    const times = [0.5, 0.99].map((share) => (this.reads.count > 0 ? this.reads.percentile(share).toFixed(0) : ''))
    const failures = Object.values(this.counts).map(({ sent, failed }) => `${failed} of ${sent}`)
    return [this.rate, ...times, ...failures, (this.wakes / this.seconds).toFixed(2), this.awake]
  }
}

/** Counts the outcomes of a run, by minute and by error. */
export class Tally {
  readonly #minutes: Minute[] = []
  readonly #errors = new Map<string, Samples>()
  /** When each customer's last write was acknowledged. */
  readonly #writtenMs = new Map<number, number>()

  get minutes(): readonly Minute[] {
    return this.#minutes
  }

  begin(minute: Minute): void {
    this.#minutes.push(minute)
  }

  /** The kind of a write that is sent now. */
  kindOfWrite(customer: number): Kind {
    return performance.now() - (this.#writtenMs.get(customer) ?? -AWAKE_MS) < AWAKE_MS ? 'awake' : 'sleeper'
  }

  add(minute: Minute, kind: Kind, customer: number, { code, ms, woke }: Outcome): void {
    minute.counts[kind].sent += 1
    if (kind === 'read') minute.reads.add(ms)
    if (code !== undefined) {
      minute.counts[kind].failed += 1
      const times = this.#errors.get(`${kind} ${code}`) ?? new Samples()
      this.#errors.set(`${kind} ${code}`, times)
      return times.add(ms)
    }
    if (kind === 'read') return
    // Writes that waited for the same wake count once.
    const isFirst = kind === 'other' || (this.#writtenMs.get(customer) ?? 0) < performance.now() - ms
    if (woke && isFirst) (this.#minutes.at(-1) ?? minute).wakes += 1
    if (kind !== 'other') this.#writtenMs.set(customer, performance.now())
  }

  report(): string {
    const failed = ['reads', 'writes, awake', 'writes, asleep', 'other app'].map((kind) => `failed ${kind}`)
    const header = ['minute', 'requests/s', 'read p50, ms', 'p99', ...failed, 'wakes/s', 'awake']
    const minutes = this.#minutes.map((minute, at) => [at + 1, ...minute.cells])
    const errors = [...this.#errors]
      .sort(([a], [b]) => a.localeCompare(b))
      .map(([key, times]) => [...key.split(' '), times.count, times.percentile(0.5).toFixed(0)])
    const below =
      errors.length === 0 ? 'No request failed.' : markdownTable(['request', 'error', 'n', 'p50, ms'], errors, 2)
    return `${markdownTable(header, minutes, 0)}\n\n${below}`
  }
}
