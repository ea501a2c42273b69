import type { Connection, Libp2p } from '@libp2p/interface'
import { peerIdFromString } from '@libp2p/peer-id'
import { multiaddr } from '@multiformats/multiaddr'
import type { Admission } from '../admission/admission.js'
import { BOUNDS } from '../bounds.js'
import type { Gossip } from '../gossip/gossip.js'
import type { Listeners } from '../listeners.js'
import type { AddressBook } from '../peers/address-book.js'
import { bareAddress } from '../peers/address-book.js'

type Patience = 'shared' | 'each'

/** A component that is notified when a peer connects or disconnects. Observers are called before the application's listeners. */
interface PeerObserver {
  connected(peerId: string): void
  disconnected(peerId: string): void
}

/** The parts of the host that {@link Connections} uses. */
export interface ConnectionsParts {
  readonly addresses: AddressBook
  readonly admission: Admission
  readonly gossip: Gossip
  readonly limit: { refusal(peerId: string): string | undefined }
  readonly redialer: PeerObserver
  readonly seeker: Pick<PeerObserver, 'disconnected'>
  readonly health: PeerObserver
  readonly connected: Listeners<[peerId: string]>
  readonly disconnected: Listeners<[peerId: string]>
}

/** Tracks libp2p connections by peer. On a node, a connection becomes usable once both sides have proven that they belong to the network. */
export class Connections {
  /** The running libp2p instance. Undefined while networking is stopped. */
  libp2p: Libp2p | undefined
  readonly #parts: ConnectionsParts
  /** A cache of the sorted ids of connected peers. Every request needs the list, and rebuilding it would convert each id to a string. */
  #peers: readonly string[] = []

  constructor(parts: ConnectionsParts) {
    this.#parts = parts
  }

  all(): readonly Connection[] {
    return this.libp2p?.getConnections() ?? []
  }

  of(peerId: string): readonly Connection[] {
    return this.libp2p?.getConnections(peerIdFromString(peerId)) ?? []
  }

  /** Sorted ids of peers with a usable connection. */
  peers(): readonly string[] {
    return this.libp2p === undefined ? [] : this.#peers
  }

  isConnected(peerId: string): boolean {
    return this.of(peerId).some((connection) => this.#isUsable(connection))
  }

  /**
   * Returns an open connection to the peer. Dials the peer if no connection is open.
   * @param patience the time allowed for dialing: `shared` allows one dial timeout in total, and `each` allows one per known address
   * @throws if the peer cannot be reached at any known address before the timeout
   */
  async connect(peerId: string, patience: Patience = 'shared'): Promise<Connection> {
    const open = this.of(peerId).filter(({ status }) => status === 'open')
    // Prefer the newest connection. After a peer's restart, an older one may look open although it is dead.
    const existing = open.findLast((connection) => this.#isUsable(connection)) ?? open.at(-1)
    const connection = existing ?? (await this.#dial(peerId, patience))
    await this.#parts.admission.ready(connection)
    return connection
  }

  abort(peerId: string, error: Error): void {
    for (const connection of this.of(peerId)) connection.abort(error)
  }

  /** Looks a peer's addresses up in the routing table and keeps them in the address book. */
  async lookUp(peerId: string): Promise<void> {
    const signal = AbortSignal.timeout(BOUNDS.findPeerTimeoutMs)
    const found = await this.libp2p?.peerRouting.findPeer(peerIdFromString(peerId), { signal })
    this.#parts.addresses.learn(peerId, found?.multiaddrs.map(bareAddress) ?? [])
  }

  /** Called when the first usable connection to this peer opens. */
  gained(peerId: string): void {
    const { redialer, health, connected } = this.#parts
    this.#peers = [...this.#peers, peerId].sort()
    redialer.connected(peerId)
    health.connected(peerId)
    connected.emit(peerId)
  }

  /** Called when the last usable connection to this peer closes. */
  lost(peerId: string): void {
    const { redialer, seeker, health, gossip, disconnected } = this.#parts
    this.#peers = this.#peers.filter((peer) => peer !== peerId)
    gossip.authors.disconnected(peerId)
    redialer.disconnected(peerId)
    seeker.disconnected(peerId)
    health.disconnected(peerId)
    disconnected.emit(peerId)
  }

  #isUsable(connection: Connection): boolean {
    return connection.status === 'open' && this.#parts.admission.isReady(connection)
  }

  async #dial(peerId: string, patience: Patience): Promise<Connection> {
    const { limit, addresses } = this.#parts
    if (this.libp2p === undefined) throw new Error('this host is stopped')
    const refusal = limit.refusal(peerId)
    if (refusal !== undefined) throw new Error(refusal)
    const targets = addresses.of(peerId).map((address) => multiaddr(`${address}/p2p/${peerId}`))
    if (targets.length === 0) throw new Error('no address of it is known')
    const timeoutMs = BOUNDS.dialTimeoutMs * (patience === 'each' ? targets.length : 1)
    return await this.libp2p.dial(targets, { signal: AbortSignal.timeout(timeoutMs) })
  }
}
