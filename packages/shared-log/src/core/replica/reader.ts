import type { LogContext } from '../context.js'
import type { Delta, Entry, LogState } from '../entries.js'
import type { Lacks } from './lacks.js'

/** Entries on their way into the sleepers. A replay repeats entries that were applied before, for the replicas that lack them. */
interface Batch {
  readonly isReplay: boolean
  /** Missing while they are read. */
  readonly entries?: readonly Entry[]
}

/** Applies the entries of one log in their order. Only one batch is in memory at a time. */
export class Reader {
  readonly #log: LogContext
  readonly #lacks: Lacks
  readonly #onApplied: (entry: Entry, before: LogState) => void
  #batch: Batch | undefined
  #readAtMs = 0
  /** Replays and new entries take turns, so that neither starves. */
  #wasReplay = false

  constructor(log: LogContext, lacks: Lacks, onApplied: (entry: Entry, before: LogState) => void) {
    this.#log = log
    this.#lacks = lacks
    this.#onApplied = onApplied
  }

  get isBusy(): boolean {
    return this.#batch !== undefined
  }

  advance(): void {
    const { node, state, knownEnd, isLost } = this.#log
    if (this.#batch !== undefined || isLost) return
    const { replayAfter } = this.#lacks
    const hasNews = state.number < knownEnd && node.isDue(this.#readAtMs)
    if (!hasNews && replayAfter === undefined) return
    const isReplay = replayAfter !== undefined && !(hasNews && this.#wasReplay)
    this.#wasReplay = isReplay
    this.#batch = { isReplay }
    if (isReplay) this.#lacks.replayAfter = undefined
    const after = isReplay ? replayAfter : state.number
    this.#log.perform({ type: 'readEntries', after, maxBytes: node.config.entryBytes })
  }

  onGrew(number: number): void {
    this.#log.reached(number)
    this.#readAtMs = 0
  }

  /** Takes an entry that this node has committed as the writer, and so need not read. */
  offer(entry: Entry): void {
    this.#log.reached(entry.number)
    if (this.#batch === undefined && entry.number === this.#log.state.number + 1) this.#append([entry], false)
  }

  onRead(entries: readonly Entry[]): void {
    const { node, state } = this.#log
    const isReplay = this.#batch?.isReplay === true
    // The local replica lags. It may even have gone back, because rqlited restarts from its snapshot.
    if (entries.length === 0 && !isReplay) this.#readAtMs = node.nowMs + node.config.retryMs
    this.#append(isReplay ? entries.filter(({ number }) => number <= state.number) : entries, isReplay)
  }

  onAppended(): void {
    const { entries = [], isReplay } = this.#batch ?? {}
    this.#batch = undefined
    if (isReplay) return this.#continueReplay(entries.at(-1)?.number)
    for (const entry of entries) {
      const before = this.#log.state
      const { number, shift, settled, passed, trimmed, lastDelta } = entry
      this.#log.state = { number, shift, settled, passed, trimmed, lastDelta }
      this.#log.reached(number)
      for (const delta of entry.deltas) this.#lacks.check(delta, number)
      this.#onApplied(entry, before)
    }
  }

  #append(entries: readonly Entry[], isReplay: boolean): void {
    if (this.#log.isLost) {
      this.#batch = undefined
      return
    }
    this.#batch = { isReplay, entries }
    const all: readonly Delta[] = entries.flatMap((entry) => entry.deltas)
    const deltas = isReplay ? all.filter((delta) => this.#lacks.has(delta)) : all
    if (deltas.length === 0) this.onAppended()
    else this.#log.perform({ type: 'appendDeltas', deltas })
  }

  #continueReplay(number: number | undefined): void {
    if (number === undefined || number >= this.#log.state.number) this.#lacks.prune()
    else this.#lacks.replayAfter = Math.min(this.#lacks.replayAfter ?? number, number)
  }
}
