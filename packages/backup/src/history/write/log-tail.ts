import type { HistoryRecord, HistoryReport, LogEntry } from '@dbcluster/protocol'
import { type HistoryFill, setBacksOf } from '@dbcluster/protocol'
import { lastPurgeOf, purgedIndexOf } from '../../catalog/purge-mark.js'
import type { Subject } from '../../schedule/backup-plan.js'
import { OneAtATime } from '../../store/one-at-a-time.js'
import { sizeOf } from '../segment.js'
import { SEGMENT_MAX_BYTES } from '../segment-name.js'
import type { ReplicaRead } from './components.js'
import type { Testimony } from './continuity.js'
import { dateRecords } from './date-records.js'
import { FillRequests, type Missing } from './fill-requests.js'
import { type Cursor, type KnownComponents, KnownHistory } from './known-history.js'
import { lacksEntries, partUpTo, ReplicaLog } from './replica-log.js'
import type { PutSegment, Shipper } from './shipper.js'

/** So many indexes without a write get an empty segment, so that the replicas need not keep their entries. */
export const SILENCE_MAX_INDEXES = 5_000
/** A write that has waited for so many intervals shows a failure. A report on it may have been lost. */
export const OVERDUE_INTERVALS = 7.5
/** So much of a log shows whether its writes went through this node. */
const OUTCOME_SAMPLE_BYTES = 64 * 1024

/** How a replica stood when its log was last read. */
export type Standing = Omit<ReplicaRead, 'entries' | 'firstIndex'>

/** How much is shipped. */
export interface ShipOptions {
  /** Also the indexes without writes at the end of the log, and also if the replica follows. @default false */
  readonly coversAll?: boolean
  /** Ends when the store has this index. @default when it has all that was applied */
  readonly untilIndex?: number
  readonly signal: AbortSignal
}

/** What a tail works with. */
export interface TailComponents extends KnownComponents {
  readonly shipper: Shipper
}

/** One read of a log, and where its segments go. */
interface Step {
  readonly read: ReplicaRead
  /** The time before the read. */
  readonly beforeMs: number
  /** How far that time may be ahead. */
  readonly doubtMs: number
  readonly coversAll: boolean
  readonly put: PutSegment
}

/** The end of one replica's log that the store does not have yet. It stores that end as segments, each of which begins where the last one ended. */
export class LogTail {
  readonly known: KnownHistory
  readonly #subject: Subject
  readonly #components: TailComponents
  readonly #log: ReplicaLog
  readonly #fills: FillRequests
  /** The cursor moves only in these. */
  readonly #steps = new OneAtATime()
  #follows = false
  /** Whether this call of `ship` has neither listed the store nor added to it. */
  #isUnconfirmed = false
  /** The time of the oldest write that the store lacks, or since when the store cannot say what it lacks. */
  pendingSinceMs: number | undefined
  /** Whether the last call of `ship` has ended because another node may still store entries that this log lacks. */
  awaitsFill = false

  constructor(subject: Subject, components: TailComponents) {
    this.#subject = subject
    this.#components = components
    this.#log = new ReplicaLog(subject, components)
    this.#fills = new FillRequests(subject, components)
    this.known = new KnownHistory(subject, components)
  }

  /** Since when the log cannot be read. */
  get unreadableSinceMs(): number | undefined {
    return this.#log.unreadableSinceMs
  }

  /** The store has the history up to here, or has a gap that ends here. */
  get storedIndex(): number {
    return this.known.cursor?.index ?? 0
  }

