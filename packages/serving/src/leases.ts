import { BurstDetector, backoffMs, LruMap, monotonicMs } from '@dbcluster/base'
import { SuspendWatch } from '@dbcluster/base/portable'
import type { GrantedLease, LeaseRequest } from '@dbcluster/query'
import { Renewals, type Reporter, type RequestRenewal } from './renewals.js'

/** Pairs of credential and database whose leases are kept, and their characters. The least recently used one is dropped first. */
const LEASES_MAX = { count: 10_000, characters: 8 * 1024 ** 2 } as const
/** Files and keys whose last revocation is remembered. */
const REVOCATIONS_MAX = 100_000
/** A lease with less time left is requested again in the background. */
const RENEW_MS = 40
/** Intervals between requests while the node grants no lease. */
const RETRY = { firstMs: 50, maxMs: 1_000 } as const
/** The same for `strong` reads. Only the leader's node grants those, and leaders change seldom. */
const PROVEN_RETRY_MS = 500

/** A lease pays after this many reads within this time. Fewer reads are cheaper to send to the node. */
const BUSY = { reads: 2, withinMs: 60_000 } as const

/** Where a process gets its leases. */
export interface LeaseSource {
  /** Never rejects. */
  readonly requestLease: (request: LeaseRequest) => Promise<GrantedLease | undefined>
  readonly requestRenewal: RequestRenewal
  /** Reads within a minute that go to the node before a lease is requested. @default 2 */
  readonly busyReads?: number
}

/** The leases of this process. */
export class LeaseTable {
  readonly request: LeaseSource['requestLease']
  readonly renewals: Renewals
  readonly busyReads: number
  readonly #leases = new LruMap<Leases>(LEASES_MAX.count, {
    size: { max: LEASES_MAX.characters, of: (_, key) => key.length },
  })
  /** When the leases on each file, or of each key, were last revoked, by `monotonicMs`. */
  readonly #revokedAtMs = new LruMap<number>(REVOCATIONS_MAX)
  #lastRevokedAtMs = Number.NEGATIVE_INFINITY
  readonly #suspends = new SuspendWatch(monotonicMs)
  /** When this process last noticed that the machine had been suspended. */
  #resumedAtMs = Number.NEGATIVE_INFINITY

  constructor({ requestLease, requestRenewal, busyReads = BUSY.reads }: LeaseSource) {
    this.request = requestLease
    this.renewals = new Renewals(requestRenewal, (subject) => this.revoke(subject))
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

  /** Ends all leases on a file, or of a key, also those that are still on their way from the node. */
  revoke(pathOrSubject: string): void {
    this.#lastRevokedAtMs = monotonicMs()
    this.#revokedAtMs.set(pathOrSubject, this.#lastRevokedAtMs)
  }

  /** A suspend of the machine revokes all earlier leases, because their clock has stood still. */
  isRevoked({ file, account, revokedAs, sinceMs }: GrantedLease): boolean {
    if (this.#suspends.takeMs() > 0) {
      this.#resumedAtMs = monotonicMs()
      this.renewals.ignoreUntil(this.#resumedAtMs)
    }
    if (sinceMs <= this.#resumedAtMs) return true
    if (sinceMs > this.#lastRevokedAtMs) return false
    const isLater = (key = ''): boolean => sinceMs <= (this.#revokedAtMs.peek(key) ?? Number.NEGATIVE_INFINITY)
    return isLater(file.path) || isLater(revokedAs ?? account?.subject)
  }
}

/** The leases of one credential on one database, each following the last. */
export class Leases implements Reporter {
  readonly #table: LeaseTable
  readonly #subject: Pick<LeaseRequest, 'credential' | 'database'>
  readonly #reads: BurstDetector
  #lease: GrantedLease | undefined
  /** Requests that were answered here, and that the node has not counted yet. */
  #served = 0
  #refusals = 0
  #replacement: Promise<void> | undefined
  #nextProven: Promise<GrantedLease | undefined> | undefined
  /** Set after a refusal. Reads then go to the node at once, and a request is sent in the background after this time. */
  #retryAtMs: number | undefined
  #provenRetryAtMs = 0

  constructor(table: LeaseTable, subject: Pick<LeaseRequest, 'credential' | 'database'>) {
    this.#table = table
    this.#subject = subject
    this.#reads = new BurstDetector(table.busyReads, BUSY.withinMs)
  }

  /** The lease for a read that arrives now, if there is one. While reads go on, this requests the next lease in time. */
  current(nowMs = monotonicMs()): GrantedLease | undefined {
    const state = this.#stateAt(nowMs)
    const endsMs = state === 'ended' ? nowMs : Math.max(this.#lease?.untilMs ?? 0, this.#lease?.standing?.untilMs ?? 0)
    const isDue = endsMs - nowMs < RENEW_MS && (this.#retryAtMs ?? nowMs) <= nowMs
    if (isDue && this.#reads.isBurst(nowMs)) this.#replacement ??= this.#replace()
    return state === 'valid' ? this.#lease : undefined
  }

  /** Whether a read has a lease, or should wait for one. If not, it goes to the node, and counts as a reason for the next lease. */
  isAvailable(): boolean {
    const nowMs = monotonicMs()
    if (this.current(nowMs) !== undefined || this.#stateAt(nowMs) === 'unknown') return true
    if (this.#replacement !== undefined && this.#retryAtMs === undefined) return true
    this.#reads.record(nowMs)
    return false
  }

  /** The current lease, or else the next one. */
  async next(): Promise<GrantedLease | undefined> {
    const nowMs = monotonicMs()
    if (this.current(nowMs) === undefined) await (this.#replacement ?? this.#table.renewals.pending)
    return this.#stateAt(nowMs) === 'valid' ? this.#lease : undefined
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
    if (this.#lease?.standing !== undefined) this.#table.renewals.report(this)
  }

  takeReads(): ReturnType<Reporter['takeReads']> {
    const [standing, count] = [this.#lease?.standing, this.#served]
    if (standing === undefined || count === 0) return undefined
    this.#served = 0
    return [standing.name, standing.caller, count]
  }

  onRate(rate: Parameters<Reporter['onRate']>[0]): void {
    if (rate === 'spent') this.#lease = undefined
    else if (rate !== 'unlimited' && this.#lease !== undefined) this.#lease = { ...this.#lease, rate }
  }

  /** `unknown`: it waits for the next renewal. */
  #stateAt(atMs: number): 'valid' | 'unknown' | 'ended' {
    const lease = this.#lease
    if (lease === undefined || this.#table.isRevoked(lease)) return 'ended'
    const { standing, untilMs } = lease
    const state =
      standing !== undefined && atMs < standing.untilMs ? this.#table.renewals.check(standing, atMs) : 'ended'
    return atMs < untilMs ? 'valid' : state
  }

  async #replace(): Promise<void> {
    this.#lease = await this.#request(false)
    this.#replacement = undefined
    // A lease that ended with its proof serves only the reads that waited for it.
    const isRefused = this.#lease?.standing === undefined && (this.#lease?.untilMs ?? 0) <= monotonicMs()
    this.#retryAtMs = isRefused ? monotonicMs() + backoffMs(this.#refusals, RETRY) : undefined
    this.#refusals = isRefused ? this.#refusals + 1 : 0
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
