import { backoffMs } from '@dbcluster/base/portable'
import pLimit from 'p-limit'
import type { Held } from './core/holder.js'
import { areSameVoters, type Basis, type Terms, writerOf } from './core/types.js'
import { noLease, type StandingLeases } from './standing-leases.js'

/**
 * The timeout for acquiring the writer's lease, as a multiple of `periodMs`. After a timeout, the router retries the request.
 * The value must exceed 1, because recalling the leases of other nodes can last a whole period.
 */
const CLAIM_PERIODS = 3
/** The timeout for regaining a lease that was lost during a commit. It is long, because a timeout leaves the write's outcome unknown. */
const FENCE_LIMIT_MS = 10_000
/** How long a follower pauses before it requests a lease again. The pause grows with each unsuccessful request. */
const FOLLOWER_PAUSES = { firstMs: 50, maxMs: 1_000 } as const
/** After so many refusals, a follower whose file keeps changing leaves out all but one in so many requests. */
const WHILE_WRITTEN = { refusals: 3, everyRequests: 8 } as const
/** How long a follower waits for its file to reach the version of a lease. */
const CATCH_UP_MS = 250

/** The role in which a replica holds its lease. The role decides how the node verifies that its file has every acknowledged write. */
export type Role = 'leader' | 'follower' | 'asleep'

/** The members of a database's Raft cluster. */
export interface Members {
  /** An id of the Raft cluster. The id changes when the database is replaced or recovered. */
  readonly lineage: string
  /** The peer ids of the voters, sorted. */
  readonly voters: readonly string[]
}

/** The local replica, which this node believes to be the leader. Both methods throw if it is not the leader. */
export interface Leader {
  /** Returns the cluster's members, from a recent report of the replica. */
  members(): Promise<Members>
  /** Reads through Raft, so that the file has every committed write. @returns the voters as they are after that read */
  prove(): Promise<readonly string[]>
}

/**
 * This node's lease on one database. With the lease, the node may read the SQLite file without asking other nodes.
 * Acquiring it has two steps. First, a majority of the voters promises to let no other node write.
 * Second, the node checks once that its file has all acknowledged writes.
 */
export class DatabaseLease {
  readonly #leases: StandingLeases
  readonly #name: string
  /** Serializes the attempts to acquire a lease, because a node can hold only one lease per database. */
  readonly #mutex = pLimit(1)
  #mutexUsers = 0
  #claim: Promise<void> | undefined
  /** The id and role of the last verified lease. To verify a lease, the node checks that its file has every acknowledged write. */
  #checked: { readonly id: string; readonly role: Role } | undefined
  /** The id of the last lease whose version the follower's file lacked. */
  #awaitedId: string | undefined
  #writes = 0
  #refusals = 0
  /** The version of the file when the last request for a follower's lease was due. */
  #dueAtVersion: number | undefined
  #requestAtMs = Number.NEGATIVE_INFINITY

  constructor(leases: StandingLeases, name: string) {
    this.#leases = leases
    this.#name = name
  }

  /** Whether this node holds the writer's lease, and has verified that its file is up to date. */
  get leads(): boolean {
    return this.#held('leader') !== undefined
  }

  /** Whether this node may send a write without waiting for {@link beforeCommit}. */
  get mayCommit(): boolean {
    return this.leads && !this.#leases.hasGrants(this.#name)
  }

  /** Whether this node may grant a lease to a follower: it holds the writer's lease, and no write is running. */
  get mayGrant(): boolean {
    return this.#writes === 0 && this.mayRead('leader')
  }

  /** Whether {@link basis} has a result, at a fraction of its cost. */
  mayRead(role: Role): boolean {
    return this.#held(role) !== undefined
  }

  /** Returns the lease's expiry time and heartbeat sessions. Undefined unless this node holds the lease in `role` and has verified its file. */
  basis(role: Role): Basis | undefined {
    return this.#held(role) && this.#leases.basis(this.#name)
  }

