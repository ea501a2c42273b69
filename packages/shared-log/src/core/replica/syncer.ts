import { backoffMs } from '@dbcluster/base/portable'
import { SHARED_LOG_LIMITS } from '@dbcluster/protocol'
import type { LogContext } from '../context.js'
import type { MessageOf, Progress } from '../events.js'
import type { Lacks } from './lacks.js'
import type { Mark } from './mark.js'
import type { Pledger } from './pledger.js'

type Held = Pick<MessageOf<'report'>, 'synced' | 'lacks'>

/** What is true once a sync has succeeded. */
interface Sync extends Held {
  /** No delta of an earlier shift rests on this node any more. */
  readonly freeShift: number
}

/** The other parts of a log that a syncer works with. */
interface SyncerComponents {
  readonly log: LogContext
  readonly lacks: Lacks
  readonly mark: Mark
  readonly pledger: Pick<Pledger, 'isBlind'>
}

/** Syncs the deltas of one log, removes its mark (S6), reports to the writer (S9), and catches up after missed entries. */
export class Syncer {
  readonly #components: SyncerComponents
  #held: Held
  #sync: Sync | undefined
  #isDirty = false
  #syncAtMs = 0
  #reports = 0
  #reportAtMs = 0
  /** Counts the gaps in the entries. Each one needs a `catchUp` that begins after it. */
  #gaps: number
  #catchingUp: number | undefined
  #catchUps = 0
  #catchUpAtMs = 0

  constructor(components: SyncerComponents, progress: Progress | undefined) {
    this.#components = components
    this.#held = { synced: progress?.number ?? 0, lacks: [] }
    this.#gaps = progress?.hasMissed ? 1 : 0
  }

  get isBusy(): boolean {
    return this.#sync !== undefined || this.#catchingUp !== undefined
  }

  /** Whether nothing is left to do until the log grows. */
  get isDone(): boolean {
    return !this.isBusy && !this.#isDirty && this.#gaps === 0 && !this.#needsWriter
  }

  /** @param previous the number of the entry that this node had applied before */
  onApplied(number: number, previous: number): void {
    this.#isDirty = true
    if (number > Math.max(previous, this.#held.synced) + 1) this.#gaps += 1
  }

  /** The writer has changed, or this node has a new mark. */
  reportSoon(): void {
    this.#reports = 0
    this.#reportAtMs = 0
  }

  advance(): void {
    const { log, lacks } = this.#components
    const { node } = log
    if ((this.#isDirty || lacks.hasChanged) && this.#sync === undefined && node.isDue(this.#syncAtMs)) this.#beginSync()
    if (this.#gaps > 0 && this.#catchingUp === undefined && node.isDue(this.#catchUpAtMs)) {
      this.#catchingUp = this.#gaps
      log.perform({ type: 'catchUp', isFinal: false })
    }
    if (this.#needsWriter && node.isDue(this.#reportAtMs)) this.#report()
  }

  onSynced(ok: boolean): void {
    const { log, mark } = this.#components
    const sync = this.#sync
    this.#sync = undefined
    this.#syncAtMs = log.node.nowMs + log.node.config.syncMs
    if (!ok || sync === undefined) {
      this.#isDirty = true
      return
    }
    this.#held = { synced: sync.synced, lacks: sync.lacks }
    if (mark.shift !== undefined && mark.shift < sync.freeShift) mark.shift = undefined
    this.reportSoon()
  }

  onCaughtUp(ok: boolean): void {
    if (ok) this.#gaps -= this.#catchingUp ?? 0
    this.#isDirty ||= ok
    this.#catchingUp = undefined
    this.#catchUps = ok ? 0 : this.#catchUps + 1
    this.#catchUpAtMs = this.#after(this.#catchUps)
  }

  /** Whether this node waits for an entry: one that ends the shift of its mark, deletes deltas, shows that no node lags, or has yet to arrive. */
  get #needsWriter(): boolean {
    const { log, mark } = this.#components
    const { state, knownEnd } = log
    return (
      mark.shift !== undefined || Math.min(state.trimmed, state.passed) < state.lastDelta || state.number < knownEnd
    )
  }

  #beginSync(): void {
    const { log, lacks } = this.#components
    const { number, shift } = log.state
    lacks.prune()
    const { unsettled } = lacks
    const before = (lack: { readonly from: number } | undefined): number => (lack?.from ?? number + 1) - 1
    const { reportedLacks } = SHARED_LOG_LIMITS
    const listed = unsettled.slice(0, reportedLacks)
    this.#sync = { synced: before(unsettled[reportedLacks]), lacks: listed, freeShift: listed.length > 0 ? 0 : shift }
    this.#isDirty = false
    lacks.hasChanged = false
    // Lacks are not stored. A restarted node finds the unsettled ones in the log again, and the others by a comparison.
    const progress = { number: before(unsettled[0]), hasMissed: this.#gaps > 0 || lacks.size > 0 }
    log.perform({ type: 'sync', progress })
  }

  #report(): void {
    const { log, mark, pledger } = this.#components
    const marked = mark.shift === undefined ? {} : { mark: { shift: mark.shift, isBlind: pledger.isBlind } }
    log.sendToWriter({ type: 'report', log: log.id, ...this.#held, ...marked })
    this.#reportAtMs = this.#after(this.#reports)
    this.#reports += 1
    log.node.isDue(this.#reportAtMs)
  }

  #after(tries: number): number {
    const { nowMs, config } = this.#components.log.node
    return nowMs + backoffMs(tries, { firstMs: config.syncMs, maxMs: config.pauseMaxMs })
  }
}