  /**
   * Stores the new entries of a replica that leads, sleeps or has ended. It gives up its slot after each segment.
   * @returns undefined if the log cannot be read now, if the store is ahead of it, or if another node may still store entries that it lacks
   * @throws DbClusterError `BACKUP_STORE_FAILED`, and why the log cannot be read
   */
  async ship(options: ShipOptions): Promise<Standing | undefined> {
    const { signal, untilIndex = Number.POSITIVE_INFINITY } = options
    this.#isUnconfirmed = true
    let passesCut: boolean | undefined
    for (;;) {
      const step = (put: PutSegment) => this.#step({ ...options, passesCut }, put)
      const { standing, isDone, missing } = await this.#inTurn(step, signal).catch((error: unknown) => {
        this.#fills.onStoreFailed()
        throw error
      })
      this.awaitsFill = missing !== undefined && passesCut === false
      if (isDone || (standing !== undefined && this.storedIndex >= untilIndex)) return standing
      if (missing === undefined) continue
      if (this.awaitsFill) return undefined
      // This waits outside of a turn, because the other node may ask this one at the same time.
      passesCut = await this.#fills.send(missing, signal)
      this.known.isStale = true
      if (!passesCut || missing.afterIndex < missing.untilIndex) continue
      if (!(await this.locate(signal, this.#fills.testimony))) return undefined
      passesCut = undefined
    }
  }

  /**
   * Stores entries that the log of another node lacks, if this log has all of them. It leaves later writes to that node, which knows their outcomes.
   * @returns whether this log is compared with the store; undefined if a later call may store more
   * @throws as {@link ship} does
   */
  async fill({ recovery, afterIndex, untilIndex }: HistoryFill, signal: AbortSignal): Promise<boolean | undefined> {
    // A follower does not list the store by itself, so it may not know of the caller's set-back.
    if (setBacksOf(recovery) > setBacksOf(this.known.timeline.recovery)) await this.locate(signal)
    const standing = await this.#log.read({}, signal)
    const first = await this.#log.read({ afterIndex }, signal)
    if (standing?.recovery !== recovery || standing.throughIndex < untilIndex || first === undefined) return undefined
    if (lacksEntries(first, afterIndex)) return this.known.vouchesFor(afterIndex)
    // After a set-back, the caller learns of the new lineage from its next listing.
    // A request for a comparison causes no further one, so two nodes never ask each other in a circle.
    if (!(await (afterIndex === untilIndex ? this.locate(signal) : this.compare(signal))))
      return this.known.incomparableIndex === undefined ? undefined : false
    if (this.known.timeline.recovery !== recovery) return false
    for (let before = -1; before < this.storedIndex && this.storedIndex < untilIndex; ) {
      before = this.storedIndex
      await this.#inTurn((put) => this.#fillNext({ untilIndex, put }, signal), signal)
    }
    return this.unreadableSinceMs === undefined || undefined
  }

  /** Lists the store, and stores no entries. See {@link KnownHistory.locate}. */
  locate(signal: AbortSignal, testimony?: Testimony): Promise<boolean> {
    return this.#inTurn(() => this.known.locate(this.#log, signal, testimony), signal)
  }

  /** The same, but a log that cannot be compared also counts if another replica has compared its own. */
  async compare(signal: AbortSignal): Promise<boolean> {
    const [continues, index] = [await this.locate(signal), this.known.incomparableIndex]
    if (index === undefined) return continues
    await this.#fills.send({ recovery: this.known.timeline.recovery, afterIndex: index, untilIndex: index }, signal)
    return this.#fills.testimony === 'compared' && this.locate(signal, 'compared')
  }

  /** Takes the report of another node, after the segment that is being stored. */
  learn(report: HistoryReport, signal: AbortSignal): Promise<void> {
    return this.#steps.run(async () => this.known.learn(report), signal)
  }

  /** Whether the first writes that the store lacks went through this node. @throws as {@link ship} does */
  async knowsOutcome(signal: AbortSignal): Promise<boolean> {
    const read = () =>
      this.#log.read({ afterIndex: this.known.cursor?.scanned, maxBytes: OUTCOME_SAMPLE_BYTES }, signal)
    if (this.known.cursor === undefined) await this.locate(signal)
    const records = await this.#components.source.annotate(this.#subject.database, (await read())?.entries ?? [])
    return records.some(({ outcome }) => outcome !== undefined)
  }

  /** After a failed upload, the same entries are sent again without a listing: a store that throttles needs fewer requests. */
  #inTurn<T>(task: (put: PutSegment) => Promise<T>, signal: AbortSignal): Promise<T> {
    return this.#steps.run(() => this.#components.shipper.run(task, signal), signal)
  }

