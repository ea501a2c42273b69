import type { GrantedLease, LeaseRenewal, LeaseReport } from '@dbcluster/query'

/** A renewal with less time left is requested again in the background. */
const RENEW_MS = 60
/** The last reads of a burst are reported after this time. */
const REPORT_MS = 200

/** Sends a report to the node. Never rejects. */
export type RequestRenewal = (report: LeaseReport) => Promise<LeaseRenewal | undefined>

/** A lease under which reads were answered. */
export interface Reporter {
  /** Its reads since the last call; undefined if there is nothing to report. */
  takeReads(): LeaseReport['reads'][number] | undefined
  onRate(rate: LeaseRenewal['rates'][number]): void
}

/** Keeps all standing leases of this process valid with one request to the node, while reads go on. */
export class Renewals {
  readonly #request: RequestRenewal
  readonly #revoke: (subject: string) => void
  readonly #reporters = new Set<Reporter>()
  #last: LeaseRenewal | undefined
  #ignoredUntilMs = Number.NEGATIVE_INFINITY
  #pending: Promise<void> | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(request: RequestRenewal, revoke: (subject: string) => void) {
    this.#request = request
    this.#revoke = revoke
  }

  /** The request in progress. */
  get pending(): Promise<void> | undefined {
    return this.#pending
  }

  /** Whether a standing lease serves a read that arrived at this time. `unknown`: {@link pending} will show it. */
  check({ epochs }: NonNullable<GrantedLease['standing']>, atMs: number): 'valid' | 'unknown' | 'ended' {
    const last = (this.#last?.atMs ?? 0) > this.#ignoredUntilMs ? this.#last : undefined
    if ((last?.untilMs ?? atMs) - atMs < RENEW_MS) this.#pending ??= this.#renew()
    if (last === undefined || atMs >= last.untilMs) return 'unknown'
    for (const epoch of epochs) if (atMs >= (last.supports[epoch] ?? atMs)) return 'ended'
    return 'valid'
  }

  /** No renewal from this time or earlier extends a lease, also if it is still on its way. */
  ignoreUntil(atMs: number): void {
    this.#ignoredUntilMs = atMs
  }

  /** Puts the reads of a lease into the next report. */
  report(reporter: Reporter): void {
    this.#reporters.add(reporter)
    this.#timer ??= setTimeout(() => this.#reportRest(), REPORT_MS).unref()
  }

  #reportRest(): void {
    if (this.#pending !== undefined) return void this.#timer?.refresh()
    this.#pending = this.#renew()
  }

  async #renew(): Promise<void> {
    clearTimeout(this.#timer)
    this.#timer = undefined
    const items = [...this.#reporters].flatMap((reporter) => {
      const reads = reporter.takeReads()
      return reads === undefined ? [] : [{ reporter, reads }]
    })
    this.#reporters.clear()
    const renewal = await this.#request({ sinceMs: this.#last?.atMs ?? 0, reads: items.map(({ reads }) => reads) })
    this.#pending = undefined
    if (renewal === undefined) return
    for (const subject of renewal.revoked) this.#revoke(subject)
    for (const [at, rate] of renewal.rates.entries()) items[at]?.reporter.onRate(rate)
    this.#last = renewal
  }
}
