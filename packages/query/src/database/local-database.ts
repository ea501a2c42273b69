import { BurstDetector, type Deadline, monotonicMs } from '@dbcluster/base'
import { type Consistency, DbClusterError, type LeaseOffer } from '@dbcluster/protocol'
import type { ExecuteOptions, RqliteResult, RqliteStatement } from '@dbcluster/rqlite'
import type { DatabaseComponents } from './components.js'
import { notLeader, writeFailure } from './failures.js'
import { FollowerLease } from './leases/follower-lease.js'
import { CLOCK_MARGIN_MS, LeaseGrantor } from './leases/lease-grantor.js'
import { LeaseHolders, waitUntil } from './leases/lease-holders.js'
import { BUSY_READS, type HeldLease, LEASE_MS, RENEW_MS, type ReadLease } from './leases/read-lease.js'
import { RunningReplica } from './leases/running-replica.js'
import { type SleepingLease, sleepingLease } from './leases/sleeping-file.js'
import type { Notebook } from './notes/notebook.js'
import type { SentWrites } from './notes/sent-writes.js'
import { checkWritable } from './restrictions.js'
import { WriteLock } from './transactions/write-lock.js'
import { GroupCommit } from './writes/group-commit.js'
import { SchemaCache } from './writes/schema-cache.js'
import { type Seal, sealOf } from './writes/seal.js'
import { SizeWatch } from './writes/size-limit.js'

/** How a request with writes is sent. */
export interface CommitOptions extends Pick<ExecuteOptions, 'transaction' | 'returnsRows'> {
  readonly deadline: Deadline
  /** The leader's node is gone, but its rqlited still leads. The follower here passes the request on over the Raft port. */
  readonly viaFollower?: boolean
  /** For the history. A trial has none. */
  readonly writes?: SentWrites | undefined
}

/** Another process of this node that reads files under leases. */
export interface LeaseHolder {
  /** Resolves when the process starts no more reads of this file under the leases that it has or has requested. */
  revoke(path: string): Promise<unknown>
}

/**
 * One database of which this node holds a replica, awake or asleep. Every read of its file takes a lease here, and every write goes
 * through {@link commit}.
 */
export class LocalDatabase {
  /** The internal name, with the app in front. */
  readonly name: string
  /** Of the replica's SQLite file. */
  readonly path: string
  /** Lets an open transaction write alone. */
  readonly writeLock = new WriteLock()
  /** Collects single writes into one {@link commit}. */
  readonly group = new GroupCommit((statements, options) => this.commit(statements, options))
  readonly schema = new SchemaCache()
  readonly size = new SizeWatch()
  /** False after rqlited has given another result than a copy in memory. Open transactions take no copies then. */
  trustsCopies = true

  readonly #components: DatabaseComponents
  readonly #notebook: Notebook
  readonly #grantor: LeaseGrantor
  readonly #followerLease: FollowerLease
  readonly #processes = new LeaseHolders<LeaseHolder>()
  /** Work on the sleeping file in other processes, which {@link release} waits for. */
  readonly #jobs = new Set<Promise<unknown>>()
  readonly #reads = new BurstDetector(BUSY_READS, LEASE_MS)
  #running: RunningReplica | undefined
  #release = new AbortController()
  #revocations = 0

  constructor(components: DatabaseComponents, name: string, notebook: Notebook) {
    this.name = name
    this.path = components.replicas.file(name)
    this.#components = components
    this.#notebook = notebook
    this.#grantor = new LeaseGrantor(components, name)
    this.#followerLease = new FollowerLease(components, name)
  }

