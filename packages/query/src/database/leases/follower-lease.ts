import { type Deadline, monotonicMs } from '@dbcluster/base'
import { createChecker, type LeaseOffer, LeaseOfferSchema, toDbClusterError } from '@dbcluster/protocol'
import type { DatabaseComponents } from '../components.js'
import { historyOf, nodeOf } from '../placement.js'
import { hasLeases, QUIET_MS, sendLeaseMessage, versionOf } from './lease-messages.js'
import { LEASE_MS, RENEW_MS, type ReadLease } from './read-lease.js'
import type { RunningReplica } from './running-replica.js'

/** Interval between requests while the leader grants no lease. */
const RETRY_MS = 50

const NOT_THE_LEADER: ReadonlySet<string> = new Set(['NOT_LEADER', 'NOT_REPLICA'])

const offers = createChecker(LeaseOfferSchema)

type Components = Pick<DatabaseComponents, 'coordinator' | 'network' | 'reader'>

/**
 * The follower's side of a lease. The leader's node names the version of its data, and promises to revoke the lease before the next
 * write. The file here is compared with that version once: while one rqlited runs, its file never goes back.
 */
export class FollowerLease {
  readonly #components: Components
  readonly #name: string
  #lease: ReadLease | undefined
  #renewal: Promise<void> | undefined
  /** Set while a lease is unlikely. Reads then go to the leader at once, and a request is sent in the background after this time. */
  #retryAtMs: number | undefined
  #revocations = 0

  constructor(components: Components, name: string) {
    this.#components = components
    this.#name = name
  }

  /**
   * @param minLeftMs a lease with less time left is renewed first
   * @returns undefined if the leader's node has to answer the read
   * @throws DbClusterError `TIMEOUT`, `CANCELLED`
   */
  async acquire(replica: RunningReplica, deadline: Deadline, minLeftMs: number): Promise<ReadLease | undefined> {
    if (!hasLeases(this.#components)) return undefined
    const nowMs = monotonicMs()
    const leftMs = (): number =>
      this.#lease?.file.run === replica.hosted.incarnation ? this.#lease.untilMs - nowMs : 0
    if (leftMs() <= RENEW_MS && (this.#retryAtMs ?? nowMs) <= nowMs) this.#renewal ??= this.#renew(replica)
    const waits = leftMs() <= minLeftMs && this.#retryAtMs === undefined
    if (waits && this.#renewal !== undefined) await deadline.wait(this.#renewal)
    return leftMs() > 0 ? this.#lease : undefined
  }

  /** Drops the lease. The response to a pending request is dropped too. */
  revoke(): void {
    this.#revocations += 1
    this.#lease = undefined
    this.#retryAtMs = monotonicMs() + QUIET_MS
  }

  async #renew(replica: RunningReplica): Promise<void> {
    const revocations = this.#revocations
    const requestedAtMs = monotonicMs()
    const offer = await this.#request(replica).catch((error: unknown) => {
      if (NOT_THE_LEADER.has(toDbClusterError(error).code)) replica.forget()
    })
    this.#renewal = undefined
    // After a release, the file must not even be opened.
    if (revocations !== this.#revocations) return
    this.#lease = offers.is(offer) ? this.#accept(replica, offer, requestedAtMs) : undefined
    this.#retryAtMs = this.#lease === undefined ? monotonicMs() + RETRY_MS : undefined
  }

  async #request(replica: RunningReplica): Promise<unknown> {
    const { coordinator, network } = this.#components
    const record = coordinator.database(this.#name)
    const leader = record && nodeOf(record, replica.lastView?.raft.leaderId)
    if (record === undefined || leader === undefined || !network.connectedPeers().includes(leader)) return undefined
    void replica.catchUp()
    return sendLeaseMessage(this.#components, leader, { type: 'acquire', name: this.#name, ...historyOf(record) })
  }

  #accept(replica: RunningReplica, { term, version, forMs }: LeaseOffer, requestedAtMs: number): ReadLease | undefined {
    const file = replica.followerFile()
    // An empty file has the version 0, like a database that was never written to. So the version alone is not enough.
    if (!replica.hasCaughtUp || versionOf(this.#components, file) !== version) return undefined
    return { role: 'follower', file, term, untilMs: requestedAtMs + Math.min(forMs, LEASE_MS) }
  }
}
