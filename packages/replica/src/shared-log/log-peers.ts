import {
  createChecker,
  decodeMessage,
  encodeMessage,
  SHARED_LOG_END_PROTOCOL,
  SHARED_LOG_LIMITS,
  SHARED_LOG_PROTOCOL,
  SharedLogPacketSchema,
} from '@dbcluster/protocol'
import type { Message } from '@dbcluster/shared-log'
import type { QueryNetwork } from '../components.js'

const END_WITHIN_MS = 5_000

/** What the nodes of shared logs send each other. The messages of one turn of the event loop share a packet. */
export class LogPeers {
  readonly #network: Pick<QueryNetwork, 'notify' | 'request'>
  readonly #packets = createChecker(SharedLogPacketSchema)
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

  /** Lets the writer read the end of a log through Raft. Its rqlited may be paused, so a follower's rqlited cannot. @throws DbClusterError */
  async endAt(writer: string, log: string): Promise<number> {
    const options = { timeoutMs: END_WITHIN_MS }
    return Number(
      decodeMessage(await this.#network.request(writer, SHARED_LOG_END_PROTOCOL, encodeMessage(log), options)),
    )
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
