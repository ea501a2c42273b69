import type { SharedLogConfig } from './config.js'
import { EMPTY_LOG, type LogState } from './entries.js'
import type { Host, LogEffect, Message, SharedLogEffect } from './events.js'

/** A deadline that never comes. */
export const NEVER = Number.POSITIVE_INFINITY

/** What all logs of a node share: its settings, the time of the current step, and the effects of that step. */
export class NodeContext {
  readonly config: SharedLogConfig
  readonly host: Host
  readonly effects: SharedLogEffect[] = []
  /** Messages that this node has sent to itself. The writer's node is a voter like the others. */
  readonly local: Message[] = []
  nowMs = 0
  nextMs = NEVER
  #ids = 0

  constructor(config: SharedLogConfig, host: Host) {
    this.config = config
    this.host = host
  }

  /** Whether `atMs` has been reached. If not, schedules a tick for that time. */
  isDue(atMs: number): boolean {
    if (this.nowMs >= atMs) return true
    this.nextMs = Math.min(this.nextMs, atMs)
    return false
  }

  /** An id that no node has used before. */
  freshId(): string {
    this.#ids += 1
    return `${this.config.run}.${this.#ids}`
  }

  send(to: string, message: Message): void {
    if (to === this.config.peerId) this.local.push(message)
    else this.effects.push({ type: 'send', to, message })
  }

  answer(id: string, ok: boolean): void {
    this.effects.push({ type: 'answer', id, ok })
  }
}

/** What the parts of one log share. */
export class LogContext {
  readonly node: NodeContext
  readonly id: string
  readonly voters: readonly string[]
  readonly majority: number
  /** The state after the last entry that this node has applied. */
  state: LogState = EMPTY_LOG
  /** The log is known to have the entries up to this one. */
  knownEnd = 0
  /** The node of the log's leader, as far as this node knows. No rule of safety depends on it. */
  writer: string | undefined
  isLost = false
  #wakeAtMs = 0

  constructor(node: NodeContext, id: string, voters: readonly string[]) {
    this.node = node
    this.id = id
    this.voters = voters
    this.majority = Math.floor(voters.length / 2) + 1
  }

  perform(effect: LogEffect): void {
    this.node.effects.push({ log: this.id, ...effect })
  }

  /** Notes that the log has this entry. */
  reached(number: number): void {
    this.knownEnd = Math.max(this.knownEnd, number)
  }

  /** Sends a message to the writer. Without one, it wakes the log, and the caller repeats the message. */
  sendToWriter(message: Message): void {
    const { node, writer } = this
    if (writer !== undefined) return node.send(writer, message)
    if (node.nowMs < this.#wakeAtMs) return
    this.#wakeAtMs = node.nowMs + node.config.retryMs
    this.perform({ type: 'wakeLog' })
  }
}
