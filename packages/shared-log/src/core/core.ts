import { resolveConfig, type SharedLogInit } from './config.js'
import { NEVER, NodeContext } from './context.js'
import type { Host, Message, SharedLogEffect, SharedLogEvent } from './events.js'
import { Log } from './log.js'

/** The shared logs of one node, as a state machine without clock, randomness or I/O. SPEC.md has its rules. */
export class SharedLogCore {
  readonly #node: NodeContext
  readonly #logs = new Map<string, Log>()
  /** The logs that the current step has changed. */
  readonly #touched = new Set<Log>()

  constructor(init: SharedLogInit, host: Host) {
    this.#node = new NodeContext(resolveConfig(init), host)
  }

  /** When the shell must send `ticked`; `Infinity` if no work waits. */
  get nextMs(): number {
    return this.#node.nextMs
  }

  /**
   * Whether the log may have a delta that rests on a pledge of this replica, and is not in it. The replica then needs a release before
   * it starts or is held (S5), and a `currentAsked` before each proof of its sleep (S8).
   */
  isBound(name: string): boolean {
    return this.#logOf(name)?.pledger.binds(name) ?? false
  }

  /** Whether the replica is known to lack a committed delta. No lease may then trust its file. */
  isBehind(name: string): boolean {
    return this.#logOf(name)?.isBehind(name) ?? false
  }

  /** Whether this node has no mark and no work for the log, and all voters are done with its deltas. A log that sleeps earlier is woken again. */
  isIdle(log: string): boolean {
    return this.#logs.get(log)?.isIdle ?? true
  }

  /** Whether this node appends no more deltas of a lost log. */
  hasStopped(log: string): boolean {
    return this.#logs.get(log)?.hasStopped ?? true
  }

  /** Handles one event, and returns its effects. */
  step(event: SharedLogEvent, nowMs: number): readonly SharedLogEffect[] {
    const node = this.#node
    node.nowMs = nowMs
    this.#apply(event)
    do {
      // A message that this node sends to itself may cause another one.
      for (const message of node.local) this.#receive(node.config.peerId, message)
      node.local.length = 0
      for (const log of this.#touched) {
        log.advance()
        if (log.hasEnded) this.#logs.delete(log.context.id)
      }
      this.#touched.clear()
    } while (node.local.length > 0)
    return node.effects.splice(0)
  }

  #apply(event: SharedLogEvent): void {
    const node = this.#node
    switch (event.type) {
      case 'logOpened':
        if (!this.#logs.has(event.log)) this.#logs.set(event.log, new Log(node, event))
        return void this.#touch(this.#logs.get(event.log))
      case 'ticked':
        node.nextMs = NEVER
        for (const log of this.#logs.values()) this.#touch(log)
        return
      case 'received':
        for (const message of event.messages) this.#receive(event.from, message)
        return
      case 'writeProposed': {
        const { proposal } = event
        const log = this.#touch(this.#logOf(proposal.name))
        if (log !== undefined) return log.writer.onProposed(proposal)
        const outcome = { type: 'refused', reason: 'notWriter' } as const
        return void node.effects.push({ type: 'writeEnded', id: proposal.id, outcome })
      }
      case 'releaseAsked':
      case 'currentAsked': {
        const { id, name } = event
        const log = this.#touch(this.#logOf(name))
        if (!log?.pledger.binds(name)) return node.answer(id, true)
        return event.type === 'releaseAsked' ? log.pledger.onReleaseAsked(id, name) : log.doubts.onAsked(id, name)
      }
      default:
        return this.#touch(this.#logs.get(event.log))?.onEvent(event)
    }
  }

  #receive(from: string, message: Message): void {
    this.#touch(this.#logs.get(message.log))?.onMessage(from, message)
  }

  #touch(log: Log | undefined): Log | undefined {
    if (log !== undefined) this.#touched.add(log)
    return log
  }

  #logOf(name: string): Log | undefined {
    const id = this.#logs.size === 0 ? undefined : this.#node.host.sleeperOf(name)?.log
    return id === undefined ? undefined : this.#logs.get(id)
  }
}
