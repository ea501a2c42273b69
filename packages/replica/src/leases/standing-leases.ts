import { DbClusterError, LEASE_PACKET_MESSAGES, type LeasePacket } from '@dbcluster/protocol'
import { type Held, isSame } from './core/holder.js'
import { LeaseCore, type LeaseEvent } from './core/lease-core.js'
import {
  type Basis,
  type Effect,
  type LeaseConfig,
  type Message,
  type MessageOf,
  majorityOf,
  type Terms,
} from './core/types.js'

/** How long heartbeats continue after the last use of any lease. Once they stop, all leases are suspended until heartbeats resume. */
const IDLE_MS = 10_000
const TICKS_PER_PERIOD = 8
/** How many times per lease period a waiting node repeats its request for a lease. */
const REQUESTS_PER_PERIOD = 4
/** The maximum random delay before requesting a recalled lease again, as a fraction of `periodMs`. The maximum doubles with each retry. */
const FIRST_PAUSE_SHARE = 1 / 200
/** How long a read waits for promises that only later reads need, as a fraction of `periodMs`. */
const OPTIONAL_WAIT_SHARE = 1 / 20

/** What the leases need from their node. */
export interface StandingLeasesComponents {
  nowMs(): number
  /** How long `nowMs` may have stood still since the last call, because the machine was suspended. */
  takeSuspendedMs(): number
  /** Runs `call` after a delay. @returns a function that cancels the timer */
  callAfter(delayMs: number, call: () => void): () => void
  /** Returns a random number that is at least 0 and less than 1. */
  random(): number
  reaches(peerId: string): boolean
  /** Sends a packet to another node. The packet may be lost, delayed or duplicated. */
  send(peerId: string, packet: LeasePacket): void
  /** Revokes the serving processes' leases. The promise resolves when their reads have ended, and never rejects. Undefined if no wait is needed. */
  endReads(name: string): Promise<unknown> | undefined
  /** Returns the data version that a follower's file must have before the follower can use a lease. Undefined if no lease may be granted now. */
  versionToGrant(name: string): number | undefined
  /** The writer's node has recalled the lease of the local follower. A request that is made during this call travels with the return. */
  onGrantRecalled(name: string, terms: Terms): void
}

type GrantRequest = Extract<Effect, { readonly type: 'readVersion' }>

/** Drives the state machine {@link LeaseCore}: performs its effects, and lets callers wait for a lease. */
export class StandingLeases {
  readonly config: LeaseConfig
  readonly #components: StandingLeasesComponents
  readonly #core: LeaseCore
  readonly #outbox = new Map<string, Message[]>()
  /** The callbacks of pending `#waitFor` calls. Running them all after each event is cheap: there is at most one per database and one per write. */
  readonly #waiters = new Set<() => void>()
  /** The last request of each follower for each database, while it cannot be granted. */
  readonly #deferred = new Map<string, GrantRequest & { readonly untilMs: number }>()
  #usedAtMs = Number.NEGATIVE_INFINITY
  #isTicking = false

  constructor(config: LeaseConfig, components: StandingLeasesComponents) {
    this.config = config
    this.#components = components
    this.#core = new LeaseCore(config)
  }

  /** Each use of a lease reads the time first, and so notices a suspend. */
  nowMs(): number {
    const suspendedMs = this.#components.takeSuspendedMs()
    if (suspendedMs > 0) this.#core.holder.onSuspended(suspendedMs)
    return this.#components.nowMs()
  }

  /** This node's lease on a database; undefined if there is none, or if it is suspended because heartbeat responses are missing. */
  held(name: string): Held | undefined {
    return this.#core.holder.held(name, this.#use())
  }

  /** Returns a lease's expiry time, and the ids of the heartbeat sessions that keep it valid. Serve no reads if the result is undefined. */
  basis(name: string): Basis | undefined {
    return this.#core.holder.basis(name)
  }

  /** Returns the expiry time of each voter's promises to this node. The keys are the ids (`epoch`) of the heartbeat sessions, one per voter. */
  supports(): Readonly<Record<string, number>> {
    this.#use()
    return this.#core.holder.supports()
  }

