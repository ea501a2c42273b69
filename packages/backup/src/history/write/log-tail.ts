import type { HistoryRecord } from '@dbcluster/protocol'
import type { Subject } from '../../schedule/backup-plan.js'
import { OneAtATime } from '../../store/one-at-a-time.js'
import type { SegmentRange, Timeline } from '../segment-name.js'
import type { ReplicaRead } from './components.js'
import { timelineOf, type WriterContext } from './context.js'
import type { Slots } from './slots.js'
import { findStoredEnd, type StoredEnd } from './stored-end.js'

/** A segment has about so many bytes of commands at most. One larger entry is a segment of its own. */
const SEGMENT_MAX_BYTES = 4 * 1024 * 1024
/** So many indexes without a write get an empty segment, so that the replicas need not keep their entries. */
const SILENCE_MAX_INDEXES = 5_000
/** A read after this index has no entries, and only says how the replica stands. */
const NO_ENTRIES = Number.MAX_SAFE_INTEGER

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

/** What a tail works with, and to whom it reports. */
export interface TailComponents extends WriterContext {
  /** Bounds the memory and the calls to the store of all tails. */
  readonly slots: Slots
  /** Whether the name of a database still belongs to this cluster. */
  isCurrent(subject: Subject): boolean
  onStored?(range: SegmentRange): void
  /** The history has changed in a way that `onStored` did not report, such as a gap or a recovery. An image may be due. */
  onUncounted?(): void
}

interface Cursor extends StoredEnd {
  readonly timeline: Timeline
  /** The log has no write after `index` up to here. */
  readonly scanned: number
}

/** The end of one replica's log that the store does not have yet. It stores that end as segments, each of which begins where the last one ended. */
export class LogTail {
  readonly #subject: Subject
  readonly #components: TailComponents
  readonly #steps = new OneAtATime()
  #cursor: Cursor | undefined
  /** Whether the store may have changed behind the cursor: by a purge, or by a call whose answer was lost. */
  #isStale = false
  #recovery: number | undefined
  /** The time of the oldest write that the store lacks, or since when the store cannot say what it lacks. */
  pendingSinceMs: number | undefined
  /** Since when the log cannot be read. */
  unreadableSinceMs: number | undefined

  constructor(subject: Subject, components: TailComponents) {
    this.#subject = subject
    this.#components = components
  }

  /** The store has the history up to here, or has a gap that ends here. */
  get storedIndex(): number {
    return this.#cursor?.index ?? 0
  }

  /** Makes the next segment begin where the store says. */
  distrust(): void {
    this.#isStale = true
  }

