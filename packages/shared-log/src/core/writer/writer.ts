import { type LogContext, NEVER } from '../context.js'
import type { Entry, LogState } from '../entries.js'
import type { LogEvent, MessageOf, Outcome, Proposal } from '../events.js'
import { Pledges } from './pledges.js'
import { Proposals, type Sent } from './proposals.js'
import { settledBy, syncedByAll } from './trimming.js'

/** The closes in one entry. */
const CLOSES_MAX = 1_000

/** The entry in flight. It stays until this node has read what the log has under its number. */
interface Flight {
  readonly entry: Entry
  /** The writes whose callers still wait. */
  writes: readonly Sent[]
  readonly untilMs: number
  /** `NEVER` during an attempt, and once the log has answered. */
  sendAtMs: number
  /** `taken`: an entry has that number. It may be this one, if an earlier attempt had no response. */
  status: 'unsent' | 'unknown' | 'taken' | 'committed' | 'lost'
}

/** The writer of one log: it gathers deltas and closes into entries, ends shifts, and trims the log (S2, S9). */
export class Writer {
  readonly #log: LogContext
  readonly #pledges: Pledges
  readonly #proposals: Proposals
  readonly #closes = new Set<string>()
  readonly #reports = new Map<string, MessageOf<'report'>>()
  #settled = 0
  #passed = 0
  #flight: Flight | undefined
  #isSending = false
  #lastWriteMs = Number.NEGATIVE_INFINITY

  constructor(log: LogContext) {
    this.#log = log
    this.#pledges = new Pledges(log)
    this.#proposals = new Proposals(log, this.#pledges)
  }

  get isBusy(): boolean {
    return this.#flight !== undefined || !this.#proposals.isEmpty || this.#closes.size > 0
  }

