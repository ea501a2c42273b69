import type { LogContext } from '../context.js'
import { type Delta, isSamePosition } from '../entries.js'
import type { MessageOf, Outcome, Proposal, Refusal } from '../events.js'
import type { Pledges } from './pledges.js'
import { bytesOf, Shares } from './shares.js'

/** A write that is in an entry. */
export interface Sent {
  readonly id: string
  readonly delta: Delta
}

/** The writes that wait for pledges, or for an entry. None of them has reached the log, so each refusal is certain. */
export class Proposals {
  readonly #log: LogContext
  readonly #pledges: Pledges
  /** By database. */
  readonly #waiting = new Map<string, { readonly proposal: Proposal; readonly sinceMs: number }>()
  /** Those that had their pledges when they were last checked. */
  readonly #ready = new Shares()
  readonly #bytesByApp = new Map<string, number>()
  #bytes = 0
  #repeatAtMs = 0

  constructor(log: LogContext, pledges: Pledges) {
    this.#log = log
    this.#pledges = pledges
  }

  get isEmpty(): boolean {
    return this.#waiting.size === 0
  }

  get hasReady(): boolean {
    return !this.#ready.isEmpty
  }

  add(proposal: Proposal): void {
    const reason = this.#refusalOf(proposal)
    if (reason !== undefined) return this.end(proposal, { type: 'refused', reason })
    this.#waiting.set(proposal.name, { proposal, sinceMs: this.#log.node.nowMs })
    this.#count(proposal, 1)
    this.#prepare(proposal)
  }

  onAnswer(from: string, answer: MessageOf<'pledge' | 'refusal'>): void {
    const result = this.#pledges.onAnswer(from, answer)
    const proposal = result && this.#waiting.get(answer.name)?.proposal
    if (proposal === undefined) return
    if (result === 'pledged') this.#ready.add(proposal)
    else this.#refuse(proposal, this.#isStale(proposal) ? 'stale' : 'noPledges')
  }

  /** Takes the writes of the next entry. Those whose pledges were dropped meanwhile request new ones. */
  take(): readonly Sent[] {
    return this.#ready.take(this.#log.node.config.entryBytes).flatMap((proposal) => {
      const delta = this.#pledges.deltaOf(proposal)
      if (delta === undefined) this.#prepare(proposal)
      else this.#remove(proposal)
      return delta === undefined ? [] : { id: proposal.id, delta }
    })
  }

  /** Repeats requests, and refuses the writes that have waited too long. */
  advance(): void {
    const { node } = this.#log
    if (this.isEmpty || !node.isDue(this.#repeatAtMs)) return
    const { retryMs, timeoutMs } = node.config
    for (const { proposal, sinceMs } of this.#waiting.values()) {
      if (node.nowMs >= sinceMs + timeoutMs) this.#refuse(proposal, 'timeout')
      else if (node.nowMs >= sinceMs + retryMs) this.#prepare(proposal)
    }
    this.#repeatAtMs = node.nowMs + retryMs
    node.isDue(this.#repeatAtMs)
  }

  /** Requests the pledges again, after they were dropped. */
  prepareAll(): void {
    for (const { proposal } of this.#waiting.values()) this.#prepare(proposal)
  }

  refuseAll(reason: Refusal): void {
    for (const { proposal } of this.#waiting.values()) this.#refuse(proposal, reason)
  }

  /** Answers the caller of a write. */
  end({ id }: Pick<Proposal, 'id'>, outcome: Outcome): void {
    this.#log.node.effects.push({ type: 'writeEnded', id, outcome })
  }

  #refusalOf(proposal: Proposal): Refusal | undefined {
    const { node, id, writer, isLost } = this.#log
    const { peerId, waitingBytes, keptBytes } = node.config
    if (writer !== peerId || isLost) return 'notWriter'
    if (this.#waiting.has(proposal.name) || this.#isStale(proposal)) return 'stale'
    const ownBytes = this.#bytesByApp.get(proposal.app) ?? 0
    const isCrowded = ownBytes >= waitingBytes - this.#bytes
    return isCrowded || node.host.bytesOf(id) > 2 * keptBytes ? 'overloaded' : undefined
  }

  #isStale({ name, sleep, base }: Proposal): boolean {
    const sleeper = this.#log.node.host.sleeperOf(name)
    return sleeper?.sleep !== sleep || !isSamePosition(sleeper.position, base)
  }

  #prepare(proposal: Proposal): void {
    if (this.#pledges.deltaOf(proposal) !== undefined) return this.#ready.add(proposal)
    this.#ready.delete(proposal)
    this.#pledges.request(proposal)
  }

  #refuse(proposal: Proposal, reason: Refusal): void {
    this.#remove(proposal)
    this.end(proposal, { type: 'refused', reason })
  }

  #remove(proposal: Proposal): void {
    this.#waiting.delete(proposal.name)
    this.#ready.delete(proposal)
    this.#pledges.cancelRequest(proposal.name)
    this.#count(proposal, -1)
  }

  #count(proposal: Proposal, sign: 1 | -1): void {
    const { waitingBytes, callersMax } = this.#log.node.config
    // A small write counts with more bytes than it has, so that the same bound limits the number of writes.
    const bytes = sign * Math.max(bytesOf(proposal), Math.ceil(waitingBytes / callersMax))
    const ownBytes = (this.#bytesByApp.get(proposal.app) ?? 0) + bytes
    this.#bytes += bytes
    if (ownBytes === 0) this.#bytesByApp.delete(proposal.app)
    else this.#bytesByApp.set(proposal.app, ownBytes)
  }
}
