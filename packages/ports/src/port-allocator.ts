import { DbClusterError } from '@dbcluster/protocol'
import type { PortProbe } from './port-probe.js'
import { inRange, type PortRange, portsFrom, rangeSize } from './port-range.js'

/** Settings of an allocator. */
export interface PortAllocatorInit {
  readonly http: PortRange
  readonly raft: PortRange
  /** How long a lease lasts that nobody confirms. @default 30_000 */
  readonly leaseMs?: number
}

/** What an allocator works with. */
export interface PortAllocatorComponents {
  /** Can rqlited's HTTP port be bound? */
  readonly probeHttp: PortProbe
  /** Can its Raft port be bound? */
  readonly probeRaft: PortProbe
  /** From 0 up to, not including, 1. */
  readonly random: () => number
  readonly nowMs: () => number
}

/** A pair of ports for one replica. */
export interface PortPair {
  readonly httpPort: number
  readonly raftPort: number
}

/** A pair that one owner holds. */
export interface PortLease extends PortPair {
  readonly owner: string
  /** When it ends by itself; `Infinity` once confirmed. */
  readonly expiresAtMs: number
}

/** The Raft ports that the replicas of one database have used on this host. */
export interface RaftPortHistory {
  /** Those of the owner. It gets one of them before any new one, so that this list stays short. */
  readonly own: readonly number[]
  /** Those of other replicas. The owner never gets one of them, unless it is the preferred port. */
  readonly barred: readonly number[]
}

/** Makes an allocator. */
export const createPortAllocator =
  (init: PortAllocatorInit) =>
  (components: PortAllocatorComponents): PortAllocator =>
    new PortAllocator(init, components)

type Kind = 'http' | 'raft'

const NO_HISTORY: RaftPortHistory = { own: [], barred: [] }

const portsOf = ({ httpPort, raftPort }: PortPair): readonly number[] => [httpPort, raftPort]

/** Hands out ports, never one to two owners. */
export class PortAllocator {
  readonly #init: Required<PortAllocatorInit>
  readonly #components: PortAllocatorComponents
  readonly #leases = new Map<string, PortLease>()
  /** Who holds a port, leases under way included. */
  readonly #holders = new Map<number, string>()
  /** The last pair of each owner that rests. */
  readonly #resting = new Map<string, PortPair>()
  /** The owner that last went to rest on each port, the longest sleeper first. */
  readonly #sleepers = new Map<number, string>()
  /** The leases that can expire. */
  readonly #unconfirmed = new Set<PortLease>()
  readonly #pending = new Map<string, Promise<PortLease>>()

  constructor(init: PortAllocatorInit, components: PortAllocatorComponents) {
    this.#init = { leaseMs: 30_000, ...init }
    this.#components = components
  }

