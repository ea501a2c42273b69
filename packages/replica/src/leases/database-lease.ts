import { backoffMs, Mutex } from '@dbcluster/base/portable'
import type { Held } from './core/holder.js'
import { areSameVoters, type Basis, writerOf } from './core/types.js'
import { noLease, type StandingLeases } from './standing-leases.js'

/** The time limit for getting the writer's lease, in periods. A recall takes at most one period. After the limit, the router retries. */
const CLAIM_PERIODS = 3
/** The longest wait for a lease after a commit. The limit is generous, because a timeout leaves the client with an unknown outcome. */
const FENCE_LIMIT_MS = 10_000
/** Pauses between a follower's requests while the leader's node grants nothing. */
const FOLLOWER_PAUSES = { firstMs: 50, maxMs: 1_000 } as const

/** The role in which a replica holds its lease. Each role has its own proof that the file has every acknowledged write. */
export type Role = 'leader' | 'follower' | 'asleep'

/** The members of a database's Raft cluster. */
export interface Members {
  /** Changes when the database is replaced or recovered. */
  readonly lineage: string
  /** The node of each voter, sorted. */
  readonly voters: readonly string[]
}

/** A replica that is believed to lead. Both methods throw if it does not. */
export interface Leader {
  /** The members that the replica reported a moment ago. */
  members(): Promise<Members>
  /** Reads through Raft, so that the file has every committed write. @returns the voters after that */
  prove(): Promise<readonly string[]>
}

/**
 * The standing lease of this node on one database. Promises keep other writers out. After they are gathered, one check shows that the
 * file has all earlier writes. From then on, the node reads the file without asking anybody.
 */
export class DatabaseLease {
  readonly #leases: StandingLeases
  readonly #name: string
  /** A node has only one lease on a database, so callers that need different leases must run one after the other. */
  readonly #mutex = new Mutex()
  #mutexUsers = 0
  #claim: Promise<void> | undefined
  /** The lease under which the file was checked. */
  #checked: { readonly id: string; readonly role: Role } | undefined
  #writes = 0
  #refusals = 0
  #requestAtMs = Number.NEGATIVE_INFINITY

  constructor(leases: StandingLeases, name: string) {
    this.#leases = leases
    this.#name = name
  }

  /** Whether this node is the writer, and has checked its file. */
  get leads(): boolean {
    return this.#held('leader') !== undefined
  }

  /** Whether {@link beforeCommit} has nothing to do. */
  get mayCommit(): boolean {
    return this.leads && !this.#leases.hasGrants(this.#name)
  }

  /** Whether a follower may get the version of the file here. */
  get mayGrant(): boolean {
    return this.#writes === 0 && this.basis('leader') !== undefined
  }

  /** The support of the lease in this role. Undefined unless the file is known to have every acknowledged write. */
  basis(role: Role): Basis | undefined {
    return this.#held(role) && this.#leases.basis(this.#name)
  }

  /** Makes this node the writer, and checks the file. @throws DbClusterError `DATABASE_UNAVAILABLE`; what the replica throws */
  async lead(leader: Leader): Promise<void> {
    if (this.leads) return
    this.#claim ??= this.#exclusively(() => this.#claimFor(leader)).finally(() => {
      this.#claim = undefined
    })
    return this.#claim
  }

  /**
   * Takes one step towards a follower's lease, and never waits.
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
    // Request a new grant. The file may never reach the granted version, because a write with an unknown outcome may have replaced that version.
    if (held !== undefined) this.end()
    this.#leases.dispatch({ type: 'wanted', name: this.#name, terms: { grantor, ...termsOf(members, grantor) } })
  }

  /**
   * Takes one step towards a lease on a sleeping file. The first call requests the promises, and a later call checks the file under them.
   * @param prove shows that the database sleeps, and that the file has every write; it returns undefined otherwise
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

  /** Resolves when this node may send a write: it holds the writer's lease, and has recalled all grants. @throws DbClusterError as {@link lead} does */
  async beforeCommit(leader: Leader): Promise<void> {
    await this.lead(leader)
    await this.#leases.recallGrants(this.#name)
  }

  /**
   * Resolves when a committed write may be acknowledged. A node that has lost its lease meanwhile takes it again: that ends all leases
   * whose files were checked before the commit.
   * @param members returns the members that the local replica reports now
   * @throws DbClusterError `DATABASE_UNAVAILABLE`
   */
  async afterCommit(members: () => Promise<Members>): Promise<void> {
    if (this.leads) return
    await this.#fence(await members(), this.#leases.config.peerId)
  }

  /**
   * Ends the leases of all nodes. Call it before each change of voters: the majorities of two configurations overlap only if they differ
   * by one voter.
   * @throws DbClusterError `DATABASE_UNAVAILABLE`
   */
  async endEverywhere(members: Members): Promise<void> {
    await this.#fence(members, `${this.#leases.config.run} at ${this.#leases.nowMs()}`)
  }

  /** Ends the lease of this node, and returns its promises. */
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
      // If the same lease was only suspended for lack of support, the file needs no new check.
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