  /** The replica, if its rqlited runs. */
  get running(): RunningReplica | undefined {
    const hosted = this.#components.replicas.get(this.name)
    if (hosted === undefined) this.#running = undefined
    else if (this.#running === undefined || this.#running.hosted.incarnation !== hosted.incarnation)
      this.#running = new RunningReplica(this.name, hosted)
    return this.#running
  }

  /** @throws DbClusterError `NOT_REPLICA` unless the replica runs */
  get seal(): Seal {
    return sealOf(this.#components.coordinator, this.name, this.requireRunning().hosted)
  }

  /** Whether a job still uses the file, or the replica runs. */
  get isInUse(): boolean {
    return this.#jobs.size > 0 || this.running !== undefined
  }

  /** @throws DbClusterError `NOT_REPLICA` unless the replica runs */
  requireRunning(): RunningReplica {
    const { running } = this
    if (running !== undefined) return running
    throw new DbClusterError('NOT_REPLICA', `this node holds no running replica of ${this.name}`, {
      hint: 'ask a node that does: the status of the database lists them',
    })
  }

  /**
   * Permission to answer a client's read from the file: as the leader, as the follower of a busy database, or asleep.
   * @param minLeftMs a lease with less time left is renewed first
   * @returns undefined if the leader's node has to answer, or if the database has to wake
   * @throws DbClusterError `NOT_REPLICA`, `NOT_LEADER`, `DATABASE_UNAVAILABLE`, `TIMEOUT`, `CANCELLED`
   */
  async lease(level: Consistency, deadline: Deadline, minLeftMs = 0): Promise<(ReadLease & HeldLease) | undefined> {
    if (this.#components.gates.isClosed(this.name)) return deadline.wait(this.#sleepingLease(level))
    const replica = this.requireRunning()
    const released = this.#release.signal
    const nowMs = monotonicMs()
    const isBusy = minLeftMs > 0 || this.#reads.isBurst(nowMs)
    this.#reads.record(nowMs)
    let lease: ReadLease | undefined
    if (level === 'none' || !replica.follows) lease = await leaseOf(replica, level, { deadline, minLeftMs })
    if (level === 'weak' && isBusy && lease !== undefined) replica.renewInTime()
    else if (level === 'weak' && isBusy && replica.follows)
      lease = await this.#followerLease.acquire(replica, deadline, minLeftMs)
    return lease && { released, ...lease }
  }

  /**
   * Permission for a read that belongs to a write or to an open transaction. It needs the running replica, and the leader at any
   * level but `none`.
   * @throws DbClusterError as {@link lease} does
   */
  async leaseForWrite(level: Consistency, deadline: Deadline): Promise<HeldLease> {
    const released = this.#release.signal
    const lease = await leaseOf(this.requireRunning(), level, { deadline, minLeftMs: 0 })
    if (lease === undefined) throw notLeader(this.name)
    return { file: lease.file, released }
  }

  /**
   * Sends statements that write, as one entry of the Raft log. No other code sends writes. If a result of a transaction has an
   * error, nothing was applied: open transactions try their statements that way.
   * @throws DbClusterError `OUTCOME_UNKNOWN` if they may have been applied; `RESULT_TOO_LARGE` if they were; `DATABASE_READ_ONLY`
   */
  async commit(statements: readonly RqliteStatement[], options: CommitOptions): Promise<readonly RqliteResult[]> {
    const { deadline, viaFollower = false, transaction = false, returnsRows = false, writes } = options
    const replica = this.requireRunning()
    let sentAtMs: number | undefined
    let hasSucceeded = false
    try {
      await this.#grantor.beginWrite(viaFollower ? undefined : replica, deadline)
      deadline.check()
      checkWritable(this.#components.coordinator.database(this.name))
      const { signal } = deadline
      const timeoutMs = Math.max(1, Math.ceil(deadline.leftMs()))
      sentAtMs = monotonicMs()
      const call = { transaction, returnsRows, forward: viaFollower, signal, timeoutMs }
      const results = await (writes !== undefined && this.#components.keepsHistory === true
        ? this.#notebook.send(statements, writes, (noted) => replica.client.execute(noted, call))
        : replica.client.execute(statements, call))
      hasSucceeded = true
      return results
    } catch (error) {
      throw sentAtMs === undefined ? error : writeFailure(error, deadline, transaction)
    } finally {
      replica.appliedEntry(hasSucceeded && !viaFollower ? sentAtMs : undefined)
      this.#grantor.endWrite(hasSucceeded || sentAtMs === undefined)
      // The leader's node may be alive and cut off from this one. It knows nothing of this write, so its leases must expire.
      if (viaFollower && sentAtMs !== undefined) await waitUntil(monotonicMs() + LEASE_MS + CLOCK_MARGIN_MS)
    }
  }

  /**
   * A {@link lease} for another process of this node.
   * @param holder without one, the lease cannot be revoked, so a follower lends none
   */
  async lend(level: Consistency, deadline: Deadline, holder?: LeaseHolder): Promise<ReadLease | undefined> {
    const revocations = this.#revocations
    const lease = await this.lease(level, deadline, RENEW_MS)
    if (lease === undefined || lease.released.aborted || revocations !== this.#revocations) return undefined
    if (holder === undefined) return lease.role === 'follower' ? undefined : lease
    this.#processes.add(holder, lease.untilMs, () => holder.revoke(this.path))
    return lease
  }

  /** A lease for the node of a follower, if the replica here leads. */
  grant(peerId: string, deadline: Deadline): Promise<LeaseOffer | undefined> {
    return this.#grantor.grant(peerId, this.requireRunning(), { deadline, released: this.#release.signal })
  }

  /** The leader's node is about to write. Resolves when no process of this node uses an earlier lease. */
  async revoke(): Promise<void> {
    this.#revocations += 1
    this.#followerLease.revoke()
    if (this.#running?.lastView?.raft.isLeader === true) this.#running.forget()
    await this.#processes.revoke()
  }

  /**
   * Lets a job in another process use the file while the database sleeps. A wake does not wait for the job: it aborts the signal.
   * @returns undefined if there is no lease, or if the database began to wake. The job's result or error is dropped then
   */
  async whileAsleep<T>(
    level: Consistency,
    job: (lease: SleepingLease, released: AbortSignal) => Promise<T>,
  ): Promise<T | undefined> {
    const lease = await this.#sleepingLease(level)
    if (lease === undefined) return undefined
    const running = job(lease, lease.released)
    this.#jobs.add(running)
    await Promise.allSettled([running])
    this.#jobs.delete(running)
    const { stopped } = this.#components.coordinator.ownReplica(this.name)
    return lease.released.aborted || stopped !== lease.stopped ? undefined : running
  }

  /** rqlited is about to open, close or replace the file. Ends its leases, and resolves when no job uses the file. */
  async release(): Promise<void> {
    this.#release.abort()
    this.#release = new AbortController()
    this.#followerLease.revoke()
    this.#grantor.revokeSoon()
    this.schema.clear()
    await Promise.allSettled(this.#jobs)
  }

  async #sleepingLease(level: Consistency): Promise<(SleepingLease & { readonly released: AbortSignal }) | undefined> {
    const released = this.#release.signal
    const lease = await sleepingLease(this.#components, this.name, level)
    return lease === undefined || released.aborted ? undefined : { released, ...lease }
  }
}

/** The lease of a replica that leads, or of any replica at the level `none`. */
const leaseOf = (
  replica: RunningReplica,
  level: Consistency,
  { deadline, minLeftMs }: { readonly deadline: Deadline; readonly minLeftMs: number },
): Promise<ReadLease | undefined> => {
  if (level === 'weak') return replica.leaderLease(deadline, minLeftMs)
  return level === 'none' ? replica.staleLease(deadline) : replica.provenLease(deadline)
}
