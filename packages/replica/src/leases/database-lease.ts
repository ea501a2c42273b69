import { backoffMs, Mutex } from '@dbcluster/base/portable'
import type { Held } from './core/holder.js'
import { areSameVoters, type Basis, writerOf } from './core/types.js'
import { noLease, type StandingLeases } from './standing-leases.js'

/** The time limit for getting the writer's lease, in lease periods. Recalling other leases takes at most one. After a timeout, the router retries. */
const CLAIM_PERIODS = 3
/** The longest wait for a lease after a commit. The limit is generous, because a timeout leaves the client with an unknown outcome. */
const FENCE_LIMIT_MS = 10_000
/** The backoff between a follower's lease requests, while the leader's node grants no lease. */
const FOLLOWER_PAUSES = { firstMs: 50, maxMs: 1_000 } as const

/** The role in which a replica holds its lease. Each role has its own proof that the file has every acknowledged write. */
export type Role = 'leader' | 'follower' | 'asleep'

/** The members of a database's Raft cluster. */
export interface Members {
  /** Changes when the database is replaced or recovered. */
  readonly lineage: string
  /** The peer ids of the voters, sorted. */
  readonly voters: readonly string[]
}

/** The local replica, which this node believes to be the leader. Both methods throw if it is not the leader. */
export interface Leader {
  /** The members that the replica reported a moment ago. */
  members(): Promise<Members>
  /** Reads through Raft, so that the file has every committed write. @returns the voters as they are after that read */
  prove(): Promise<readonly string[]>
}

/**
 * The standing lease of this node on one database. The node first collects lease promises from the voters, which keep other writers out.
 * Then it checks once that its file has all earlier writes. After that, it reads the file without asking other nodes.
 */
export class DatabaseLease {
  readonly #leases: StandingLeases
  readonly #name: string
  /** A node has only one lease on a database, so callers that need different leases must run one after the other. */
  readonly #mutex = new Mutex()
  #mutexUsers = 0
  #claim: Promise<void> | undefined
  /** The lease that this node held when it last verified that its file has every acknowledged write. */
  #checked: { readonly id: string; readonly role: Role } | undefined
  #writes = 0
  #refusals = 0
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
    return this.#writes === 0 && this.basis('leader') !== undefined
  }

  /** Says how long the lease in this role is valid. Undefined unless the file is known to have every acknowledged write. */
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
   * Requests a follower's lease, without waiting. A later call makes the lease usable if the local file has the version that the leader granted.
   * @param versionHere returns the version of the local file, or undefined
   */
  follow(grantor: string, members: Members, versionHere: () => number | undefined): void {
    const held = this.#leases.held(this.#name)
    if (held?.version !== undefined && held.version === versionHere()) {
      this.#checked = { id: held.id, role: 'follower' }
      this.#refusals = 0
      return
    }
    const nowMs = this.#leases.nowMs()
    if (this.#mutexUsers > 0 || nowMs < this.#requestAtMs) return
    this.#requestAtMs = nowMs + backoffMs(this.#refusals, FOLLOWER_PAUSES)
    this.#refusals += 1
    // Drop the lease and request a new one, because the file may never show the granted version: a write with an unknown outcome may have replaced it.
    if (held !== undefined) this.end()
    this.#leases.dispatch({ type: 'wanted', name: this.#name, terms: { grantor, ...termsOf(members, grantor) } })
  }

  /**
   * Gets a lease on the file of a sleeping database in two calls. The first requests the lease, and a later one checks the file while holding it.
   * @param prove verifies that the database sleeps and that the file has every write. It returns undefined if it cannot verify both
   */
  async sleep<Proof extends Members>(prove: () => Promise<Proof | undefined>): Promise<Proof | undefined> {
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
   * Resolves when a committed write may be acknowledged. If this node has lost the writer's lease during the commit, it takes the lease again.
   * That ends the leases of other nodes that checked their files before the commit, and so may lack the write.
   * @param members returns the members that the local replica reports now
   * @throws DbClusterError `DATABASE_UNAVAILABLE`
   */
  async afterCommit(members: () => Promise<Members>): Promise<void> {
    if (this.leads) return
    await this.#fence(await members(), this.#leases.config.peerId)
  }

  /**
   * Ends the leases of all nodes. Call it before each change of voters, so that no lease outlives two changes. Leases rely on overlapping
   * majorities, and the majorities of two configurations are sure to overlap only if the configurations differ by one voter.
   * @throws DbClusterError `DATABASE_UNAVAILABLE`
   */
  async endEverywhere(members: Members): Promise<void> {
    await this.#fence(members, `${this.#leases.config.run} at ${this.#leases.nowMs()}`)
  }

  /** Ends the lease of this node, and gives the lease promises back to the voters. */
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
      // Check the file only for a new lease. An unchanged id means that the lease was only suspended while heartbeat responses were missing.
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
    return this.#mutex.run(work).finally(() => {
      this.#mutexUsers -= 1
    })
  }
}

const termsOf = ({ lineage, voters }: Members, writer: string): Pick<Held, 'writer' | 'voters'> => ({
  writer: writerOf(lineage, writer),
  voters,
})