  /**
   * A pair that no owner holds and that can be bound. Each port is the first possible one of these: the preferred port, a port of
   * the owner's earlier ports, a random unused port, the port that has rested longest. An owner that holds a pair gets it again.
   * @throws DbClusterError `PORTS_EXHAUSTED`
   */
  lease(owner: string, preferred?: PortPair, history?: RaftPortHistory): Promise<PortLease> {
    this.#expire()
    const held = this.#leases.get(owner)
    if (held !== undefined) return Promise.resolve(held)
    const pending = this.#pending.get(owner) ?? this.#find(owner, preferred ?? this.#resting.get(owner), history)
    this.#pending.set(owner, pending)
    return pending.finally(() => this.#pending.delete(owner))
  }

  /** Takes a pair that is known from before, without a probe: its own process may sit on it. @throws DbClusterError `CONFLICT` */
  reserve(owner: string, ports: PortPair): PortLease {
    this.#expire()
    for (const port of portsOf(ports)) {
      const holder = this.#holders.get(port)
      if (holder === undefined || holder === owner) continue
      throw new DbClusterError('CONFLICT', `port ${port} of ${owner} is held by ${holder}`, {
        hint: 'two replicas use the same port: check whether a data directory was copied',
        details: { port, owner, holder },
      })
    }
    // A pair that it held before would otherwise never come back.
    this.release(owner)
    // Field by field: what is passed may have more of them, an owner even.
    const { httpPort, raftPort } = ports
    return this.#hold({ owner, httpPort, raftPort, expiresAtMs: Number.POSITIVE_INFINITY })
  }

  /** The lease stays until released, under a new owner's name if given, whose former pair is given back. @throws DbClusterError `CONFLICT` when it ended before */
  confirm(owner: string, newOwner = owner): PortLease {
    const lease = this.#leases.get(owner)
    if (lease === undefined) {
      throw new DbClusterError('CONFLICT', `the port lease of ${owner} ended before it was confirmed`, {
        hint: `leases last ${this.#init.leaseMs} ms`,
        details: { owner },
      })
    }
    this.release(owner)
    this.release(newOwner)
    return this.#hold({ ...lease, owner: newOwner, expiresAtMs: Number.POSITIVE_INFINITY })
  }

  /** Gives the pair back; an owner without one is no error. */
  release(owner: string): void {
    this.#endRest(owner)
    const lease = this.#leases.get(owner)
    if (lease === undefined) return
    this.#leases.delete(owner)
    this.#unconfirmed.delete(lease)
    for (const port of portsOf(lease)) this.#letGo(port, owner)
  }

  /**
   * Gives the pair back while its owner sleeps. Others get it last. Several owners may rest on one port.
   * @param ports the pair of an owner that was asleep before this allocator existed. @default the pair that it holds
   */
  rest(owner: string, ports: PortPair | undefined = this.#leases.get(owner)): void {
    if (ports === undefined) return
    this.release(owner)
    this.#resting.set(owner, ports)
    for (const port of portsOf(ports)) {
      this.#sleepers.delete(port)
      this.#sleepers.set(port, owner)
    }
  }

  /** The pair of an owner. */
  of(owner: string): PortLease | undefined {
    this.#expire()
    return this.#leases.get(owner)
  }

  /** Pairs that could still be handed out at most. @param taken ports on which programs listen, replicas or others */
  free(taken?: Readonly<Record<Kind, readonly number[]>>): number {
    this.#expire()
    const freeOf = (kind: Kind): number => {
      const range = this.#init[kind]
      const used = [...this.#holders.keys(), ...(taken?.[kind] ?? [])].filter((port) => inRange(range, port))
      return rangeSize(range) - new Set(used).size
    }
    return Math.min(freeOf('http'), freeOf('raft'))
  }

  async #find(owner: string, preferred: PortPair | undefined, history = NO_HISTORY): Promise<PortLease> {
    const httpPort = await this.#claim('http', owner, this.#candidates('http', preferred?.httpPort, NO_HISTORY))
    try {
      const raftPort = await this.#claim('raft', owner, this.#candidates('raft', preferred?.raftPort, history))
      return this.#hold({ owner, httpPort, raftPort, expiresAtMs: this.#components.nowMs() + this.#init.leaseMs })
    } catch (error) {
      this.#letGo(httpPort, owner)
      throw error
    }
  }

  /** The ports to try, best first. Some come more than once. */
  *#candidates(kind: Kind, preferred: number | undefined, { own, barred }: RaftPortHistory): Generator<number> {
    const range = this.#init[kind]
    const isAllowed = (port: number): boolean => inRange(range, port) && !barred.includes(port)
    if (preferred !== undefined) yield preferred
    yield* own.filter(isAllowed)
    for (const port of portsFrom(range, this.#components.random))
      if (!this.#sleepers.has(port) && isAllowed(port)) yield port
    for (const port of this.#sleepers.keys()) if (isAllowed(port)) yield port
  }

  /** Claims before it probes, so that two searches never meet on one port. */
  async #claim(kind: Kind, owner: string, candidates: Iterable<number>): Promise<number> {
    const probe = kind === 'http' ? this.#components.probeHttp : this.#components.probeRaft
    const taken = new Set<number>()
    for (const port of candidates) {
      if (this.#holders.has(port) || taken.has(port)) continue
      this.#holders.set(port, owner)
      if (await probe(port)) return port
      this.#letGo(port, owner)
      taken.add(port)
    }
    throw this.#exhausted(kind, taken)
  }

  #exhausted(kind: Kind, probed: ReadonlySet<number>): DbClusterError {
    const range = this.#init[kind]
    const size = rangeSize(range)
    const countOf = (ports: Iterable<number>): number => [...ports].filter((port) => inRange(range, port)).length
    const [held, taken] = [countOf(this.#holders.keys()), countOf(probed)]
    const barred = size - held - taken
    const earlier = barred > 0 ? `, and other replicas of this database have used ${barred}` : ''
    return new DbClusterError(
      'PORTS_EXHAUSTED',
      `no free ${kind} port in ${range.start}-${range.end}: ${held} of ${size} are held by replicas, ${taken} by other programs${earlier}`,
      {
        hint: `widen database.port_range_${kind}_start/_end to twice database.max_awake, or stop programs that use these ports ("ss -ltnp" lists them)`,
        details: { kind, ...range, takenByOthers: taken },
      },
    )
  }

  #hold(lease: PortLease): PortLease {
    this.#endRest(lease.owner)
    this.#leases.set(lease.owner, lease)
    if (Number.isFinite(lease.expiresAtMs)) this.#unconfirmed.add(lease)
    for (const port of portsOf(lease)) {
      this.#holders.set(port, lease.owner)
      this.#sleepers.delete(port)
    }
    return lease
  }

  #endRest(owner: string): void {
    const ports = this.#resting.get(owner)
    if (ports === undefined) return
    this.#resting.delete(owner)
    for (const port of portsOf(ports)) if (this.#sleepers.get(port) === owner) this.#sleepers.delete(port)
  }

  #letGo(port: number, owner: string): void {
    if (this.#holders.get(port) === owner) this.#holders.delete(port)
  }

  #expire(): void {
    const nowMs = this.#components.nowMs()
    for (const lease of this.#unconfirmed) if (lease.expiresAtMs <= nowMs) this.release(lease.owner)
  }
}