  /**
   * Stores the new entries of a replica that leads, sleeps or has ended. It gives up its slot after each segment.
   * @returns undefined if the log cannot be read now
   * @throws DbClusterError `BACKUP_STORE_FAILED`, and why the log cannot be read
   */
  async ship(options: ShipOptions): Promise<Standing | undefined> {
    const { signal, untilIndex = Number.POSITIVE_INFINITY } = options
    const step = () => this.#components.slots.run(() => this.#step(options), signal)
    for (;;) {
      const { standing, isDone } = await this.#steps.run(step, signal).catch((error: unknown) => {
        this.#isStale = true
        throw error
      })
      if (isDone || this.storedIndex >= untilIndex) return standing
    }
  }

  async #step(options: ShipOptions): Promise<{ readonly standing?: Standing; readonly isDone: boolean }> {
    const { signal } = options
    const beforeMs = this.#components.nowMs()
    const read = await this.#read(signal)
    if (read === undefined) return { isDone: true }
    const { entries, firstIndex: _, ...standing } = read
    if (read.recovery !== this.#recovery) this.#beginTimeline(read.recovery)
    const coversAll = options.coversAll === true || read.isAsleep
    if (!coversAll && !read.isLeader) {
      this.#cursor = undefined
      this.pendingSinceMs = undefined
      return { standing, isDone: true }
    }
    const cursor = this.#cursor
    this.pendingSinceMs = entries[0]?.appendedAtMs ?? (cursor ? undefined : (this.pendingSinceMs ?? beforeMs))
    if (cursor === undefined || this.#isStale) {
      await this.#locate(read.recovery, signal)
      return { standing, isDone: false }
    }
    await this.#store(await this.#passCut(cursor, read, signal), { read, beforeMs, coversAll }, signal)
    this.pendingSinceMs = read.isComplete ? undefined : entries.at(-1)?.appendedAtMs
    return { standing, isDone: read.isComplete }
  }

  async #read(signal: AbortSignal): Promise<ReplicaRead | undefined> {
    const { source, nowMs } = this.#components
    const { database, clusterId, rest, position } = this.#subject
    const range = { afterIndex: this.#cursor?.scanned ?? NO_ENTRIES, maxBytes: SEGMENT_MAX_BYTES }
    const readEnded = async (): Promise<ReplicaRead | undefined> => {
      const read = position && (await source.removedReplicas.readLog(clusterId, range))
      return read && { ...read, clusterId, recovery: position?.recovery ?? 0, isLeader: false, isAsleep: false }
    }
    this.unreadableSinceMs ??= nowMs()
    const read = await (rest === 'ended' ? readEnded() : source.logs.read(database, { ...range, signal }))
    if (read?.clusterId !== clusterId) return undefined
    this.unreadableSinceMs = undefined
    return read
  }

  /** After a recovery the indexes are used again, so what is known of them is void. */
  #beginTimeline(recovery: number): void {
    if (this.#recovery !== undefined) {
      this.#hold(0)
      this.#components.onUncounted?.()
    }
    this.#recovery = recovery
    this.#cursor = undefined
  }

  async #locate(recovery: number, signal: AbortSignal): Promise<void> {
    const timeline = timelineOf(this.#components.catalog(), this.#subject, recovery)
    this.#isStale = false
    const end = await findStoredEnd(this.#components, timeline, signal)
    const known = this.#cursor
    if (known !== undefined && known.index >= end.index) return
    // Another node has stored a segment, or the response to one of ours was lost.
    if (known !== undefined) this.#components.onUncounted?.()
    this.#moveTo({ ...end, timeline, scanned: Math.max(end.index, known?.scanned ?? 0) })
  }

  /** If the log has lost entries that the store lacks, the next segment begins behind them. The hole between the names is the gap. */
  async #passCut(cursor: Cursor, { firstIndex }: ReplicaRead, signal: AbortSignal): Promise<Cursor> {
    const cutIndex = firstIndex - 1
    if (cutIndex <= cursor.scanned) return cursor
    const { counts, logger, onUncounted, nowMs } = this.#components
    if (cursor.scanned > cursor.index) await this.#put(cursor, { last: cursor.scanned, records: [] }, signal)
    // An image behind the cut means that a node has met this gap before.
    if (cursor.index > 0 && cursor.imageIndex < cutIndex) {
      counts.gaps += 1
      counts.lastGapAtMs = nowMs()
      const lost = { database: this.#subject.database, from: cursor.scanned + 1, to: cutIndex }
      logger.warn('The history has a gap: the log was cut before its entries were stored. A new image follows', lost)
    }
    const passed = this.#moveTo({ ...cursor, index: cutIndex, scanned: cutIndex })
    onUncounted?.()
    return passed
  }

  async #store(
    cursor: Cursor,
    {
      read,
      beforeMs,
      coversAll,
    }: { readonly read: ReplicaRead; readonly beforeMs: number; readonly coversAll: boolean },
    signal: AbortSignal,
  ): Promise<void> {
    const { source } = this.#components
    const { database } = this.#subject
    const last = Math.max(read.throughIndex, cursor.scanned)
    if (last <= cursor.index) return
    const records = read.entries.length === 0 ? [] : await source.annotate(database, read.entries)
    if (records.length === 0 && !coversAll && last - cursor.index < SILENCE_MAX_INDEXES) {
      this.#cursor = { ...cursor, scanned: last }
      return
    }
    const hasAll =
      read.isComplete && (read.isLeader || (read.isAsleep && (await source.confirmAsleep(database)) === last))
    // A write that was acknowledged before an entry was appended has a lower index than that entry.
    const throughMs = hasAll ? beforeMs : read.entries.at(-1)?.appendedAtMs
    await this.#put(cursor, { last, records, throughMs }, signal)
  }

  async #put(
    cursor: Cursor,
    content: {
      readonly last: number
      readonly records: readonly HistoryRecord[]
      readonly throughMs?: number | undefined
    },
    signal: AbortSignal,
  ): Promise<void> {
    const { segments, counts, onStored } = this.#components
    const { last, records, throughMs = cursor.throughMs } = content
    // An empty segment without a time says nothing, and would date the beginning of the history to 1970.
    if (throughMs === 0) return
    const range = { first: cursor.index + 1, last, throughMs, ...sizeOf(records) }
    const storedBytes = await segments.put({ timeline: cursor.timeline, ...range }, records, signal)
    counts.segments += 1
    counts.storedBytes += storedBytes
    this.#moveTo({ ...cursor, index: last, scanned: last, throughMs })
    onStored?.(range)
  }

  #moveTo(cursor: Cursor): Cursor {
    this.#cursor = cursor
    this.#hold(cursor.index)
    return cursor
  }

  #hold(afterIndex: number): void {
    const { source, isCurrent } = this.#components
    // Logs are held by name, and the name of an ended database may belong to the next one.
    if (isCurrent(this.#subject)) source.logs.hold(this.#subject.database, afterIndex)
  }
}

/** What the name of a segment says about its entries. */
export const sizeOf = (records: readonly HistoryRecord[]): Pick<SegmentRange, 'writes' | 'bytes'> => ({
  writes: records.length,
  bytes: records.reduce((sum, { command }) => sum + command.length, 0),
})
