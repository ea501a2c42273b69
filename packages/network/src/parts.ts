import type { Logger } from '@dbcluster/protocol'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { Admission } from './admission/admission.js'
import type { NetworkConfig } from './config.js'
import { ConnectionLimit } from './connections/connection-limit.js'
import { Connections } from './connections/connections.js'
import { GuestMemory } from './connections/guest-memory.js'
import { Redialer } from './connections/redialer.js'
import { Seeker } from './connections/seeker.js'
import { SilenceWatcher } from './connections/silence-watcher.js'
import { Gossip } from './gossip/gossip.js'
import { Listeners } from './listeners.js'
import type { NetworkCounts, PeerHealth } from './network.js'
import { AddressBook } from './peers/address-book.js'
import { Mismatches } from './peers/mismatches.js'
import { Violations } from './peers/violations.js'
import { HealthChecker } from './requests/health-checker.js'
import { Protocols } from './requests/protocols.js'
import { Requests } from './requests/requests.js'

/**
 * The parts of a host. Each has one job, and declares which of the others it calls. They stay when the host stops: a later start
 * goes on with the same handlers, wanted peers and counters.
 */
export class Parts {
  readonly config: NetworkConfig
  readonly logger: Logger
  /** Our own peer id. */
  readonly self: string
  readonly counts: NetworkCounts = {
    connectionsRefused: 0,
    messagesDropped: 0,
    framingViolations: 0,
    admissionsRefused: 0,
    streamsRefused: 0,
    gossipRejected: 0,
    gossipIgnored: 0,
    peersBanned: 0,
    handshakesDropped: 0,
    guestsDisconnected: 0,
  }

  // What the application listens to.
  readonly connected: Listeners<[peerId: string]>
  readonly disconnected: Listeners<[peerId: string]>
  readonly healthChanged: Listeners<[peerId: string, health: PeerHealth]>
  readonly keyMismatch: Listeners<[address: string]>

  // Peers: where they are, who they are, and how they do.
  readonly addresses = new AddressBook()
  readonly connections: Connections = new Connections(this)
  readonly limit: ConnectionLimit = new ConnectionLimit(this)
  readonly admission: Admission = new Admission(this)
  readonly mismatches: Mismatches = new Mismatches(this)
  readonly violations: Violations
  readonly redialer: Redialer
  readonly seeker: Seeker = new Seeker(this)
  readonly health: HealthChecker
  readonly silence: SilenceWatcher = new SilenceWatcher(this)

  // What is exchanged with them.
  readonly requests: Requests = new Requests(this)
  readonly protocols: Protocols = new Protocols(this)
  readonly memory: GuestMemory = new GuestMemory(this)
  readonly gossip: Gossip = new Gossip(this)

  constructor(config: NetworkConfig, logger: Logger) {
    this.config = config
    this.logger = logger
    this.self = peerIdFromPrivateKey(config.privateKey).toString()
    this.connected = new Listeners(logger)
    this.disconnected = new Listeners(logger)
    this.healthChanged = new Listeners(logger)
    this.keyMismatch = new Listeners(logger)
    this.violations = new Violations(this)
    this.redialer = new Redialer(this)
    this.health = new HealthChecker(this)
  }
}
