import type { ConnectionGater, MultiaddrConnection } from '@libp2p/interface'
import { BOUNDS } from '../bounds.js'
import type { NetworkConfig } from '../config.js'
import type { NetworkCounts } from '../network.js'
import type { Violations } from '../peers/violations.js'
import type { Connections } from './connections.js'
import type { Redialer } from './redialer.js'

/** The parts of the host that {@link ConnectionLimit} uses. */
export interface ConnectionLimitParts {
  readonly config: NetworkConfig
  readonly counts: NetworkCounts
  readonly connections: Connections
  readonly redialer: Redialer
  readonly violations: Violations
}

/**
 * Refuses connections beyond `maxConnections`. Wanted peers, which on a node are the members of its network, do not count. So
 * applications cannot lock members out, and members cannot lock applications out.
 */
export class ConnectionLimit {
  readonly #parts: ConnectionLimitParts
  readonly #handshakes = new Set<MultiaddrConnection>()
  /** Accepted in this turn of the event loop, not yet among the connections. */
  #accepted = 0

  constructor(parts: ConnectionLimitParts) {
    this.#parts = parts
  }

  /** Why one more connection to this peer isn't possible, if so. */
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

  /** For libp2p. The peer is known only after encryption; before it nobody is refused for want of a place. */
  gater(): ConnectionGater {
    const { violations, redialer } = this.#parts
    return {
      denyInboundConnection: (connection) => this.#begin(connection),
      denyInboundEncryptedConnection: (peerId) => this.#deny(violations.bannedForMs(peerId.toString()) > 0),
      denyInboundUpgradedConnection: (peerId, connection) => {
        this.#handshakes.delete(connection)
        if (this.#deny(this.refusal(peerId.toString()) !== undefined)) return true
        if (redialer.isWanted(peerId.toString())) return false
        // Connections that come at once must not all find the same last slot free.
        this.#accepted++
        setImmediate(() => this.#accepted--)
        return false
      },
    }
  }

  /**
   * The oldest handshake gives way to the newest: an honest one takes milliseconds, so a flood of connections that say
   * nothing can't keep it out, as it would if the newest was refused.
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
