import type { CancelSignal } from '@dbcluster/protocol'
import type { HealthState } from './peers/health.js'

export interface IncomingRequest {
  readonly from: string
  readonly payload: Uint8Array
  /** Aborts when the asker cancels or its connection goes away. */
  readonly signal: CancelSignal
}

export interface IncomingMessage {
  /** Of gossip: the peer id of its author, by its signature, and not of the peer that passed it on. */
  readonly from: string
  readonly payload: Uint8Array
}

export type RequestHandler = (request: IncomingRequest) => Promise<Uint8Array>
export type MessageHandler = (message: IncomingMessage) => void

/** Who may use a protocol: nodes that have proven that they hold the cluster key, or every holder of the network key. */
export type Audience = 'members' | 'everyone'

export interface HandleOptions {
  /** Fixed by a protocol's first handler. @default members */
  readonly audience?: Audience
  /** Narrows the audience for requests; called for each of them. @default all of it */
  readonly allow?: (peerId: string) => boolean
  /** Unanswered requests of one peer. Fixed by a protocol's first handler. @default 256 */
  readonly requestsMax?: number
}

export interface RequestOptions {
  /** Aborting it rejects with `CANCELLED` and tells the other side. */
  readonly signal?: CancelSignal
  /** @default 30_000 */
  readonly timeoutMs?: number
  /**
   * Makes the host probe the peer while the response is late. Called six times in each `silenceMs` while the peer is
   * `silent`. The request keeps waiting. @default no probes
   */
  readonly onSilent?: (() => void) | undefined
  /** Unanswered requests to this peer on this protocol, as its handler allows them. @default 256 */
  readonly requestsMax?: number
}

/** What the health checks say about one peer. */
export interface PeerHealth {
  /** `suspect`: nothing certain, e.g. just disconnected or never seen; `unhealthy`: three checks missed in a row. */
  readonly state: HealthState
  /** Checks missed in a row. */
  readonly missed: number
  /**
   * Present while a connected peer answers neither a request with `onSilent` nor probes. It may only have stalled, so this
   * is a hint for routing. It does not affect `state`, and `onHealthChanged` does not report it.
   */
  readonly silent?: true
  /** When it last answered, by the wall clock. */
  readonly lastSeenAt: Date | undefined
}

/** Counters of a host, from 0 when it is made. */
export interface NetworkCounts {
  connectionsRefused: number
  /** Messages of `notify` that certainly weren't delivered. */
  messagesDropped: number
  /** Peers disconnected because of invalid frames. */
  framingViolations: number
  /** Proofs of membership that failed: another cluster key, or none. */
  admissionsRefused: number
  /** Streams of members' protocols that others opened. */
  streamsRefused: number
  /** Gossip that no member made, or too large. */
  gossipRejected: number
  /** Gossip of members that is a replay, or of an unknown version. */
  gossipIgnored: number
  /** Times a peer was banned for a while. */
  peersBanned: number
  /** Handshakes that were ended to make room for newer ones. */
  handshakesDropped: number
  /** Applications and gateways disconnected for what they made this host hold. */
  guestsDisconnected: number
}

/** For metrics and tests. */
export interface NetworkStats extends Readonly<NetworkCounts> {
  readonly connections: number
  /** Requests of this host without an answer yet. */
  readonly requestsInFlight: number
}

/** A host of the network. Everything but the transport may be called before `start()` and after `stop()`. */
export interface Network {
  /** Available before `start()`. */
  readonly peerId: string
  /** Idempotent. @throws DbClusterError `LISTEN_FAILED` naming the address */
  start(): Promise<void>
  /** Idempotent. Requests without an answer end with `OUTCOME_UNKNOWN` or `NODE_UNREACHABLE`. */
  stop(): Promise<void>
  /** Own dialable addresses, each with `/p2p/…`; none while stopped. */
  multiaddrs(): readonly string[]
  /** Sorted. Of a node: the members among them. */
  connectedPeers(): readonly string[]

  /** Keeps a connection to this peer, redialling with backoff, until it is forgotten. The addresses replace those given before; what isn't a multiaddr is ignored. */
  want(peerId: string, multiaddrs: readonly string[]): void
  /** Ends `want`. Open connections stay; bootstrap peers stay wanted. */
  unwant(peerId: string): void
  /** Without `/p2p/…`; those given to `want` first, then what was learned. */
  knownAddresses(peerId: string): readonly string[]
  /** Of a node: members, once both sides have proven themselves. */
  onPeerConnected(listener: (peerId: string) => void): () => void
  onPeerDisconnected(listener: (peerId: string) => void): () => void
  /** Called with the address whenever the other side of a new connection does not seem to have our network key. */
  onKeyMismatch(listener: (address: string) => void): () => void

  /**
   * Gossips to the subscribers of a topic, at most once each. Resolves with the number of peers it was sent to.
   * @throws DbClusterError `REQUEST_TOO_LARGE` above `LIMITS.gossipBytes`, `INVALID_REQUEST` in client mode, `SHUTTING_DOWN` while stopped
   */
  publish(topic: string, payload: Uint8Array): Promise<number>
  /** Messages that no member made are refused. With `allow`, the handler gets only those of the authors that it allows. */
  subscribe(topic: string, handler: MessageHandler, options?: Pick<HandleOptions, 'allow'>): () => void

  /**
   * Answers requests. One handler per protocol; what it throws travels back as the same error.
   * @returns a function that removes the handler
   * @throws DbClusterError `CONFLICT`
   */
  handle(protocol: string, handler: RequestHandler, options?: HandleOptions): () => void
  /**
   * Asks a peer, over one stream that stays open. The payload must not be changed afterwards.
   * @throws DbClusterError `NODE_UNREACHABLE` when certainly nothing was delivered, `OUTCOME_UNKNOWN` when the connection was lost
   *   after sending, `TIMEOUT`, `CANCELLED`, `OVERLOADED`, `REQUEST_TOO_LARGE`, or what the handler threw
   */
  request(peerId: string, protocol: string, payload: Uint8Array, options?: RequestOptions): Promise<Uint8Array>
  /** Sends without an answer: best effort, in order per peer and protocol while the connection lasts. */
  notify(peerId: string, protocol: string, payload: Uint8Array): void
  handleMessages(protocol: string, handler: MessageHandler, options?: HandleOptions): () => void

  health(peerId: string): PeerHealth
  onHealthChanged(listener: (peerId: string, health: PeerHealth) => void): () => void
  stats(): NetworkStats
}
