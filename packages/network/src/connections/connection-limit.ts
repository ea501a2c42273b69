import type { ConnectionGater, MultiaddrConnection } from '@libp2p/interface'
import { BOUNDS } from '../bounds.js'
import type { NetworkConfig } from '../config.js'
import type { NetworkCounts } from '../network.js'
import type { Violations } from '../peers/violations.js'
import type { Connections } from './connections.js'
import type { Redialer } from './redialer.js'

/** The dependencies of {@link ConnectionLimit}. */
export interface ConnectionLimitParts {
  readonly config: NetworkConfig
  readonly counts: NetworkCounts
  readonly connections: Connections
  readonly redialer: Redialer
  readonly violations: Violations
}

/**
 * Refuses connections beyond `maxConnections`. The peers of the {@link Redialer} are exempt, and do not count toward the limit.
 * On a node, those peers are the other nodes. Nodes therefore never compete with applications for connections.
 */
export class ConnectionLimit {
  readonly #parts: ConnectionLimitParts
  readonly #handshakes = new Set<MultiaddrConnection>()
  /** Connections that were accepted in this iteration of the event loop, and that libp2p does not list yet. */
  #accepted = 0

  constructor(parts: ConnectionLimitParts) {
    this.#parts = parts
  }

  /** Why another connection to this peer is refused; undefined if it is allowed. */
  refusal(peerId: string): string | undefined {
    const { violations, connections, redialer, config } = this.#parts
    const bannedForMs = violations.bannedForMs(peerId)
    if (bannedForMs > 0) return `it violated the protocol and is banned for ${Math.ceil(bannedForMs / 1_000)} s more`
    if (connections.of(peerId).length >= BOUNDS.connectionsPerPeer) {
      return `it already has ${BOUNDS.connectionsPerPeer} connections`
    }
    if (redialer.isWanted(peerId)) return undefined
    const others = connections.all().filter((connection) => !redialer.isWanted(connection.remotePeer.toString()))
    return others.length + this.#accepted < config.maxConnections
      ? undefined
      : `max_connections (${config.maxConnections}) is reached`
  }

  /** Returns libp2p's hooks for admitting a connection. Some peers are exempt from the limit, so it is checked after the handshake names the peer. */
  gater(): ConnectionGater {
    const { violations, redialer } = this.#parts
    return {
      denyInboundConnection: (connection) => this.#begin(connection),
      denyInboundEncryptedConnection: (peerId) => this.#deny(violations.bannedForMs(peerId.toString()) > 0),
      denyInboundUpgradedConnection: (peerId, connection) => {
        this.#handshakes.delete(connection)
        if (this.#deny(this.refusal(peerId.toString()) !== undefined)) return true
        if (redialer.isWanted(peerId.toString())) return false
        // Count the connection now, so that simultaneous connections cannot all take the last free slot.
        this.#accepted++
        setImmediate(() => this.#accepted--)
        return false
      },
    }
  }

  /**
   * Tracks a new handshake, and aborts the oldest one if too many are pending. This way, a flood of silent connections cannot lock real peers out.
   * A real handshake takes only milliseconds, so it finishes before it becomes the oldest.
   */
  #begin(connection: MultiaddrConnection): false {
    this.#handshakes.add(connection)
    connection.addEventListener('close', () => this.#handshakes.delete(connection))
    const [oldest] = this.#handshakes
    if (this.#handshakes.size <= BOUNDS.pendingConnections) return false
    this.#parts.counts.handshakesDropped++
    oldest?.abort(new Error('too many handshakes at once'))
    return false
  }

  #deny(isDenied: boolean): boolean {
    if (isDenied) this.#parts.counts.connectionsRefused++
    return isDenied
  }
}
