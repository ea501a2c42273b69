import { BurstDetector, type Deadline, monotonicMs } from '@dbcluster/base'
import { DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import type { RaftView } from '@dbcluster/rqlite'
import type { DatabaseComponents } from '../components.js'
import { notLeader } from '../failures.js'
import { holdersOf, lineageKeyOf, nodeOf, nodesOfVoters } from '../placement.js'
import type { Basis, Terms } from './core/types.js'
import { DatabaseLease, type Leader, type Members } from './database-lease.js'
import { FileVersions } from './file-versions.js'
import { FollowPolicy } from './follow-policy.js'
import { GrantPolicy } from './grant-policy.js'
import { IN_USE, type ReadLease } from './read-lease.js'
import type { RunningReplica } from './running-replica.js'
import type { StandingLeases } from './standing-leases.js'

type Configuration = { readonly voters: readonly { readonly id: string }[] }

type Components = Pick<DatabaseComponents, 'coordinator' | 'reader' | 'replicas'>

/** Provides the leases for reads and writes on one local replica. It connects the lease protocol to rqlited, the SQLite file and the metadata. */
export class ReplicaLeases {
  readonly standing: DatabaseLease
  readonly policy = new GrantPolicy()
  readonly following = new FollowPolicy()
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
   * Returns a lease for `weak` reads of a running replica.
   * @returns undefined if the read must be forwarded to the leader's node
   * @throws DbClusterError `NOT_LEADER`, `DATABASE_UNAVAILABLE`, `TIMEOUT`, `CANCELLED`
   */
  async awake(replica: RunningReplica, deadline: Deadline): Promise<ReadLease | undefined> {
    if (replica.follows) {
      const basis = this.asFollower(() => this.#follow(replica))
      return basis && { role: 'follower', file: replica.file, term: replica.lastView?.raft.term ?? 0, ...basis }
    }
    let basis = this.standing.basis('leader')
    if (basis === undefined) {
      try {
        await this.#lead(replica, deadline)
      } catch (error) {
        // If too few nodes granted the lease, read through Raft. Raft may still have a majority, because a crashed node's rqlited keeps running.
        if (toDbClusterError(error).details?.lease === false) return replica.provenLease(deadline)
        throw error
      }
      basis = this.standing.basis('leader')
    }
    if (basis !== undefined) return { role: 'leader', file: replica.file, term: this.#term, ...basis }
    return replica.provenLease(deadline)
  }

  /** Counts a read, and returns the basis of a follower's lease if its file has every write. Otherwise it calls `request`, if a lease pays. */
  asFollower(request: () => void): Basis | undefined {
    this.following.onReads(1)
    if (!this.standing.mayRead('follower') && this.#isInUse() && this.following.wantsLease) request()
    return this.standing.basis('follower')
  }

  onGrantRecalled(terms: Terms): void {
    this.following.onRecalled()
    if (this.following.wantsLease) this.standing.followAgain(terms)
  }

  /**
   * Returns a lease for reads with the consistency `none`. The replica may lag behind the leader, but must not have skipped a write.
   * @throws DbClusterError `DATABASE_UNAVAILABLE`, `NOT_LEADER`, `TIMEOUT`
   */
  async stale(replica: RunningReplica, deadline: Deadline): Promise<ReadLease> {
    const lease = await replica.staleLease(deadline)
    if (replica.hosted.proof?.isSettled === true && !replica.follows) return lease
    if (this.#versions.isPastState(replica, lease.file)) return lease
    // This replica may have skipped a write. Only a leader can rule that out (by reading through Raft), so a follower refuses the read.
    if (!replica.follows) return replica.provenLease(deadline)
    throw new DbClusterError('DATABASE_UNAVAILABLE', `the replica of ${this.#name} on this node may lack a write`, {
      hint: 'it waits for the leader to confirm that the write has failed everywhere; the other replicas are tried meanwhile',
    })
  }

  /**
   * Acquires the writer's lease, so that the leader can read its SQLite file during a write. The lease keeps all other nodes from writing.
   * @returns false if the lease is already invalid again. The caller must then read through Raft before it trusts the file
   * @throws DbClusterError as {@link awake} does
   */
  async forWrite(replica: RunningReplica, deadline: Deadline): Promise<boolean> {
    replica.hosted.leadership?.resume()
    const isLeader = replica.lastView?.raft.isLeader === true || (await deadline.wait(replica.recentRaft())).isLeader
    if (!isLeader) throw notLeader(this.#name)
    await this.#lead(replica, deadline)
    return this.standing.mayRead('leader')
  }

  /** Returns the data version that a follower's file must have to use a read lease. Returns undefined if the leader cannot grant a lease now. */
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
  async afterCommit(configuration: () => Promise<Configuration>, deadline: Deadline): Promise<void> {
    if (this.standing.leads) return
    const members = async (): Promise<Members> => this.#membersOf(await configuration())
    await deadline.wait(this.standing.afterCommit(members)).catch((cause: unknown) => {
      const why = toDbClusterError(cause).message
      throw new DbClusterError(
        'OUTCOME_UNKNOWN',
        `the write may have run, but other nodes may not show it yet: ${why}`,
        {
          hint: 'read the data with the consistency strong before you repeat the write',
          details: { outcome: 'unknown' },
          cause,
        },
      )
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

  #membersOf({ voters }: Configuration): Members {
    return { lineage: lineageKeyOf(this.#components.coordinator.database(this.#name)), voters: nodesOfVoters(voters) }
  }

  #follow(replica: RunningReplica): void {
    // Wait for the replica to apply its Raft log before requesting a lease. Until then the SQLite file may be empty, with data version 0.
    // The leader's file can have version 0 too, and the empty file would then be mistaken for an up-to-date one.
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

  /** Ends the writer's lease if the Raft term has changed. Another replica may have led meanwhile, and replaced our SQLite file with its snapshot. */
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
