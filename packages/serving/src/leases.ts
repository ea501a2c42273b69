import { BurstDetector, LruMap, monotonicMs } from '@dbcluster/base'
import type { GrantedLease, LeaseRequest } from '@dbcluster/query'

/** Pairs of credential and database whose leases are kept. The least recently used one is dropped first. */
const LEASES_MAX = 1_000
/** Files whose last revocation is remembered. */
const FILES_MAX = 100_000
/** A lease with less time left is renewed in the background. */
const RENEW_MS = 40
/** Interval between requests while the node grants no lease. */
const RETRY_MS = 100
/** The same for `strong` reads. Only the leader's node grants those, and leaders change seldom. */
const PROVEN_RETRY_MS = 500

/** A lease pays after this many reads within this time. Fewer reads are cheaper to send to the node. */
const BUSY = { reads: 3, withinMs: 100 } as const

/** Requests a lease from the node. Never rejects. */
export type RequestLease = (request: LeaseRequest) => Promise<GrantedLease | undefined>

/** The leases of this process. */
export class LeaseTable {
  readonly request: RequestLease
  readonly busyReads: number
  readonly #leases = new LruMap<Leases>(LEASES_MAX)
  /** When the leases on each file were last revoked, by `monotonicMs`. */
  readonly #revokedAtMs = new LruMap<number>(FILES_MAX)
  #lastRevokedAtMs = Number.NEGATIVE_INFINITY

  constructor(request: RequestLease, busyReads: number = BUSY.reads) {
    this.request = request
    this.busyReads = busyReads
  }

  of(credential: string | undefined, database: string): Leases {
    const key = `${credential}\n${database}`
    const known = this.#leases.get(key)
    if (known !== undefined) return known
    const leases = new Leases(this, { credential, database })
    this.#leases.set(key, leases)
    return leases
  }

  /** Ends all leases on a file, also those that are still on their way from the node. */
  revoke(path: string): void {
    this.#lastRevokedAtMs = monotonicMs()
    this.#revokedAtMs.set(path, this.#lastRevokedAtMs)
  }

  isRevoked({ file, sinceMs }: GrantedLease): boolean {
    return (
      sinceMs <= this.#lastRevokedAtMs && sinceMs <= (this.#revokedAtMs.peek(file.path) ?? Number.NEGATIVE_INFINITY)
    )
  }
}

/** The leases of one credential on one database, each following the last. */
export class Leases {
  readonly #table: LeaseTable
  readonly #subject: Pick<LeaseRequest, 'credential' | 'database'>
  readonly #reads: BurstDetector
  #lease: GrantedLease | undefined
  /** Requests that were answered here, and that the node has not counted yet. */
  #served = 0
  #renewal: Promise<void> | undefined
  #nextProven: Promise<GrantedLease | undefined> | undefined
  /** Set after a refusal. Reads then go to the node at once, and a request is sent in the background after this time. */
  #retryAtMs: number | undefined
  #provenRetryAtMs = 0

  constructor(table: LeaseTable, subject: Pick<LeaseRequest, 'credential' | 'database'>) {
    this.#table = table
    this.#subject = subject
    this.#reads = new BurstDetector(table.busyReads, BUSY.withinMs)
  }

  /** The lease for a read that arrives now, if there is one. While reads come often, this requests the next lease in time. */
  current(nowMs = monotonicMs()): GrantedLease | undefined {
    const lease = this.#validAt(nowMs)
    const isDue = (lease?.untilMs ?? 0) - nowMs < RENEW_MS && (this.#retryAtMs ?? nowMs) <= nowMs
    if (isDue && this.#reads.isBurst(nowMs)) this.#renewal ??= this.#renew()
    return lease
  }

  /** Whether a read has a lease, or should wait for one. If not, it goes to the node, and counts as a reason for the next lease. */
  isAvailable(): boolean {
    const nowMs = monotonicMs()
    if (this.current(nowMs) !== undefined || (this.#renewal !== undefined && this.#retryAtMs === undefined)) return true
    this.#reads.record(nowMs)
    return false
  }

  /** The current lease, or else the next one. */
  async next(): Promise<GrantedLease | undefined> {
    const nowMs = monotonicMs()
    if (this.current(nowMs) === undefined) await this.#renewal
    return this.#validAt(nowMs)
  }

  /** A lease after a read through Raft that starts after this call. The reads of one turn of the event loop share a request. */
  async proven(): Promise<GrantedLease | undefined> {
    if (monotonicMs() < this.#provenRetryAtMs) return undefined
    this.#nextProven ??= this.#requestProven()
    return this.#nextProven
  }

  served(): void {
    this.#served += 1
    this.#reads.record(monotonicMs())
  }

  #validAt(atMs: number): GrantedLease | undefined {
    const lease = this.#lease
    return lease !== undefined && atMs < lease.untilMs && !this.#table.isRevoked(lease) ? lease : undefined
  }

  async #renew(): Promise<void> {
    this.#lease = await this.#request(false)
    this.#renewal = undefined
    this.#retryAtMs = this.#lease === undefined ? monotonicMs() + RETRY_MS : undefined
  }

  async #requestProven(): Promise<GrantedLease | undefined> {
    await new Promise(setImmediate)
    this.#nextProven = undefined
    const lease = await this.#request(true)
    if (lease === undefined) this.#provenRetryAtMs = monotonicMs() + PROVEN_RETRY_MS
    return lease
  }

  #request(proven: boolean): Promise<GrantedLease | undefined> {
    const requests = this.#served
    this.#served = 0
    return this.#table.request({ requests, proven, ...this.#subject })
  }
}
