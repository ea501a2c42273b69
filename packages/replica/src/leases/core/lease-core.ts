import { Giver } from './giver.js'
import { Holder, isSame } from './holder.js'
import type { Effect, Ended, LeaseConfig, Message, MessageOf, Sender, Terms } from './types.js'

/** An input to the lease state machine of a node. */
export type LeaseEvent =
  | { readonly type: 'received'; readonly from: Sender; readonly messages: readonly Message[] }
  | { readonly type: 'ticked' }
  | { readonly type: 'wanted'; readonly name: string; readonly terms: Terms }
  /** This node gives up its lease, for example because rqlited is about to open or close the file. */
  | { readonly type: 'released'; readonly name: string }
  /** The database's record has changed. If the database was deleted, replaced or recovered, its old leases end. */
  | { readonly type: 'recordChanged'; readonly name: string; readonly lineage: string }
  | { readonly type: 'writeBegan'; readonly name: string }
  | { readonly type: 'readsEnded'; readonly lease: Ended }
  | {
      readonly type: 'versionRead'
      readonly from: Sender
      readonly request: MessageOf<'request'>
      readonly version: number
    }

/** The state machine for a node's standing leases, which last until they are recalled. It has no clock, randomness or I/O. See SPEC.md. */
export class LeaseCore {
  readonly #config: LeaseConfig
  readonly #holder: Holder
  readonly #giver: Giver
  /** Messages that this node has sent to itself. They occur because a lease request goes to all voters of a database, including this node. */
  readonly #local: Message[] = []
  readonly #effects: Effect[] = []

  constructor(config: LeaseConfig) {
    const emit = (effect: Effect): void => {
      if (effect.type === 'send' && effect.to === config.peerId) this.#local.push(effect.message)
      else this.#effects.push(effect)
    }
    this.#config = config
    this.#holder = new Holder(config, emit)
    this.#giver = new Giver(config, emit)
  }

  get holder(): Pick<Holder, 'has' | 'held' | 'basis' | 'supports' | 'onSuspended'> {
    return this.#holder
  }

  get giver(): Pick<Giver, 'hasGrants' | 'hasUnsent' | 'backsOther'> {
    return this.#giver
  }

  step(event: LeaseEvent, nowMs: number): readonly Effect[] {
    this.#apply(event, nowMs)
    do {
      for (const message of this.#local.splice(0)) this.#receive(this.#config, message, nowMs)
      this.#giver.sendDue(nowMs)
    } while (this.#local.length > 0)
    return this.#effects.splice(0)
  }

  #apply(event: LeaseEvent, nowMs: number): void {
    switch (event.type) {
      case 'received':
        for (const message of event.messages) this.#receive(event.from, message, nowMs)
        return
      case 'ticked':
        return this.#holder.sendHeartbeats(nowMs)
      case 'wanted':
        return this.#holder.want(event.name, event.terms, nowMs)
      case 'released':
        return this.#holder.end(event.name)
      case 'recordChanged':
        this.#holder.keepOnly(event.name, event.lineage)
        return this.#giver.keepOnly(event.name, event.lineage, nowMs)
      case 'writeBegan':
        return this.#giver.recallGrants(event.name, nowMs)
      case 'readsEnded':
        return this.#holder.onReadsEnded(event.lease)
      case 'versionRead':
        return this.#giver.onRequest(event.from, { version: event.version, ...event.request }, nowMs)
    }
  }

  #receive(from: Sender, message: Message, nowMs: number): void {
    switch (message.type) {
      case 'heartbeat':
        return this.#giver.onHeartbeat(from, message, nowMs)
      case 'support':
        return this.#holder.onSupport(from.peerId, message)
      case 'request':
        return this.#onRequest(from, message, nowMs)
      case 'promise':
        return this.#holder.onPromise(from.peerId, message, nowMs)
      case 'recall':
        return this.#holder.onRecall(from.peerId, message)
      case 'return':
        return this.#giver.onReturn(from, message)
    }
  }

  #onRequest(from: Sender, request: MessageOf<'request'>, nowMs: number): void {
    const { name, writer, voters } = request
    if (voters === undefined) return this.#giver.onRequest(from, request, nowMs)
    const own = this.#holder.held(name, nowMs)
    if (own !== undefined && isSame(own, { writer, voters })) this.#effects.push({ type: 'readVersion', from, request })
  }
}
