import type { LogContext } from '../context.js'
import { type Entry, isSamePosition, type LogState } from '../entries.js'
import type { MessageOf } from '../events.js'
import type { Lacks } from './lacks.js'
import type { Mark } from './mark.js'

/** A node waits for the writer for this share of a release's time. */
const WRITER_SHARE = 0.3

type Request = MessageOf<'request'>

/** A caller who wants to start or hold a replica. */
interface Release {
  readonly askId: string
  readonly name: string
  readonly untilMs: number
}

/** Gives the pledges of this node's replicas for one log, and takes them back with closes (S3, S5). */
export class Pledger {
  readonly #log: LogContext
  readonly #mark: Mark
  readonly #lacks: Lacks
  /** By database, the shift of its newest pledge; or null after its close. */
  readonly #pledged = new Map<string, number | null>()
  /** Until this shift has ended, any database without an item in `#pledged` may have a pledge. */
  #blindShift: number | undefined
  /** Requests that wait for the mark, by their ids. */
  readonly #requests = new Map<string, { readonly from: string; readonly request: Request }>()
  /** The closes that this node waits for, by database. */
  readonly #closing = new Map<string, { readonly id: string; readonly sinceMs: number }>()
  #releases: Release[] = []
  #repeatAtMs = 0

  constructor(log: LogContext, mark: Mark, lacks: Lacks) {
    this.#log = log
    this.#mark = mark
    this.#lacks = lacks
    this.#blindShift = mark.shift
  }

  get isBlind(): boolean {
    return this.#blindShift !== undefined
  }

  /** Whether the log has a delta, now or later, that rests on a pledge of this replica and is not in it. */
  binds(name: string): boolean {
    return this.#isPledged(name) || this.#isBehind(name)
  }

  onRequest(from: string, request: Request): void {
    const { node, id: log, state } = this.#log
    const { id, name, sleep, position } = request
    if (request.shift < state.shift) return
    const sleeper = node.host.sleeperOf(name)
    const isFree = sleeper?.mayPledge && !this.#closing.has(name) && !this.#log.isLost
    const isAlike = isFree && sleeper.log === log && sleeper.sleep === sleep && !this.#lacks.has(request)
    if (!isAlike || !isSamePosition(sleeper.position, position)) {
      // A replica that may only lag stays silent, and the writer repeats its request.
      if (!isAlike || state.number >= request.number) node.send(from, { type: 'refusal', log, id, name })
      return
    }
    this.#mark.raise(request.shift)
    if (!this.#mark.isStored) {
      if (this.#requests.size < node.config.callersMax) this.#requests.set(id, { from, request })
      return
    }
    this.#note(name, Math.max(request.shift, this.#pledged.get(name) ?? 0))
    node.send(from, { type: 'pledge', log, id, name, term: sleeper.term })
  }

  onMarkStored(): void {
    const waiting = [...this.#requests.values()]
    this.#requests.clear()
    for (const { from, request } of waiting) this.onRequest(from, request)
  }

  onReleaseAsked(askId: string, name: string): void {
    const { node } = this.#log
    if (this.#releases.length >= node.config.callersMax) return node.answer(askId, false)
    this.#releases.push({ askId, name, untilMs: node.nowMs + node.config.timeoutMs })
    if (this.#closing.has(name)) return
    // The id is new, so the writer logs it after the last pledge of this replica.
    this.#closing.set(name, { id: node.freshId(), sinceMs: node.nowMs })
    this.#requestClose(name)
  }

  onApplied(entry: Entry, before: LogState): void {
    if (entry.shift > before.shift) this.#endShiftsBefore(entry.shift)
    if (this.#closing.size === 0) return
    const closes = new Set(entry.closes)
    for (const [name, { id }] of this.#closing) if (closes.has(id)) this.#note(name, null)
    this.#answerReleases()
  }

  advance(): void {
    const { node } = this.#log
    if (this.#releases.length === 0 || !node.isDue(this.#repeatAtMs)) return
    this.#answerReleases()
    for (const name of this.#closing.keys()) this.#requestClose(name)
    this.#repeatAtMs = node.nowMs + node.config.retryMs
    node.isDue(this.#repeatAtMs)
  }

  /** The log is gone, and the replicas have all that is left of it. */
  end(): void {
    for (const { askId } of this.#releases) this.#log.node.answer(askId, true)
  }

  #isPledged(name: string): boolean {
    const shift = this.#pledged.get(name)
    return shift === undefined ? this.isBlind : shift !== null
  }

  /** Without a mark, no delta rests on this node, so its replicas may lag like any follower of Raft. */
  #isBehind(name: string): boolean {
    if (this.#mark.shift === undefined) return false
    const sleeper = this.#log.node.host.sleeperOf(name)
    return sleeper !== undefined && this.#lacks.isUnsettled({ name, sleep: sleeper.sleep })
  }

  #note(name: string, shift: number | null): void {
    // The writer ends the shift at the bound. But several writers may have used this shift, or this node may lag.
    if (this.#pledged.size >= 2 * this.#log.node.config.pledgesMax) {
      this.#pledged.clear()
      this.#blindShift = this.#mark.shift
    }
    this.#pledged.set(name, shift)
  }

  #endShiftsBefore(shift: number): void {
    if ((this.#blindShift ?? shift) < shift) this.#blindShift = undefined
    if (this.isBlind) return
    for (const [name, pledged] of this.#pledged) if ((pledged ?? -1) < shift) this.#pledged.delete(name)
  }

  #requestClose(name: string): void {
    const { node, id: log, isLost } = this.#log
    const closing = this.#closing.get(name)
    if (closing === undefined || !this.#isPledged(name) || isLost) return
    const message = { type: 'close', log, id: closing.id, name } as const
    this.#log.sendToWriter(message)
    // The writer's node may be dead while its rqlited leads. Any node can log a close, which costs the writer all its pledges.
    if (node.nowMs >= closing.sinceMs + node.config.timeoutMs * WRITER_SHARE) node.send(node.config.peerId, message)
  }

  #answerReleases(): void {
    const { node } = this.#log
    this.#releases = this.#releases.filter(({ askId, name, untilMs }) => {
      const isFree = !this.binds(name)
      if (!isFree && node.nowMs < untilMs) return true
      node.answer(askId, isFree)
      return false
    })
    const wanted = new Set(this.#releases.map(({ name }) => name))
    for (const name of this.#closing.keys()) if (!wanted.has(name)) this.#closing.delete(name)
  }
}
