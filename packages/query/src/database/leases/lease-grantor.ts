import { type Deadline, monotonicMs } from '@dbcluster/base'
import type { LeaseOffer } from '@dbcluster/protocol'
import type { DatabaseComponents } from '../components.js'
import { notLeader } from '../failures.js'
import { holdersOf } from '../placement.js'
import { LeaseHolders } from './lease-holders.js'
import { hasLeases, QUIET_MS, sendLeaseMessage, versionOf } from './lease-messages.js'
import { type HeldLease, LEASE_MS, RENEW_MS } from './read-lease.js'
import type { RunningReplica } from './running-replica.js'

/** The leader's node waits this much longer for a lease to expire, because the follower's clock may run slower. */
export const CLOCK_MARGIN_MS = 2
/** Raft's bootstrap takes term 1, so no other replica has led before the leader of this term. */
const FIRST_TERM = 2

type Components = Pick<DatabaseComponents, 'coordinator' | 'network' | 'reader'>

/** The leader's side of leases for followers. A lease and a write exclude each other, as readers and a writer do under a lock. */
export class LeaseGrantor {
  readonly #components: Components
  readonly #name: string
  readonly #followers = new LeaseHolders<string>()
  #writesInFlight = 0
  #lastWriteMs = Number.NEGATIVE_INFINITY
  /** Counts writes that failed, and those of them that a read barrier has followed. rqlited may still apply the others. */
  #failedWrites = 0
  #settledWrites = 0
  /** The term of the last write. */
  #term: number | undefined

  constructor(components: Components, name: string) {
    this.#components = components
    this.#name = name
  }

  /**
   * A lease for the node of a follower.
   * @returns undefined if the database was written to a moment ago
   * @throws DbClusterError `NOT_LEADER`, and why the replica does not answer
   */
  async grant(
    peerId: string,
    replica: RunningReplica,
    { deadline, released }: { readonly deadline: Deadline } & Pick<HeldLease, 'released'>,
  ): Promise<LeaseOffer | undefined> {
    if (!this.#isQuiet()) return undefined
    const failedWrites = this.#failedWrites
    if (this.#settledWrites < failedWrites) {
      await replica.readBarrier()
      this.#settledWrites = Math.max(this.#settledWrites, failedWrites)
    }
    const lease = await replica.leaderLease(deadline, RENEW_MS)
    if (lease === undefined) throw notLeader(this.#name)
    // No write can begin between this check and the end of the function.
    if (released.aborted || !this.#isQuiet() || this.#settledWrites < this.#failedWrites) return undefined
    const version = versionOf(this.#components, lease.file)
    if (version === undefined) return undefined
    this.#addFollower(peerId, lease.untilMs)
    return { term: lease.term, version, forMs: lease.untilMs - monotonicMs() }
  }

  /**
   * Stops granting leases, and resolves when no other node can have one. Call {@link endWrite} afterwards. Never rejects.
   * @param replica undefined if the write goes through a follower: then another node grants the leases
   */
  async beginWrite(replica: RunningReplica | undefined, deadline: Deadline): Promise<void> {
    this.#writesInFlight += 1
    // The replica may have been elected since it was last seen following.
    if (replica?.lastView?.raft.isLeader === false) replica.forget()
    const view = replica?.lastView ?? (await replica?.viewNow(deadline))
    if (view?.raft.isLeader === true && view.raft.term !== this.#term) {
      this.#term = view.raft.term
      if (view.raft.term > FIRST_TERM) this.#inheritLeases(view.sinceMs + LEASE_MS)
    }
    await this.#followers.revoke()
  }

  /** Revokes the leases without waiting for it. The replica stops, perhaps because its database was deleted or replaced. */
  revokeSoon(): void {
    void this.#followers.revoke()
  }

  /** @param isSettled false if the write may still be applied */
  endWrite(isSettled: boolean): void {
    this.#writesInFlight -= 1
    this.#lastWriteMs = monotonicMs()
    if (!isSettled) this.#failedWrites += 1
  }

  #isQuiet(): boolean {
    return this.#writesInFlight === 0 && monotonicMs() - this.#lastWriteMs >= QUIET_MS
  }

  /** After an election, a wake or a restart of this node, any node with a replica may hold a lease that this one did not grant. */
  #inheritLeases(untilMs: number): void {
    const { coordinator, network } = this.#components
    const record = coordinator.database(this.#name)
    if (record === undefined || !hasLeases(this.#components)) return
    for (const peerId of holdersOf(record)) if (peerId !== network.peerId) this.#addFollower(peerId, untilMs)
  }

  #addFollower(peerId: string, untilMs: number): void {
    const revoke = (): Promise<unknown> =>
      sendLeaseMessage(this.#components, peerId, { type: 'revoke', name: this.#name })
    this.#followers.add(peerId, untilMs + CLOCK_MARGIN_MS, revoke)
  }
}
