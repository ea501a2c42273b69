import type { RequestOptions } from '../network.js'
import type { OutgoingChannelParts } from './outgoing-channel.js'
import { OutgoingChannel } from './outgoing-channel.js'

/** One outgoing channel per peer and protocol, opened when it is first needed and again after it broke. */
export class Requests {
  readonly #parts: OutgoingChannelParts
  readonly #channels = new Map<string, OutgoingChannel>()

  constructor(parts: OutgoingChannelParts) {
    this.#parts = parts
  }

  /** Requests without an answer yet. */
  get inFlight(): number {
    return [...this.#channels.values()].reduce((sum, { requestsInFlight }) => sum + requestsInFlight, 0)
  }

  request(peerId: string, protocol: string, payload: Uint8Array, options: RequestOptions = {}): Promise<Uint8Array> {
    return this.#channel(peerId, protocol).request(payload, options)
  }

  notify(peerId: string, protocol: string, payload: Uint8Array): void {
    this.#channel(peerId, protocol).message(payload)
  }

  endAll(reason: string): void {
    for (const channel of [...this.#channels.values()]) channel.end(reason)
  }

  #channel(peerId: string, protocol: string): OutgoingChannel {
    const key = `${peerId} ${protocol}`
    const existing = this.#channels.get(key)
    if (existing !== undefined) return existing
    const channel = new OutgoingChannel(this.#parts, { peerId, protocol }, () => this.#channels.delete(key))
    this.#channels.set(key, channel)
    return channel
  }
}
