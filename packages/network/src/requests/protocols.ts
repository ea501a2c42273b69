import { setTimeout as pause } from 'node:timers/promises'
import { DbClusterError } from '@dbcluster/protocol'
import type { Libp2p, StreamHandler } from '@libp2p/interface'
import { guardStream } from '../admission/members-only.js'
import { BOUNDS } from '../bounds.js'
import { Listeners } from '../listeners.js'
import type { HandleOptions, IncomingMessage, MessageHandler, RequestHandler } from '../network.js'
import type { IncomingChannelParts, Protocol } from './incoming-channel.js'
import { IncomingChannel } from './incoming-channel.js'

/** Requests that take longer are cut off when a host stops. */
const LEAVE_LIMIT_MS = 1_000
const LEAVE_LOOK_MS = 5

/** The protocols that peers may use, and the streams on which they do. Handlers stay while the host is stopped. */
export class Protocols {
  readonly channels = new Set<IncomingChannel>()
  readonly #parts: IncomingChannelParts
  readonly #protocols = new Map<string, Protocol>()
  #isLeaving = false

  constructor(parts: IncomingChannelParts) {
    this.#parts = parts
  }

  /** @throws DbClusterError `CONFLICT` when the protocol has a handler: two can't answer the same request */
  handle(name: string, handler: RequestHandler, options?: HandleOptions): () => void {
    const protocol = this.#protocol(name, options)
    if (protocol.handler !== undefined) {
      throw new DbClusterError('CONFLICT', `requests on ${name} are already handled`)
    }
    protocol.handler = handler
    return () => {
      if (protocol.handler === handler) protocol.handler = undefined
    }
  }

  handleMessages(name: string, handler: MessageHandler, options?: HandleOptions): () => void {
    return this.#protocol(name, options).messages.add(handler)
  }

  /** Serves all protocols on a new host. */
  async attach(libp2p: Libp2p): Promise<void> {
    this.#isLeaving = false
    for (const protocol of this.#protocols.values()) await this.#serve(libp2p, protocol)
  }

  /** Answers the running requests, and notifies the peers that this host is leaving. */
  async leave(libp2p: Libp2p): Promise<void> {
    // A peer that learns that this host leaves may open another stream at once.
    await libp2p.unhandle([...this.#protocols.keys()])
    this.#isLeaving = true
    for (const channel of this.channels) channel.leave()
    const untilMs = performance.now() + LEAVE_LIMIT_MS
    while (performance.now() < untilMs && [...this.channels].some(({ hasLeft }) => !hasLeft)) await pause(LEAVE_LOOK_MS)
  }

  #protocol(name: string, options: HandleOptions = {}): Protocol {
    const { audience = 'members', allow = () => true, requestsMax = BOUNDS.requestsInFlight } = options
    const known = this.#protocols.get(name)
    if (known !== undefined) return known
    const { logger, connections } = this.#parts
    const messages = new Listeners<[IncomingMessage]>(logger)
    const protocol = {
      name,
      audience,
      allow,
      requestsMax,
      handler: undefined,
      messages,
      busy: new Map<string, number>(),
    }
    this.#protocols.set(name, protocol)
    if (connections.libp2p !== undefined) {
      this.#serve(connections.libp2p, protocol).catch((error: unknown) =>
        logger.error('A protocol handler could not be registered', { error }),
      )
    }
    return protocol
  }

  async #serve(libp2p: Libp2p, protocol: Protocol): Promise<void> {
    const limits = { maxInboundStreams: BOUNDS.inboundStreams, maxOutboundStreams: BOUNDS.inboundStreams }
    // Not async: the channel has to listen before the first data event.
    const serve: StreamHandler = (stream, connection) => {
      const channel = new IncomingChannel(this.#parts, protocol, { stream, connection })
      if (this.#isLeaving) channel.leave()
    }
    const isOpen = protocol.audience === 'everyone'
    await libp2p.handle(protocol.name, isOpen ? serve : guardStream(protocol.name, serve, this.#parts), limits)
  }
}
