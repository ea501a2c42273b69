import type { IncomingMessage } from '@dbcluster/network'
import {
  createNodeMessageChecker,
  METADATA_TOPIC,
  NODE_PROTOCOL,
  type NodeInfo,
  type NodeMessage,
  readVersion,
  SHARED_LOG_LEVEL,
  toDbClusterError,
  versionTooOld,
} from '@dbcluster/protocol'
import type { CallerRequest, CallerRequests, CallerResult } from '../core/caller-requests.js'
import { type CoordinatorInit, resolveConfig } from '../core/config.js'
import { CoordinatorCore } from '../core/core.js'
import type { CoordinatorEvent } from '../core/events.js'
import { withLevel } from '../core/network/roster/levels.js'
import type { CoordinatorComponents, EffectOf } from './components.js'
import { CoordinatorView } from './coordinator-view.js'
import { EffectPerformer, type Notification } from './effects.js'
import { createEncoder } from './encoder.js'
import { interrupted, isStopping } from './interrupted.js'
import { loadMemory } from './memory.js'
import { ValuePool } from './value-pool.js'

/** Makes the coordinator of one node. */
export const createCoordinator =
  (init: CoordinatorInit) =>
  (components: CoordinatorComponents): Coordinator =>
    new Coordinator(init, components)

/** Called for each changed record and each new roster. */
export type ChangeListener = (change: EffectOf<'recordChanged' | 'rosterChanged'>) => void

/**
 * Agrees with the other nodes on where databases live, and manages the local replicas. This class is only the shell: it passes
 * events to the core, which decides, and carries out the core's effects.
 */
export class Coordinator extends CoordinatorView {
  readonly #init: CoordinatorInit
  readonly #components: CoordinatorComponents
  readonly #performer: EffectPerformer
  /** Callers on this node that wait for an answer of the core. */
  readonly #callers = new Map<string, { readonly kind: CallerRequest['kind']; answer(result: CallerResult): void }>()
  readonly #listeners = new Set<ChangeListener>()
  readonly #checker = createNodeMessageChecker()
  readonly #pool = new ValuePool()
  readonly #encode = createEncoder()
  #backupStore: string | undefined
  #hasStoreFailed = false
  #unsubscribe: (() => void)[] = []
  #cancelTimer: () => void = () => {}

