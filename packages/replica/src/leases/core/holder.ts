import {
  areSameVoters,
  type Basis,
  type Emit,
  type Ended,
  isOfLineage,
  type LeaseConfig,
  type MessageOf,
  majorityOf,
  type Terms,
} from './types.js'

const HEARTBEATS_PER_PERIOD = 4
const NEVER = Number.NEGATIVE_INFINITY

/** A read lease that this node may use, because it has unexpired lease promises from a majority of the voters. */
export interface Held extends Terms {
  /** The id of the lease. As long as the id stays the same, no node other than `writer` has acknowledged a write. */
  readonly id: string
  /** Set only in a follower's lease: the writer's data version, which the follower's file must match. */
  readonly version: number | undefined
}

interface Lease extends Held {
  readonly name: string
  readonly asked: Set<string>
  /** For each voter's promise, the id of its heartbeat session (an epoch). The promise is valid only during that session. */
  readonly promises: Map<string, string>
  version: number | undefined
  /** True once a majority of the voters has promised to allow no other writer. The node checks the file's freshness only after that. */
  isGathered: boolean
  /** The time at which `want` first found the lease unusable while `isGathered` was true. Cleared once the lease is usable again. */
  stalledSinceMs: number | undefined
}

/** Obtains read leases for this node. It asks voters to promise that only one named node may write, and renews the promises by heartbeats. */
export class Holder {
  readonly #config: LeaseConfig
  readonly #emit: Emit
  readonly #leases = new Map<string, Lease>()
  /** Each voter's latest heartbeat response, by peer id. Promises made in the heartbeat session `epoch` stay valid until `untilMs`. */
  readonly #supports = new Map<string, { readonly epoch: string; readonly untilMs: number }>()
  /** The time at which this node last sent a heartbeat to each voter. */
  readonly #heartbeatsMs = new Map<string, number>()
  #ids = 0
  /** Heartbeats carry the time plus this, so that a suspend also shortens the support that is still on its way. */
  #suspendedMs = 0

  constructor(config: LeaseConfig, emit: Emit) {
    this.#config = config
    this.#emit = emit
  }

  /** Whether this node has a lease on the database in any state: requested, usable or suspended. */
  has(name: string): boolean {
    return this.#leases.has(name)
  }