  /** Whether this node is connected to a majority of `voters`. The node counts as connected to itself. */
  reachesMajority(voters: readonly string[]): boolean {
    const reached = voters.filter((voter) => voter === this.config.peerId || this.#components.reaches(voter))
    return reached.length >= majorityOf(voters)
  }

  /**
   * Requests a lease, and waits until this node has it. The lease may already be lost by the time the caller resumes.
   * @returns the id of the lease
   * @throws DbClusterError `DATABASE_UNAVAILABLE` after `untilMs`
   */
  async acquire(name: string, terms: Terms, untilMs: number): Promise<string> {
    const { periodMs } = this.config
    const intervalMs = periodMs / REQUESTS_PER_PERIOD
    let id: string | undefined
    const isDecided = (): boolean => {
      const held = this.held(name)
      if (held !== undefined && isSame(held, terms)) id = held.id
      return id !== undefined || !this.#core.holder.has(name)
    }
    for (let pauseMs = FIRST_PAUSE_SHARE * periodMs; this.nowMs() < untilMs; pauseMs *= 2) {
      this.dispatch({ type: 'wanted', name, terms })
      await this.#waitFor(isDecided, intervalMs)
      if (id !== undefined) return id
      if (!this.#core.holder.has(name))
        await this.#waitFor(() => false, Math.min(pauseMs, intervalMs) * this.#components.random())
    }
    if (isDecided() && id !== undefined) return id
    throw noLease(name)
  }

  /** Requests a lease unless this node has one in any state, and waits briefly for it. The promises may also come later, or never. */
  async request(name: string, terms: Terms): Promise<void> {
    if (this.#core.holder.has(name)) return
    this.dispatch({ type: 'wanted', name, terms })
    const isDecided = (): boolean => this.held(name) !== undefined || !this.#core.holder.has(name)
    await this.#waitFor(isDecided, OPTIONAL_WAIT_SHARE * this.config.periodMs)
  }

  /** Whether a follower may still hold a lease that this node granted. If so, this node must not write. */
  hasGrants(name: string): boolean {
    return this.#core.giver.hasGrants(name, this.#use())
  }

  /** Recalls the leases that this node granted to followers, and resolves when none is in use. That takes at most one lease period. */
  async recallGrants(name: string): Promise<void> {
    const areReturned = (): boolean => !this.hasGrants(name)
    while (!areReturned()) {
      this.dispatch({ type: 'writeBegan', name })
      await this.#waitFor(areReturned, this.config.periodMs)
    }
  }

  receive(peerId: string, { run, messages }: LeasePacket): void {
    for (const message of messages) if (message.type === 'return') this.#dropDeferred(peerId, message)
    this.dispatch({ type: 'received', from: { peerId, run }, messages })
  }

  dispatch(event: LeaseEvent): void {
    for (const effect of this.#core.step(event, this.nowMs())) this.#perform(effect)
    for (const check of this.#waiters) check()
    if (this.#core.giver.hasUnsent) this.#use()
  }

  #perform(effect: Effect): void {
    switch (effect.type) {
      case 'send':
        return this.#enqueue(effect.to, effect.message)
      case 'endReads': {
        const report = (): void => this.dispatch({ type: 'readsEnded', lease: effect.lease })
        const ending = this.#components.endReads(effect.lease.name)
        return ending === undefined ? report() : void ending.then(report)
      }
      case 'grantRecalled':
        // If the recall was for another writer, a new request would take that writer's promise away.
        if (this.#core.giver.backsOther(effect.name, effect.terms.writer, this.nowMs())) return
        return this.#components.onGrantRecalled(effect.name, effect.terms)
      case 'readVersion':
        return this.#grantOrDefer(effect)
    }
  }

  #grantOrDefer(effect: GrantRequest): void {
    const { from, request } = effect
    const [key, version] = [keyOf(from.peerId, request.name), this.#components.versionToGrant(request.name)]
    if (version !== undefined) {
      this.#deferred.delete(key)
      this.dispatch({ type: 'versionRead', from, request, version })
    } else if (this.#deferred.get(key)?.request !== request)
      this.#deferred.set(key, { untilMs: this.#use() + this.config.periodMs, ...effect })
  }

  /** A grant to a node that has stopped would delay the next write for a period. */
  #dropDeferred(peerId: string, { name, id }: MessageOf<'return'>): void {
    const key = keyOf(peerId, name)
    if (this.#deferred.get(key)?.request.id === id) this.#deferred.delete(key)
  }

  /** Each request passes all checks again, as if it had arrived only now. */
  #retryDeferred(): void {
    for (const [key, { from, request, untilMs }] of this.#deferred)
      if (this.nowMs() < untilMs) this.dispatch({ type: 'received', from, messages: [request] })
      else this.#deferred.delete(key)
  }

  /** Queues a message until the next microtask, so that messages to the same node can be sent in one packet. */
  #enqueue(to: string, message: Message): void {
    if (this.#outbox.size === 0) void Promise.resolve().then(() => this.#flush())
    const messages = this.#outbox.get(to) ?? []
    messages.push(message)
    this.#outbox.set(to, messages)
  }

  #flush(): void {
    const outbox = [...this.#outbox].filter(([to]) => this.#components.reaches(to))
    this.#outbox.clear()
    for (const [to, messages] of outbox)
      while (messages.length > 0)
        this.#components.send(to, { run: this.config.run, messages: messages.splice(0, LEASE_PACKET_MESSAGES) })
  }

  async #waitFor(isDone: () => boolean, limitMs: number): Promise<void> {
    if (isDone()) return
    return new Promise((resolve) => {
      const end = (): void => {
        cancel()
        this.#waiters.delete(check)
        resolve()
      }
      const check = (): void => (isDone() ? end() : undefined)
      const cancel = this.#components.callAfter(limitMs, end)
      this.#waiters.add(check)
    })
  }

  /** Records that leases are in use, which keeps the heartbeats going. @returns the current time */
  #use(): number {
    this.#usedAtMs = this.nowMs()
    if (!this.#isTicking) this.#components.callAfter(0, () => this.#tick())
    this.#isTicking = true
    return this.#usedAtMs
  }

  #tick(): void {
    this.dispatch({ type: 'ticked' })
    this.#retryDeferred()
    this.#isTicking = this.nowMs() - this.#usedAtMs < IDLE_MS
    if (this.#isTicking) this.#components.callAfter(this.config.periodMs / TICKS_PER_PERIOD, () => this.#tick())
  }
}

const keyOf = (peerId: string, name: string): string => `${peerId} ${name}`

/** The error for a node that could not get lease promises from a majority of the voters. */
export const noLease = (name: string): DbClusterError =>
  new DbClusterError('DATABASE_UNAVAILABLE', `too few of the nodes that hold ${name} respond to this node`, {
    hint: 'more than half of them must run and reach each other. Start the others; if they stay down, end their rqlited processes before a recovery',
    details: { lease: false },
  })
