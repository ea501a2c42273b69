import {
  createChecker,
  decodeMessage,
  encodeMessage,
  SHARED_LOG_LIMITS,
  SHARED_LOG_PROTOCOL,
  SHARED_LOG_REQUEST_PROTOCOL,
  SharedLogPacketSchema,
  type SharedLogRequest,
  SharedLogRequestSchema,
} from '@dbcluster/protocol'
import type { FileOffer } from '@dbcluster/rqlite'
import type { Entry, Message } from '@dbcluster/shared-log'
import type { QueryNetwork } from '../components.js'
import type { Stand } from './sleeper-host.js'

/** The response to each type of request. */
export interface Answers {
  /** The writer's rqlited may be paused, so a follower's rqlited cannot read this. */
  readonly end: number
  readonly entries: readonly Entry[]
  readonly compare: readonly (Stand | null)[]
  readonly offer: FileOffer | null
  readonly piece: Uint8Array
}

/** A node verifies the whole file for an offer, and may read the files of each sleeper for a comparison. */
const WITHIN_MS = { end: 5_000, entries: 5_000, compare: 15_000, offer: 60_000, piece: 15_000 } as const

/** What the nodes of shared logs send each other. The messages of one turn of the event loop share a packet. */
export class LogPeers {
  readonly #network: Pick<QueryNetwork, 'notify' | 'request'>
  readonly #packets = createChecker(SharedLogPacketSchema)
  readonly #requests = createChecker(SharedLogRequestSchema)
  readonly #waiting = new Map<string, Message[]>()

  constructor(network: Pick<QueryNetwork, 'notify' | 'request'>) {
    this.#network = network
  }

  send(peerId: string, message: Message): void {
    if (this.#waiting.size === 0) setImmediate(() => this.#flush())
    if (!this.#waiting.get(peerId)?.push(message)) this.#waiting.set(peerId, [message])
  }

  /** The messages of a packet. @throws DbClusterError `INVALID_REQUEST` */
  read(payload: Uint8Array): readonly Message[] {
    return this.#packets.check(decodeMessage(payload)).messages
  }

  /** @throws DbClusterError `INVALID_REQUEST` */
  readRequest(payload: Uint8Array): SharedLogRequest {
    return this.#requests.check(decodeMessage(payload))
  }

  /** @throws DbClusterError of the other node, or of the network */
  async ask<Request extends SharedLogRequest>(peerId: string, request: Request): Promise<Answers[Request['type']]> {
    const options = { timeoutMs: WITHIN_MS[request.type] }
    const response = await this.#network.request(peerId, SHARED_LOG_REQUEST_PROTOCOL, encodeMessage(request), options)
    return decodeMessage(response) as Answers[Request['type']]
  }

  #flush(): void {
    for (const [peerId, waiting] of this.#waiting)
      while (waiting.length > 0) {
        const messages = waiting.splice(0, SHARED_LOG_LIMITS.packetMessages)
        this.#network.notify(peerId, SHARED_LOG_PROTOCOL, encodeMessage({ messages }))
      }
    this.#waiting.clear()
  }
}