  held(name: string, nowMs: number): Held | undefined {
    const lease = this.#leases.get(name)
    if (lease === undefined || !this.#isHeld(lease, nowMs)) return undefined
    lease.stalledSinceMs = undefined
    return lease
  }

  /** Returns the expiry time of a lease, and the ids (`epochs`) of the heartbeat sessions that keep the lease valid. */
  basis(name: string): Basis {
    const lease = this.#leases.get(name)
    if (lease === undefined) return { epochs: [], untilMs: NEVER }
    // A lease needs promises from only a majority, so pick the voters whose promises expire last.
    // A follower's lease also needs the promise of the writer's node (`grantor`), so rank that node first.
    const rankOf = (voter: string): number =>
      voter === lease.grantor ? Number.MAX_VALUE : Math.min(this.#untilMs(lease, voter), Number.MAX_VALUE / 2)
    const majority = lease.voters.toSorted((a, b) => rankOf(b) - rankOf(a) || 0).slice(0, majorityOf(lease.voters))
    const others = majority.filter((voter) => voter !== this.#config.peerId)
    return {
      epochs: others.map((voter) => lease.promises.get(voter) ?? ''),
      untilMs: Math.min(...others.map((voter) => this.#untilMs(lease, voter))),
    }
  }

  /** Returns the time at which each voter's lease promises expire. The keys are the ids of the voters' heartbeat sessions, not peer ids. */
  supports(): Readonly<Record<string, number>> {
    return Object.fromEntries([...this.#supports.values()].map(({ epoch, untilMs }) => [epoch, untilMs]))
  }

  /** Requests a lease from the voters, unless it is already held. Calling this again repeats the unanswered requests. */
  want(name: string, terms: Terms, nowMs: number): void {
    let lease = this.#leases.get(name)
    if (lease !== undefined && isSame(lease, terms) && this.#isHeld(lease, nowMs)) return
    if (lease === undefined || !isSame(lease, terms) || this.#isStuck(lease, nowMs)) lease = this.#begin(name, terms)
    if (lease.isGathered) lease.stalledSinceMs ??= nowMs
    const { voters, grantor, isGathered } = lease
    // With up to three voters, a follower asks only itself and the grantor (the writer's node), because those two are a majority.
    const others = grantor !== undefined && majorityOf(voters) <= 2 ? [this.#config.peerId] : voters
    for (const voter of new Set(others)) if (voter !== grantor) this.#ask(lease, voter, nowMs)
    if (grantor !== undefined && isGathered) this.#ask(lease, grantor, nowMs)
  }

  onPromise(from: string, { name, id, epoch, version }: MessageOf<'promise'>, nowMs: number): void {
    const lease = this.#leases.get(name)
    if (lease?.id !== id || lease.promises.has(from)) return
    const { voters, grantor, promises } = lease
    if (from === grantor) lease.version = version
    // Ignore a late promise for a lease that has expired. Reviving the lease would be unsafe, because another node may have written meanwhile.
    else if (lease.isGathered && !this.#isHeld(lease, nowMs)) return
    promises.set(from, epoch)
    const count = voters.filter((voter) => promises.has(voter) || voter === grantor).length
    if (lease.isGathered || count < majorityOf(voters)) return
    lease.isGathered = true
    if (grantor !== undefined) this.#ask(lease, grantor, nowMs)
  }

  onSupport(from: string, { run, epoch, untilMs: sentUntilMs }: MessageOf<'support'>): void {
    const untilMs = sentUntilMs - this.#suspendedMs
    if (run === this.#config.run && untilMs > (this.#supports.get(from)?.untilMs ?? NEVER))
      this.#supports.set(from, { epoch, untilMs })
  }

  /** The clock of this node has stood still for so long, while the clocks of the voters went on. */
  onSuspended(forMs: number): void {
    this.#suspendedMs += forMs
    for (const [voter, { epoch, untilMs }] of this.#supports)
      this.#supports.set(voter, { epoch, untilMs: untilMs - forMs })
    for (const voter of this.#heartbeatsMs.keys()) this.#heartbeatsMs.set(voter, NEVER)
  }

  onRecall(from: string, { name, id }: MessageOf<'recall'>): void {
    const lease = this.#leases.get(name)
    if (lease?.id !== id) return this.#emit({ type: 'endReads', lease: { name, id, givers: [from] } })
    const { writer, voters, grantor } = lease
    this.end(name)
    if (from === grantor) this.#emit({ type: 'grantRecalled', name, terms: { writer, voters, grantor } })
  }

  /** Ends a lease permanently. Lease promises that arrive for it later are ignored. */
  end(name: string): void {
    const lease = this.#leases.get(name)
    if (lease === undefined) return
    this.#leases.delete(name)
    this.#emit({ type: 'endReads', lease: { name, id: lease.id, givers: [...lease.asked] } })
  }

  /** Ends the lease if it belongs to another lineage. The lineage changes when a database is replaced or recovered. */
  keepOnly(name: string, lineage: string): void {
    if (!isOfLineage(this.#leases.get(name)?.writer ?? '', lineage)) this.end(name)
  }

  onReadsEnded({ name, id, givers }: Ended): void {
    for (const to of givers) this.#emit({ type: 'send', to, message: { type: 'return', name, id } })
  }

  sendHeartbeats(nowMs: number): void {
    const intervalMs = this.#config.periodMs / HEARTBEATS_PER_PERIOD
    for (const [giver, atMs] of this.#heartbeatsMs) if (nowMs - atMs >= intervalMs) this.#sendHeartbeat(giver, nowMs)
  }

  #begin(name: string, terms: Terms): Lease {
    this.end(name)
    this.#ids += 1
    const id = `${this.#config.run}.${this.#ids}`
    const state = { version: undefined, isGathered: false, stalledSinceMs: undefined }
    const lease: Lease = { name, id, asked: new Set(), promises: new Map(), ...state, ...terms }
    this.#leases.set(name, lease)
    return lease
  }

  #ask(lease: Lease, voter: string, nowMs: number): void {
    const { name, id, writer, voters, grantor } = lease
    // A voter that has already promised needs only the regular heartbeats. Sending an extra heartbeat for each lease would swamp a slow node.
    if (lease.promises.has(voter)) return this.sendHeartbeats(nowMs)
    const isSupported = (this.#supports.get(voter)?.untilMs ?? NEVER) > nowMs + this.#config.periodMs / 2
    // A follower requests a grant after each write, and a heartbeat would cost a further packet.
    if (voter !== this.#config.peerId && !(voter === grantor && isSupported)) this.#sendHeartbeat(voter, nowMs)
    lease.asked.add(voter)
    const message = { type: 'request', name, id, writer, ...(voter === grantor && { voters: [...voters] }) } as const
    this.#emit({ type: 'send', to: voter, message })
  }

  #sendHeartbeat(to: string, nowMs: number): void {
    this.#heartbeatsMs.set(to, nowMs)
    this.#emit({ type: 'send', to, message: { type: 'heartbeat', sentAtMs: nowMs + this.#suspendedMs } })
  }

  /** Whether to replace an unusable lease. The lease must once have had a majority's promises, and a majority must be answering heartbeats now. */
  #isStuck({ stalledSinceMs, isGathered, grantor, voters }: Lease, nowMs: number): boolean {
    const supports = (voter: string): boolean =>
      voter === this.#config.peerId || nowMs < (this.#supports.get(voter)?.untilMs ?? NEVER)
    if (!isGathered || voters.filter(supports).length < majorityOf(voters)) return false
    // A follower also waits until the writer's node (`grantor`) answers and the lease has been unusable for half a period.
    return (
      grantor === undefined || (supports(grantor) && nowMs - (stalledSinceMs ?? nowMs) >= this.#config.periodMs / 2)
    )
  }

  #isHeld(lease: Lease, nowMs: number): boolean {
    const { voters, grantor } = lease
    if (grantor !== undefined && nowMs >= this.#untilMs(lease, grantor)) return false
    let count = 0
    for (const voter of voters) if (nowMs < this.#untilMs(lease, voter)) count += 1
    return count >= majorityOf(voters)
  }

  #untilMs({ promises }: Lease, voter: string): number {
    const epoch = promises.get(voter)
    if (epoch === undefined) return NEVER
    if (voter === this.#config.peerId) return Number.POSITIVE_INFINITY
    const support = this.#supports.get(voter)
    return support?.epoch === epoch ? support.untilMs : NEVER
  }
}

/** Whether two leases have the same writer and the same voters. */
export const isSame = (a: Terms, b: Terms): boolean => a.writer === b.writer && areSameVoters(a.voters, b.voters)