  constructor(init: CoordinatorInit, components: CoordinatorComponents) {
    super()
    this.#init = init
    this.#components = components
    this.#performer = new EffectPerformer(components, {
      dispatch: (event) => this.#dispatch(event),
      tell: (news) => this.#tell(news),
      storeFailed: (error) => this.#onStoreFailed(error),
    })
  }

  /** @throws DbClusterError `STORE_CORRUPT` if the stored state cannot be read; `VERSION_TOO_OLD` */
  async start({ founder }: { readonly founder: boolean }): Promise<void> {
    const { store, messenger, ports, incarnation, describeSelf, files } = this.#components
    const memory = await loadMemory(store, this.#pool)
    const known = readVersion(withLevel(describeSelf()).version).level
    if (memory.level !== undefined && memory.level > known)
      throw versionTooOld('the metadata store', memory.level, known)
    const self = { peerId: messenger.peerId, incarnation }
    this.core = new CoordinatorCore({ config: resolveConfig(this.#init), self, host: ports.host, memory, files })
    const receive = (message: IncomingMessage): void => this.#receive(message)
    this.#unsubscribe = [
      messenger.handleMessages(NODE_PROTOCOL, receive),
      messenger.subscribe(METADATA_TOPIC, receive),
      messenger.onPeerConnected((peerId) => this.#dispatch({ type: 'peerConnected', peerId })),
      this.#components.gates.onHeld((name) => this.#dispatch({ type: 'queryHeld', name })),
      messenger.onPeerDisconnected((peerId) => this.#dispatch({ type: 'peerDisconnected', peerId })),
      messenger.onHealthChanged((peerId, { state }) => {
        // Ignore `suspect`: the peer's health is not known yet.
        if (state !== 'suspect') this.#dispatch({ type: 'peerChecked', peerId, healthy: state === 'healthy' })
      }),
    ]
    const info = this.#withStore(describeSelf())
    this.#dispatch({ type: 'started', founder: founder && memory.roster === undefined, info })
    for (const peerId of messenger.connectedPeers()) this.#dispatch({ type: 'peerConnected', peerId })
  }

  /** Call this when the result of `describeSelf` has changed. */
  refreshSelf(): void {
    this.#dispatch({ type: 'selfChanged', info: this.#withStore(this.#components.describeSelf()) })
  }

  /** Publishes the id of the backup store that this node uses. */
  announceStore(id: string): void {
    if (id === this.#backupStore) return
    this.#backupStore = id
    const info = this.core?.info
    if (info !== undefined) this.#dispatch({ type: 'selfChanged', info: this.#withStore(info) })
  }

  /** Stops accepting new replicas. Creations in progress continue. */
  stopOffering(): void {
    const info = this.#withStore(this.#components.describeSelf())
    this.#dispatch({ type: 'selfChanged', info: { ...info, stopping: true } })
  }

  /** Performs the queued effects, then stops listening. The host stops the replicas. */
  async stop(): Promise<void> {
    for (const unsubscribe of this.#unsubscribe) unsubscribe()
    this.#unsubscribe = []
    this.#cancelTimer()
    await this.#performer.close()
    this.core = undefined
    this.#refuseCallers()
  }

  /**
   * Sends one of the {@link CallerRequests} to the core, and waits for the answer.
   * @throws DbClusterError `SHUTTING_DOWN`, or the request's own error; `OUTCOME_UNKNOWN` if this node stops during a change
   */
  async ask<K extends CallerRequest['kind']>(
    request: CallerRequest & { readonly kind: K },
  ): Promise<ReturnType<CallerRequests[K]>> {
    if (this.core === undefined || this.#hasStoreFailed) throw isStopping()
    const askId = this.#components.randomHex(16)
    const result = await new Promise<CallerResult>((resolve) => {
      this.#callers.set(askId, { kind: request.kind, answer: resolve })
      this.#dispatch({ type: 'asked', askId, request })
    })
    if (!result.ok) throw result.error
    return result as ReturnType<CallerRequests[K]>
  }

  /** Why the replicas of this node, or those that it rebuilds, are not ready since its start. Undefined once they are. */
  async whyNotReady(): Promise<string | undefined> {
    const check = this.core?.parts.readiness.check()
    for (let step = check?.next(); this.core !== undefined && step !== undefined; step = check?.next()) {
      if (step.done) return step.value
      await new Promise<void>((resolve) => this.#components.clock.callAfter(0, resolve))
    }
    return isStopping().message
  }

  onChanged(listener: ChangeListener): () => void {
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  #withStore(info: NodeInfo): NodeInfo {
    return this.#backupStore === undefined ? info : { ...info, backupStore: this.#backupStore }
  }

  /** Fails all waiting callers, because the core has stopped. */
  #refuseCallers(): void {
    for (const { kind, answer } of this.#callers.values()) answer({ ok: false, error: interrupted(kind) })
    this.#callers.clear()
  }

  #tell(news: Notification): void {
    const { messenger, logger, clock } = this.#components
    switch (news.type) {
      case 'send': {
        const { to, message } = news
        if (to !== messenger.peerId) return messenger.notify(to, NODE_PROTOCOL, this.#encode(message))
        const deliver = (): void => this.#dispatch({ type: 'messageReceived', from: to, message })
        // Each page of a copy causes the next, so all of them would run without a turn of the event loop.
        return 'last' in message && !message.last ? void clock.callAfter(0, deliver) : deliver()
      }
      case 'publish':
        return void messenger.publish(METADATA_TOPIC, this.#encode(news.message)).catch((error: unknown) => {
          logger.debug('Gossip was not published', { error: String(error) })
        })
      case 'answer':
        this.#callers.get(news.askId)?.answer(news.result)
        return void this.#callers.delete(news.askId)
      default:
        for (const listener of this.#listeners) listener(news)
    }
  }

  #receive({ from, payload }: IncomingMessage): void {
    let message: NodeMessage
    try {
      message = this.#checker.check(this.#pool.decode(payload))
    } catch (error) {
      const fields = { from, bytes: payload.length, error: String(error) }
      return this.#components.logger.warn('Ignored an invalid message from another node', fields)
    }
    // Only release 0.6.0 sends this. The vote would not wait for a shared log, which may have writes that the replica lacks.
    if (message.type === 'DATABASE_SLEEP_ASK' && this.level >= SHARED_LOG_LEVEL) return
    this.#dispatch({ type: 'messageReceived', from, message })
  }

  #dispatch(event: CoordinatorEvent): void {
    const core = this.core
    if (core === undefined) return
    const { clock, randomHex } = this.#components
    const times = { nowMs: clock.nowMs(), wallMs: clock.wallMs(), reachedMs: clock.reachedMs() }
    this.#performer.perform(core.step(event, { entropy: randomHex(16), ...times }))
    this.#cancelTimer()
    const delayMs = Math.max(1, core.nextMs - clock.nowMs())
    if (Number.isFinite(delayMs)) this.#cancelTimer = clock.callAfter(delayMs, () => this.#dispatch({ type: 'ticked' }))
  }

  #onStoreFailed(error: unknown): void {
    this.#components.logger.error('The metadata store cannot be written: this node stops', { error: String(error) })
    this.#hasStoreFailed = true
    // The store's error is for the operator. A caller can go on at another node.
    this.#refuseCallers()
    this.#components.onStoreFailed(toDbClusterError(error))
  }
}
