import { BurstDetector, type Deadline, monotonicMs } from '@dbcluster/base'
import { type Consistency, DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import type { RaftView } from '@dbcluster/rqlite'
import type { DatabaseComponents } from '../components.js'
import { notLeader } from '../failures.js'
import { holdersOf, lineageKeyOf, nodeOf, nodesOfVoters } from '../placement.js'
import { DatabaseLease, type Leader, type Members } from './database-lease.js'
import { FileVersions } from './file-versions.js'
import { GrantPolicy } from './grant-policy.js'
import type { ReadLease } from './read-lease.js'
import type { RunningReplica } from './running-replica.js'
import { leaseOnStopped, type SleepingLease, sleepingLease } from './sleeping-file.js'
import type { StandingLeases } from './standing-leases.js'

/** The read rate at which a follower or a sleeping replica requests a lease. For a single read, a lease costs more than it saves. */
export const IN_USE = { reads: 2, withinMs: 60_000 } as const

type Components = Pick<DatabaseComponents, 'coordinator' | 'reader' | 'replicas'>

/** Provides the leases for reads and writes on one local replica. It connects the lease protocol to rqlited, the SQLite file and the metadata. */
export class ReplicaLeases {
  readonly standing: DatabaseLease
  readonly policy = new GrantPolicy()
  readonly #components: Components
  readonly #name: string
  readonly #versions: FileVersions
  readonly #reads = new BurstDetector(IN_USE.reads, IN_USE.withinMs)
  /** The Raft term in which the local replica, as leader, last verified that its file is up to date. */
  #term = 0
  #endedFor: string | undefined

  constructor(components: Components, name: string, leases: StandingLeases) {
    this.standing = new DatabaseLease(leases, name)
    this.#components = components
    this.#name = name
    this.#versions = new FileVersions(components.reader)
  }

  /**
   * A lease for `weak` reads of a running replica.
   * @returns undefined if the leader's node has to answer
   * @throws DbClusterError `NOT_LEADER`, `DATABASE_UNAVAILABLE`, `TIMEOUT`, `CANCELLED`
   */
  async awake(replica: RunningReplica, deadline: Deadline): Promise<ReadLease | undefined> {
    if (replica.follows) return this.#asFollower(replica)
    this.policy.onRead()
    let basis = this.standing.basis('leader')
    if (basis === undefined) {
      try {
        await this.#lead(replica, deadline)
      } catch (error) {
        // If too few nodes responded to grant a lease, read through Raft. Raft may still work, because rqlited keeps running if its node crashes.
        if (toDbClusterError(error).details?.lease === false) return replica.provenLease(deadline)
        throw error
      }
      basis = this.standing.basis('leader')
    }
    if (basis !== undefined) return { role: 'leader', file: replica.file, term: this.#term, ...basis }
    return replica.provenLease(deadline)
  }

  /**
   * Returns a lease for reads with the consistency `none`. The file may lack the newest writes, but must not have skipped a write.
   * @throws DbClusterError `DATABASE_UNAVAILABLE`, `NOT_LEADER`, `TIMEOUT`
   */
  async stale(replica: RunningReplica, deadline: Deadline): Promise<ReadLease> {
    const lease = await replica.staleLease(deadline)
    if (replica.hosted.proof?.isSettled === true && !replica.follows) return lease
    if (this.#versions.isPastState(replica, lease.file)) return lease
    // The replica may have failed to apply a write. A leader can check that by reading through Raft. A follower cannot, so it refuses the read.
    if (!replica.follows) return replica.provenLease(deadline)
    throw new DbClusterError('DATABASE_UNAVAILABLE', `the replica of ${this.#name} on this node may lack a write`, {
      hint: 'it waits for the leader to confirm that the write has failed everywhere; the other replicas are tried meanwhile',
    })
  }

  /**
   * Acquires the writer's lease, so that the leader can read its own SQLite file while it processes a write.
   * @returns true if the lease is still valid at the end of this call. Only then may a read rely on the lease
   * @throws DbClusterError as {@link awake} does
   */
  async forWrite(replica: RunningReplica, deadline: Deadline): Promise<boolean> {
    replica.hosted.leadership?.resume()
    const isLeader = replica.lastView?.raft.isLeader === true || (await deadline.wait(replica.recentRaft())).isLeader
    if (!isLeader) throw notLeader(this.#name)
    await this.#lead(replica, deadline)
    return this.standing.basis('leader') !== undefined
  }

  /** Returns a lease on the file of a sleeping replica. If `weak` reads are frequent, the lease is kept for later reads. */
  async asleep(consistency: Consistency): Promise<SleepingLease | undefined> {
    const [components, name, { standing }] = [this.#components, this.#name, this]
    if (consistency !== 'weak') return sleepingLease(components, name, consistency)
    const proven = { untilMs: monotonicMs() }
    const prove = async (): Promise<(Members & { readonly lease: SleepingLease }) | undefined> => {
      const lease = await sleepingLease(components, name, consistency)
      return lease && { lease, ...this.#membersOf(lease.stopped) }
    }
    const stands = standing.basis('asleep') !== undefined
    const { stopped } = components.coordinator.ownReplica(name)
    const lease = stands
      ? await leaseOnStopped(components, name, { stopped, ...proven })
      : (await (this.#isInUse() ? standing.sleep(prove) : prove()))?.lease
    if (stands && lease === undefined) standing.end()
    return lease && { ...lease, ...(standing.basis('asleep') ?? proven) }
  }

  /** The data version that the leader sends with a follower's lease; undefined if no follower may get a lease now. */
  versionToGrant(replica: RunningReplica): number | undefined {
    if (!this.standing.mayGrant || !this.policy.grants(() => replica.readBarrier())) return undefined
    const { proof } = replica.hosted
    if (proof?.isSettled !== false) return this.#versions.of(replica, replica.file)
    void proof.settle().catch(() => undefined)
    return undefined
  }

  /** Resolves when a write may be sent. @throws DbClusterError as {@link awake} does */
  async beforeCommit(replica: RunningReplica, deadline: Deadline): Promise<void> {
    // Drop a cached status that says "not the leader", because the replica may have been elected since.
    if (replica.lastView?.raft.isLeader === false) replica.forget()
    this.#checkTerm(replica)
    if (!this.standing.mayCommit) await deadline.wait(this.standing.beforeCommit(this.#leaderOf(replica)))
  }

  /** Resolves when a committed write may be acknowledged. @throws DbClusterError `OUTCOME_UNKNOWN` */
  async afterCommit(replica: RunningReplica, deadline: Deadline): Promise<void> {
    if (this.standing.leads) return
    const members = async (): Promise<Members> => this.#membersOf(await replica.presentRaft())
    await deadline.wait(this.standing.afterCommit(members)).catch((cause: unknown) => {
      const why = toDbClusterError(cause).message
      throw new DbClusterError('OUTCOME_UNKNOWN', `the write has run, but other nodes may not show it yet: ${why}`, {
        hint: 'read the data with the consistency strong before you repeat the write',
        details: { outcome: 'unknown' },
        cause,
      })
    })
  }

  /**
   * Ends all nodes' leases on the database before its voters change. A repeated call with the same Raft term and voters does nothing.
   * @throws DbClusterError `DATABASE_UNAVAILABLE`
   */
  async beforeVotersChange(committed: Pick<RaftView, 'term' | 'voters'>): Promise<void> {
    const members = this.#membersOf(committed)
    const configuration = [members.lineage, committed.term, ...committed.voters.map(({ id }) => id)].join()
    if (configuration === this.#endedFor) return
    await this.standing.endEverywhere(members)
    this.#endedFor = configuration
  }

  #membersOf({ voters }: { readonly voters: readonly { readonly id: string }[] }): Members {
    return { lineage: lineageKeyOf(this.#components.coordinator.database(this.#name)), voters: nodesOfVoters(voters) }
  }

  #asFollower(replica: RunningReplica): ReadLease | undefined {
    let basis = this.standing.basis('follower')
    if (basis === undefined && this.#isInUse()) {
      this.#follow(replica)
      basis = this.standing.basis('follower')
    }
    return basis && { role: 'follower', file: replica.file, term: replica.lastView?.raft.term ?? 0, ...basis }
  }

  #follow(replica: RunningReplica): void {
    // Request no lease until the replica has applied its log. Its file may still be empty, and so have the data version 0.
    // If the leader's data has version 0 too, the empty file would wrongly count as up to date.
    if (!replica.hasCaughtUp) return void replica.catchUp()
    const record = this.#components.coordinator.database(this.#name)
    const leader = record && nodeOf(record, replica.lastView?.raft.leaderId)
    const isRunning = this.#components.replicas.get(this.#name)?.pid !== undefined
    if (record === undefined || leader === undefined || !isRunning) return
    const members = { lineage: lineageKeyOf(record), voters: holdersOf(record).toSorted() }
    this.standing.follow(leader, members, () => this.#versions.of(replica, replica.renewFile()))
  }

  #leaderOf(replica: RunningReplica): Leader {
    return {
      members: async () => {
        const raft = await replica.recentRaft()
        if (!raft.isLeader) throw notLeader(this.#name)
        return this.#membersOf(raft)
      },
      prove: async () => {
        const raft = await replica.proveLeadership()
        this.#term = raft.term
        return nodesOfVoters(raft.voters)
      },
    }
  }

  /** Ends the writer's lease if the Raft term has changed. Another leader may meanwhile have sent a snapshot that replaced this replica's file. */
  #checkTerm({ lastView }: RunningReplica): void {
    if (lastView !== undefined && lastView.raft.term !== this.#term && this.standing.leads) this.standing.end()
  }

  async #lead(replica: RunningReplica, deadline: Deadline): Promise<void> {
    this.#checkTerm(replica)
    if (!this.standing.leads) await deadline.wait(this.standing.lead(this.#leaderOf(replica)))
  }

  #isInUse(): boolean {
    const nowMs = monotonicMs()
    this.#reads.record(nowMs)
    return this.#reads.isBurst(nowMs)
  }
}