  get #isWriter(): boolean {
    return this.#log.writer === this.#log.node.config.peerId && !this.#log.isLost
  }

  onProposed(proposal: Proposal): void {
    this.#lastWriteMs = this.#log.node.nowMs
    this.#proposals.add(proposal)
  }

  onAnswer(from: string, answer: MessageOf<'pledge' | 'refusal'>): void {
    this.#proposals.onAnswer(from, answer)
  }

  /** The close is logged after the entry in flight, and no later delta rests on the old pledges (S5). */
  onClose(from: string, { id, name }: MessageOf<'close'>): void {
    if (!this.#isWriter && from !== this.#log.node.config.peerId) return
    if (this.#closes.size >= CLOSES_MAX || this.#flight?.entry.closes.includes(id)) return
    this.#pledges.drop(name)
    this.#closes.add(id)
  }

  onReport(from: string, report: MessageOf<'report'>): void {
    this.#reports.set(from, report)
    const reports = [...this.#reports.values()]
    this.#settled = Math.max(this.#settled, settledBy(reports, this.#log.majority))
    this.#passed = Math.max(this.#passed, syncedByAll(reports, this.#log.voters.length))
  }

  /** The writer has changed, or the log is lost. */
  onRoleChanged(): void {
    if (this.#isWriter) return
    this.#proposals.refuseAll('notWriter')
    this.#pledges.dropAll()
    this.#closes.clear()
    if (this.#log.isLost) this.#land({ type: 'unknown' })
  }

  /** @returns the entry, if it is committed */
  onSent({ number, result }: Extract<LogEvent, { type: 'entrySent' }>): Entry | undefined {
    const { nowMs, config } = this.#log.node
    const flight = this.#flight
    this.#isSending = false
    if (flight?.entry.number !== number) return undefined
    if (result === 'committed') flight.status = 'committed'
    else if (result === 'refused') {
      flight.status = flight.status === 'unsent' ? 'lost' : 'taken'
      this.#log.reached(number)
    } else if (result === 'unsent' && flight.status === 'unsent' && !this.#isWriter)
      this.#land({ type: 'refused', reason: 'notWriter' })
    else {
      if (result === 'unknown') flight.status = 'unknown'
      flight.sendAtMs = nowMs + config.retryMs
    }
    return result === 'committed' ? flight.entry : undefined
  }

  onApplied(entry: Entry, before: LogState): void {
    const flight = this.#flight
    const isOwn = flight?.entry.number === entry.number && entry.writer === flight.entry.writer
    if (isOwn) for (const delta of entry.deltas) this.#pledges.onCommitted(delta)
    if (flight !== undefined && entry.number >= flight.entry.number) {
      // If the log has deleted the entry with that number, only the responses tell whose it was.
      if (entry.number === flight.entry.number) flight.status = isOwn ? 'committed' : 'lost'
      this.#land(undefined)
    }
    if (isOwn && entry.shift === before.shift) return
    this.#pledges.dropAll()
    this.#proposals.prepareAll()
  }

  advance(): void {
    const { node, state, knownEnd } = this.#log
    this.#proposals.advance()
    if (this.#flight?.writes.length && node.isDue(this.#flight.untilMs)) this.#giveUp(this.#flight)
    if (this.#isSending) return
    const mayWrite = this.#isWriter || this.#closes.size > 0
    if (this.#flight === undefined && mayWrite && state.number >= knownEnd) this.#flight = this.#nextFlight()
    const flight = this.#flight
    if (flight === undefined || !node.isDue(flight.sendAtMs)) return
    flight.sendAtMs = NEVER
    this.#isSending = true
    this.#log.perform({ type: 'sendEntry', entry: flight.entry })
  }

  #nextFlight(): Flight | undefined {
    const { node, state } = this.#log
    const writes = this.#proposals.hasReady ? this.#proposals.take() : []
    const settled = Math.min(state.number, Math.max(state.settled, this.#settled))
    const passed = Math.max(state.passed, this.#passed)
    const trimmed = Math.max(state.trimmed, Math.min(settled, this.#trimLimit(passed)))
    const endsShift = this.#endsShift()
    const frees = (before: number, after: number): boolean => before < after && before < state.lastDelta
    const isOfUse =
      endsShift || frees(state.settled, settled) || frees(state.passed, passed) || frees(state.trimmed, trimmed)
    if (writes.length === 0 && this.#closes.size === 0 && !isOfUse) return undefined
    const number = state.number + 1
    const entry: Entry = {
      number,
      shift: state.shift + Number(endsShift),
      settled,
      passed,
      trimmed,
      lastDelta: writes.length > 0 ? number : state.lastDelta,
      writer: node.config.run,
      deltas: writes.map(({ delta }) => delta),
      closes: [...this.#closes],
    }
    this.#closes.clear()
    const untilMs = node.nowMs + node.config.timeoutMs
    node.isDue(untilMs)
    return { entry, writes, untilMs, sendAtMs: 0, status: 'unsent' }
  }

  /** Below its bound, the log keeps what an absent node or the backup store still needs. */
  #trimLimit(passed: number): number {
    const { node, id } = this.#log
    return node.host.bytesOf(id) > node.config.keptBytes ? NEVER : Math.min(passed, node.host.archivedOf(id))
  }

  #endsShift(): boolean {
    const { node, state } = this.#log
    if (this.#pledges.size >= node.config.pledgesMax) return true
    const marks = [...this.#reports.values()].flatMap(({ mark }) => (mark?.shift === state.shift ? mark : []))
    if (marks.some(({ isBlind }) => isBlind)) return true
    return marks.length > 0 && node.isDue(this.#lastWriteMs + node.config.shiftIdleMs)
  }

  /** Answers the callers. An entry that may have been sent stays in flight. */
  #giveUp(flight: Flight): void {
    if (flight.status === 'unsent' && !this.#isSending) return this.#land({ type: 'refused', reason: 'timeout' })
    this.#answer(flight, undefined)
    flight.writes = []
  }

  #land(outcome: Outcome | undefined): void {
    if (this.#flight !== undefined) this.#answer(this.#flight, outcome)
    this.#flight = undefined
  }

  #answer({ writes, status }: Flight, outcome: Outcome | undefined): void {
    const failure: Outcome = status === 'lost' ? { type: 'refused', reason: 'stale' } : { type: 'unknown' }
    for (const write of writes) {
      const known: Outcome = status === 'committed' ? { type: 'committed', position: write.delta.position } : failure
      this.#proposals.end(write, outcome ?? known)
    }
  }
}