  async #step(
    options: ShipOptions & { readonly passesCut: boolean | undefined },
    put: PutSegment,
  ): Promise<{ readonly standing?: Standing; readonly isDone: boolean; readonly missing?: Missing }> {
    const { known } = this
    const { signal } = options
    const { clock } = this.#components
    await clock.settled()
    const [beforeMs, doubtMs] = [clock.nowMs(), clock.doubtMs()]
    const dateOf = (entry?: LogEntry): number | undefined =>
      entry && (clock.timesOf(entry.appendedAtMs, false).at(-1) ?? beforeMs)
    const skipsEntries = this.#follows && options.coversAll !== true
    const afterIndex = skipsEntries ? undefined : known.cursor?.scanned
    const read = await this.#log.read({ afterIndex, maxBytes: SEGMENT_MAX_BYTES }, signal)
    if (read === undefined) return { isDone: true }
    const { entries, firstIndex: _, ...standing } = read
    known.onRead(read.recovery)
    this.#follows = !read.isAsleep && !read.isLeader
    const coversAll = options.coversAll === true || read.isAsleep
    if (!coversAll && !read.isLeader) {
      this.pendingSinceMs = undefined
      return { standing, isDone: true }
    }
    if (skipsEntries) return { standing, isDone: false }
    const { cursor } = known
    this.pendingSinceMs = dateOf(entries[0]) ?? (cursor ? undefined : (this.pendingSinceMs ?? beforeMs))
    const needsListing =
      cursor === undefined || known.isStale || (this.#isUnconfirmed && this.#mayBeBehind(cursor, read))
    this.#isUnconfirmed = false
    if (needsListing) {
      const [continues, index] = [await known.locate(this.#log, signal), known.incomparableIndex]
      if (index === undefined) return { isDone: !continues }
      return { isDone: false, missing: { recovery: known.timeline.recovery, afterIndex: index, untilIndex: index } }
    }
    const missing = { recovery: read.recovery, afterIndex: cursor.index, untilIndex: read.firstIndex - 1 }
    if (options.passesCut !== true && lacksEntries(read, cursor.scanned)) return { standing, isDone: false, missing }
    const step = { read, beforeMs, doubtMs, coversAll, put }
    await this.#store(await this.#passCut(cursor, step), step)
    this.pendingSinceMs = read.isComplete ? undefined : dateOf(entries.at(-1))
    return { standing, isDone: read.isComplete }
  }

  async #fillNext(
    { untilIndex, put }: { readonly untilIndex: number; readonly put: PutSegment },
    signal: AbortSignal,
  ): Promise<void> {
    const { cursor, timeline } = this.known
    const read = await this.#log.read({ afterIndex: cursor?.scanned, maxBytes: SEGMENT_MAX_BYTES }, signal)
    if (cursor === undefined || read?.recovery !== timeline.recovery || lacksEntries(read, cursor.scanned)) return
    const doubtMs = this.#components.clock.doubtMs()
    const step = { read: partUpTo(read, untilIndex), beforeMs: 0, doubtMs, coversAll: true, put }
    await this.#store(await this.#passCut(cursor, step), step)
    // A purge does not wait for this node. It writes its mark before it deletes, so either it or this check sees the other's work.
    const mark = lastPurgeOf((await this.#components.catalog().listing(timeline.database, signal)).purges)
    if (mark === undefined || purgedIndexOf(timeline, [mark]) <= cursor.index) return
    await this.#components.enforce(mark, signal)
    await this.known.locate(this.#log, signal)
  }

  /** Whether another node may have stored or purged these entries without this node's knowledge. */
  #mayBeBehind({ scanned }: Cursor, { firstIndex, entries: [first] }: ReplicaRead): boolean {
    const { intervalMs, nowMs } = this.#components
    return (
      firstIndex > scanned + 1 ||
      (first !== undefined && Math.abs(nowMs() - first.appendedAtMs) > OVERDUE_INTERVALS * intervalMs)
    )
  }

  /** If the log has lost entries that the store lacks, the next segment begins behind them. The hole between the names is the gap. */
  async #passCut(cursor: Cursor, { read, put }: Step): Promise<Cursor> {
    const cutIndex = read.firstIndex - 1
    if (cutIndex <= cursor.scanned) return cursor
    const { counts, logger, nowMs } = this.#components
    if (cursor.scanned > cursor.index) await this.#put(cursor, { last: cursor.scanned, records: [] }, put)
    // An image behind the cut means that a node has met this gap before.
    if (cursor.index > 0 && cursor.imageIndex < cutIndex) {
      counts.gaps += 1
      counts.lastGapAtMs = nowMs()
      const lost = { database: this.#subject.database, from: cursor.scanned + 1, to: cutIndex }
      logger.warn('The history has a gap: the log was cut before its entries were stored. A new image follows', lost)
    }
    return this.known.onCut(cursor, cutIndex)
  }

  async #store(cursor: Cursor, { read, beforeMs, doubtMs, coversAll, put }: Step): Promise<void> {
    const { source, clock } = this.#components
    const { database } = this.#subject
    const last = Math.max(read.throughIndex, cursor.scanned)
    if (last <= cursor.index) return
    const annotated = read.entries.length === 0 ? [] : await source.annotate(database, read.entries)
    const records = dateRecords(annotated, cursor.throughMs, clock)
    if (records.length === 0 && !coversAll && last - cursor.index < SILENCE_MAX_INDEXES)
      return this.known.onScanned(cursor, last)
    const hasAll =
      read.isComplete && (read.isLeader || (read.isAsleep && (await source.confirmAsleep(database)) === last))
    // A write that was acknowledged before an entry was appended has a lower index than that entry.
    const sureMs = records.findLast((one) => one.notBeforeMs === undefined)?.appendedAtMs
    // The first segment needs a time, even if a wrong clock has dated all its writes. The earliest one keeps its promise.
    const { appendedAtMs, notBeforeMs } = records.at(-1) ?? {}
    const firstMs = cursor.throughMs === 0 ? (doubtMs === 0 && notBeforeMs) || appendedAtMs : undefined
    const latestMs = hasAll ? beforeMs : (sureMs ?? firstMs)
    // The time of a segment is a promise, so it must hold by each clock that may be right.
    const throughMs = latestMs && doubtMs > 0 ? Math.max(latestMs - doubtMs, cursor.throughMs) : latestMs
    await this.#put(cursor, { last, records, throughMs }, put)
  }

  async #put(
    cursor: Cursor,
    content: {
      readonly last: number
      readonly records: readonly HistoryRecord[]
      readonly throughMs?: number | undefined
    },
    put: PutSegment,
  ): Promise<void> {
    const { last, records, throughMs = cursor.throughMs } = content
    // An empty segment without a time says nothing, and would date the beginning of the history to 1970.
    if (throughMs === 0) return
    const { appendedAtMs = 0, notBeforeMs } = records.at(-1) ?? {}
    const isGuessed = notBeforeMs !== undefined || this.#components.clock.doubtMs() > 0
    const lastWrite = isGuessed && appendedAtMs > throughMs ? { last, throughMs: appendedAtMs } : undefined
    const range = { first: cursor.index + 1, last, throughMs, ...sizeOf(records), ...(lastWrite && { lastWrite }) }
    await put({ name: { timeline: this.known.timeline, ...range }, records })
    this.known.onStored(cursor, range)
  }
}
