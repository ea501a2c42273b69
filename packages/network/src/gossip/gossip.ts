import type { GossipSub, Message, TopicValidatorResult } from '@chainsafe/libp2p-gossipsub'
import type { Logger } from '@dbcluster/protocol'
import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import type { Admission } from '../admission/admission.js'
import type { NetworkConfig } from '../config.js'
import { Listeners } from '../listeners.js'
import type { IncomingMessage, MessageHandler, NetworkCounts } from '../network.js'
import { Authors } from '../peers/authors.js'
import type { Violations } from '../peers/violations.js'
import { ENVELOPE_BYTES, encodeEnvelope, openEnvelope } from './envelope.js'

/** The parts of the host that {@link Gossip} uses. */
export interface GossipParts {
  readonly config: NetworkConfig
  readonly logger: Logger
  readonly self: string
  readonly counts: NetworkCounts
  readonly admission: Admission
  readonly violations: Violations
}

/** Joins gossipsub to the handlers of this host. What is handed out and passed on was made by a member, once. */
export class Gossip {
  readonly authors = new Authors()
  readonly #parts: GossipParts
  /** Handlers by topic, kept while the host is stopped too. */
  readonly #topics = new Map<string, Listeners<[IncomingMessage]>>()
  #pubsub: GossipSub | undefined
  /** Numbers the messages of this run. */
  #counter = 0n

  constructor(parts: GossipParts) {
    this.#parts = parts
  }

  /** Uses the gossipsub of a host that has started. */
  attach(pubsub: GossipSub): void {
    this.#pubsub = pubsub
    pubsub.addEventListener('message', ({ detail }) => {
      if (detail.type !== 'signed') return
      // Validated already: only such messages come here.
      const message = { from: detail.from.toString(), payload: detail.data.subarray(ENVELOPE_BYTES) }
      this.#topics.get(detail.topic)?.emit(message)
    })
    for (const topic of this.#topics.keys()) this.#join(topic)
  }

  detach(): void {
    this.#pubsub = undefined
  }

  async publish(topic: string, payload: Uint8Array): Promise<number> {
    const { config, self, admission } = this.#parts
    if (payload.length > LIMITS.gossipBytes) {
      const text = `a gossip message of ${payload.length} bytes is larger than the ${LIMITS.gossipBytes} allowed`
      throw new DbClusterError('REQUEST_TOO_LARGE', text, { hint: 'split it, or send it on a stream' })
    }
    if (config.memberKeys === undefined) {
      throw new DbClusterError('INVALID_REQUEST', `a client doesn't gossip (topic ${topic})`, { hint: 'ask a node' })
    }
    if (this.#pubsub === undefined) {
      throw new DbClusterError('SHUTTING_DOWN', `the host is stopped (publish on ${topic})`)
    }
    const envelope = { run: admission.run, counter: ++this.#counter, payload }
    const encoded = encodeEnvelope(config.memberKeys, { topic, author: self }, envelope)
    return (await this.#pubsub.publish(topic, encoded)).recipients.length
  }

  subscribe(topic: string, handler: MessageHandler): () => void {
    const known = this.#topics.get(topic)
    if (known !== undefined) return known.add(handler)
    const handlers = new Listeners<[IncomingMessage]>(this.#parts.logger)
    this.#topics.set(topic, handlers)
    this.#join(topic)
    return handlers.add(handler)
  }

  #join(topic: string): void {
    this.#pubsub?.topicValidators.set(topic, (from, message) => this.#validate(from.toString(), message))
    this.#pubsub?.subscribe(topic)
  }

  /** The values are those of the enum, which would load gossipsub in clients too. */
  #validate(source: string, message: Message): TopicValidatorResult {
    const { config, violations } = this.#parts
    const author = message.type === 'signed' ? message.from.toString() : ''
    const opened = openEnvelope(config.memberKeys ?? [], { topic: message.topic, author }, message.data)
    if (opened.kind === 'bad') {
      violations.add(source, 'gossipRejected', 'no member made it')
      return 'reject' as TopicValidatorResult
    }
    // A newer version's message or a replay may come from an honest neighbour.
    const isNew = opened.kind === 'opened' && this.authors.take(author, opened.envelope.run, opened.envelope.counter)
    if (!isNew) this.#parts.counts.gossipIgnored++
    return (isNew ? 'accept' : 'ignore') as TopicValidatorResult
  }
}