  /** Takes the writer's lease, and verifies that the file is up to date. @throws DbClusterError `DATABASE_UNAVAILABLE`, or an error of `leader` */
  async lead(leader: Leader): Promise<void> {
    if (this.leads) return
    this.#claim ??= this.#exclusively(() => this.#claimFor(leader)).finally(() => {
      this.#claim = undefined
    })
    return this.#claim
  }

  /**
   * Takes the next step toward a follower's read lease, without waiting. The first call requests the lease from `grantor`, the leader's node.
   * The granted lease names a data version. A later call activates the lease if the local file has that version.
   * @param versionHere a function that returns the data version of the local file, or undefined
   */
  follow(grantor: string, members: Members, versionHere: () => number | undefined): void {
    const held = this.#leases.held(this.#name)
    if (held?.version !== undefined && held.version === versionHere()) {
      this.#checked = { id: held.id, role: 'follower' }
      this.#refusals = 0
      return
    }
    const nowMs = this.#leases.nowMs()
    if (held?.version !== undefined && held.id !== this.#awaitedId) {
      this.#awaitedId = held.id
      this.#requestAtMs = nowMs + CATCH_UP_MS
    }
    if (this.#mutexUsers > 0 || nowMs < this.#requestAtMs) return
    this.#requestAtMs = nowMs + backoffMs(this.#refusals, FOLLOWER_PAUSES)
    this.#refusals += 1
    const [before, version] = [this.#dueAtVersion, versionHere()]
    this.#dueAtVersion = version
    const isInVain = held === undefined && this.#refusals > WHILE_WRITTEN.refusals && version !== before
    if (isInVain && this.#refusals % WHILE_WRITTEN.everyRequests !== 0) return
    // If `held` exists, its data version differs from the file's. Request a new lease instead of waiting longer:
    // after a write with an unknown outcome, the file may be ahead of the lease, and would never match.
    if (held !== undefined) this.end()
    this.#leases.dispatch({ type: 'wanted', name: this.#name, terms: { grantor, ...termsOf(members, grantor) } })
  }

  /** Requests a follower's next lease after a recall. The leader's node keeps the request for a period, and grants it after its write. */
  followAgain(terms: Terms): void {
    if (this.#mutexUsers > 0) return
    this.#requestAtMs = this.#leases.nowMs() + this.#leases.config.periodMs
    this.#leases.dispatch({ type: 'wanted', name: this.#name, terms })
  }

  /**
   * Acquires a read lease on a sleeping database. A proof activates the lease if the promises came before it. Otherwise it requests them.
   * @param prove must verify that the database sleeps and its file has every write. If `prove` returns undefined, the lease stays inactive
   * @param likely the members that the proof will probably name. The call then requests the promises first, and waits briefly for them
   */
  async sleep<Proof extends Members>(
    prove: () => Promise<Proof | undefined>,
    likely?: Members,
  ): Promise<Proof | undefined> {
    if (likely !== undefined && this.#mutexUsers === 0)
      await this.#leases.request(this.#name, termsOf(likely, 'nobody'))
    const held = this.#leases.held(this.#name)
    const proof = await prove()
    if (proof === undefined || this.#mutexUsers > 0) return proof
    const terms = termsOf(proof, 'nobody')
    const isChecked = held?.writer === terms.writer && areSameVoters(held.voters, terms.voters)
    if (isChecked) this.#checked = { id: held.id, role: 'asleep' }
    else this.#leases.dispatch({ type: 'wanted', name: this.#name, terms })
    return proof
  }

  /** Runs a write. No follower gets a lease meanwhile. */
  async write<T>(work: () => Promise<T>): Promise<T> {
    this.#writes += 1
    try {
      return await work()
    } finally {
      this.#writes -= 1
    }
  }

  /** Prepares for a write: takes the writer's lease, and recalls the leases of all followers. @throws DbClusterError as {@link lead} does */
  async beforeCommit(leader: Leader): Promise<void> {
    await this.lead(leader)
    await this.#leases.recallGrants(this.#name)
  }

  /**
   * Waits until it is safe to acknowledge a committed write.
   * @param members a function that returns the cluster's current members, as the local replica reports them
   * @throws DbClusterError `DATABASE_UNAVAILABLE`
   */
  async afterCommit(members: () => Promise<Members>): Promise<void> {
    if (this.leads) return
    // The writer's lease was lost during the commit, so other nodes may now hold read leases on files that lack the write.
    // Taking the writer's lease again revokes those read leases.
    await this.#fence(await members(), this.#leases.config.peerId)
  }

  /**
   * Ends every node's lease on this database. Call this before adding or removing a voter, so that no lease outlives two such changes.
   * After two changes, a new majority might contain none of the voters that granted the lease, and could write without recalling it.
   * @throws DbClusterError `DATABASE_UNAVAILABLE`
   */
  async endEverywhere(members: Members): Promise<void> {
    await this.#fence(members, `${this.#leases.config.run} at ${this.#leases.nowMs()}`)
  }

  /** Ends this node's lease, and releases the voters from their promise to let no other node write. */
  end(): void {
    this.#leases.dispatch({ type: 'released', name: this.#name })
  }

  #held(role: Role): Held | undefined {
    if (this.#checked?.role !== role) return undefined
    const held = this.#leases.held(this.#name)
    return held?.id === this.#checked.id ? held : undefined
  }

  async #claimFor(leader: Leader): Promise<void> {
    const { peerId, periodMs } = this.#leases.config
    const untilMs = this.#leases.nowMs() + CLAIM_PERIODS * periodMs
    while (!this.leads) {
      if (this.#leases.nowMs() >= untilMs) throw noLease(this.#name)
      const members = await leader.members()
      if (!this.#leases.reachesMajority(members.voters)) throw noLease(this.#name)
      const id = await this.#leases.acquire(this.#name, termsOf(members, peerId), untilMs)
      // Verify the file only if the lease is new. A lease that resumes after missed heartbeats keeps its id, and needs no second verification.
      if (id !== this.#checked?.id && areSameVoters(await leader.prove(), members.voters))
        this.#checked = { id, role: 'leader' }
    }
  }

  #fence(members: Members, writer: string): Promise<unknown> {
    const untilMs = this.#leases.nowMs() + FENCE_LIMIT_MS
    return this.#exclusively(() => this.#leases.acquire(this.#name, termsOf(members, writer), untilMs))
  }

  #exclusively<T>(work: () => Promise<T>): Promise<T> {
    this.#mutexUsers += 1
    return this.#mutex(work).finally(() => {
      this.#mutexUsers -= 1
    })
  }
}

const termsOf = ({ lineage, voters }: Members, writer: string): Pick<Held, 'writer' | 'voters'> => ({
  writer: writerOf(lineage, writer),
  voters,
})
