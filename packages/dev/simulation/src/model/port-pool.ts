import type { PortOffer, PortWish } from '@dbcluster/coordinator'
import type { Random } from '../random.js'

/** Ports come in pairs here. */
export const RAFT_OFFSET = 2000

/**
 * The ports of one node's process: what it holds in memory, lost with the process. The real allocator lets leases end
 * that nobody confirms; this one never does, so that whatever the core forgets to release is seen.
 */
export class PortPool {
  readonly #host: string
  readonly #size: number
  readonly #random: Random
  /** Whether a process of this machine is bound to a port, even if the node does not know that process. */
  readonly #isBound: (httpPort: number) => boolean
  readonly #leases = new Map<string, PortOffer>()
  /** HTTP ports of sleeping replicas, the longest sleeper first. */
  readonly #resting = new Map<string, number>()

  constructor(init: { host: string; size: number; random: Random; isBound: (httpPort: number) => boolean }) {
    this.#host = init.host
    this.#size = init.size
    this.#random = init.random
    this.#isBound = init.isBound
  }

  /** A free pair, or nothing when all are taken. */
  lease(owner: string, wish: PortWish = {}): PortOffer | undefined {
    const held = this.#leases.get(owner)
    if (held !== undefined) return held
    const offer = this.#free(wish)
    if (offer !== undefined) this.#leases.set(owner, offer)
    return offer
  }

  /** Takes a pair known from before. @returns false when somebody else holds it */
  reserve(owner: string, offer: PortOffer): boolean {
    const holder = this.#holder(offer.httpPort)
    if (holder !== undefined && holder !== owner) return false
    this.#resting.delete(owner)
    this.#leases.set(owner, offer)
    return true
  }

  release(owner: string): void {
    this.#leases.delete(owner)
    this.#resting.delete(owner)
  }

  /** Others get this pair last. */
  rest(owner: string, { httpPort }: PortOffer): void {
    this.release(owner)
    this.#resting.set(owner, httpPort)
  }

  /** Who holds something. */
  owners(): string[] {
    return [...this.#leases.keys()].sort()
  }

  /** In the order of the real allocator. */
  #free({ preferred, history }: PortWish): PortOffer | undefined {
    const start = this.#random.integer(0, this.#size - 1)
    const all = Array.from({ length: this.#size }, (_, step) => 5001 + ((start + step) % this.#size))
    const resting = [...this.#resting.values()]
    const own = (history?.own ?? []).map((raftPort) => raftPort - RAFT_OFFSET)
    const allowed = [...own, ...all.filter((port) => !resting.includes(port)), ...resting].filter(
      (port) => !history?.barred.includes(port + RAFT_OFFSET),
    )
    const order = preferred === undefined ? allowed : [preferred.httpPort, ...allowed]
    const httpPort = order.find((port) => this.#holder(port) === undefined && !this.#isBound(port))
    return httpPort === undefined ? undefined : this.#pair(httpPort)
  }

  #pair(httpPort: number): PortOffer {
    return { host: this.#host, httpPort, raftPort: httpPort + RAFT_OFFSET }
  }

  #holder(httpPort: number): string | undefined {
    for (const [owner, lease] of this.#leases) if (lease.httpPort === httpPort) return owner
    return undefined
  }
}
