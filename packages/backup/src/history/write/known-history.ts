import type { HistoryReport, StoredImage } from '@dbcluster/protocol'
import { SET_BACK_STEP, setBacksOf } from '@dbcluster/protocol'
import type { Verdict } from '../../catalog/set-backs.js'
import type { Subject } from '../../schedule/backup-plan.js'
import type { SegmentRange, Timeline } from '../segment-name.js'
import { timelineOf, type WriterContext } from './context.js'
import { checkContinuity, type Testimony } from './continuity.js'
import { addGrowth, growthOf, NO_GROWTH, type SurveyedImage } from './image-plan.js'
import { lacksEntries, type ReplicaLog } from './replica-log.js'
import { findStoredEnd, type StoredEnd } from './stored-end.js'

/** Where the next segment begins. */
export interface Cursor extends StoredEnd {
  /** The log has no write after `index` up to here. */
  readonly scanned: number
}

/** What a known history works with. */
export interface KnownComponents extends WriterContext {
  /** Whether the name of a database still belongs to this cluster. */
  isCurrent(subject: Subject): boolean
  /** This node has added to the store, so the other nodes of the database need a report. */
  onAdded(known: KnownHistory): void
}

/**
 * What a node knows of the stored history of one replica: from its own segments, from the reports of other nodes, and from listings. It
 * holds the rest in the replica's log. It outlasts a sleep, so a wake lists nothing.
 */
export class KnownHistory {
  readonly subject: Subject
  /** Whether the store may have changed behind the cursor: by a purge, or by another node that sends no reports. */
  isStale = false
  /** The store's end, if the last listing has found a log that cannot be compared with it. */
  incomparableIndex: number | undefined
  readonly #components: KnownComponents
  #recovery: number | undefined
  #cursor: Cursor | undefined
  #image: StoredImage | undefined
  /** Since the last survey began. */
  #growth = NO_GROWTH
  /** Counts the events that void the image, so that a survey that was running then does not count. */
  #doubts = 0
  /** Whether the cursor comes from a store that ends before the log begins, so that nothing was compared. */
  #isUnproven = false

  constructor(subject: Subject, components: KnownComponents) {
    this.subject = subject
    this.#components = components
  }

  /** Undefined until a listing or a report has given it. */
  get cursor(): Cursor | undefined {
    return this.#cursor
  }

  /** The newest image, with the growth up to the cursor. Undefined: the store has to be surveyed. */
  get image(): StoredImage | undefined {
    return this.#image
  }

  get timeline(): Timeline {
    return timelineOf(this.#components.catalog(), this.subject, this.#recovery ?? 0)
  }

  /** Whether this node knows that the store has this database's own past up to an index. */
  vouchesFor(index: number): boolean {
    return !this.#isUnproven && (this.#cursor?.index ?? -1) >= index
  }

  /** The log was read. After a recovery or a set-back the indexes are used again, so what is known of them is void. */
  onRead(recovery: number): void {
    if (recovery !== (this.#recovery ?? recovery)) {
      this.#cursor = undefined
      this.#hold(0)
      this.doubtImage()
    }
    this.#recovery = recovery
    // A replica that was rebuilt has lost its hold.
    if (this.#cursor !== undefined) this.#hold(this.#cursor.index)
  }

  /**
   * Lists the store, and checks that the log continues it.
   * @returns false if the replica cannot tell that now. The cursor stays then
   * @throws DbClusterError `BACKUP_STORE_FAILED`
   */
  async locate(log: ReplicaLog, signal: AbortSignal, testimony?: Testimony): Promise<boolean> {
    let verdict: Verdict | undefined
    try {
      verdict = await this.#compare(log, signal, testimony)
      // The testimony was about the earlier lineage.
      while (verdict === 'began') verdict = await this.#compare(log, signal)
      return verdict === 'continues'
    } finally {
      if (verdict !== 'continues') this.isStale = true
    }
  }

  async #compare(log: ReplicaLog, signal: AbortSignal, testimony?: Testimony): Promise<Verdict> {
    this.incomparableIndex = undefined
    const standing = await log.read({}, signal)
    if (standing === undefined) return 'unsure'
    this.onRead(standing.recovery)
    this.isStale = false
    const known = this.#cursor
    const search = { timeline: this.timeline, applied: standing.throughIndex, isFirst: known === undefined }
    const found = await findStoredEnd(this.#components, search, signal)
    const continuation = { log, found, knownIndex: known?.index, testimony }
    const verdict = await checkContinuity(this.#components, continuation, signal)
    if (verdict === 'incomparable') {
      this.incomparableIndex = Math.max(found.end.index, standing.firstIndex - 1)
      return 'unsure'
    }
    if (known === undefined) this.#isUnproven = lacksEntries(standing, found.end.index)
    if (verdict !== 'continues' || (known !== undefined && known.index >= found.end.index)) return verdict
    // Another node has stored a segment, or the response to one of ours was lost.
    if (known !== undefined) this.doubtImage()
    this.#moveTo(found.end)
    return verdict
  }

  /** The log has no write up to an index. */
  onScanned(cursor: Cursor, scanned: number): void {
    this.#cursor = { ...cursor, scanned }
  }

  /** This node has stored the segment that follows the cursor. */
  onStored({ imageIndex }: Cursor, range: SegmentRange): void {
    const growth = growthOf(range)
    this.#isUnproven = false
    this.#growth = addGrowth(this.#growth, growth)
    this.#image &&= { ...this.#image, growth: addGrowth(this.#image.growth, growth) }
    this.#moveTo({ index: range.last, throughMs: range.throughMs, imageIndex })
    this.#components.onAdded(this)
  }

  /** The log has lost its entries up to an index. */
  onCut(cursor: Cursor, index: number): Cursor {
    this.doubtImage()
    return this.#moveTo({ ...cursor, index })
  }

  /** Has the store surveyed again. */
  doubtImage(): void {
    this.#image = undefined
    this.#doubts += 1
  }

  /** Runs a survey of the store while segments go on, and remembers its result. */
  async survey(run: () => Promise<StoredImage | undefined>): Promise<StoredImage | undefined> {
    this.doubtImage()
    const doubts = this.#doubts
    this.#growth = NO_GROWTH
    const found = await run()
    if (found === undefined || doubts !== this.#doubts) return found
    // A segment may count twice. That only brings the next survey forward.
    this.#image = { ...found, growth: addGrowth(found.growth, this.#growth) }
    this.#components.onAdded(this)
    return found
  }

  /** For the other nodes of the database. */
  report(): HistoryReport | undefined {
    if (this.#cursor === undefined || this.#recovery === undefined) return undefined
    const { scanned: _, ...end } = this.#cursor
    const { clusterId } = this.subject
    return { clusterId, recovery: this.#recovery, ...end, ...(this.#image && { image: toReported(this.#image) }) }
  }

  /** Takes the report of another node. A late or repeated report changes nothing. */
  learn({ recovery, index, throughMs, imageIndex, image }: HistoryReport): void {
    if (this.#recovery === undefined || recovery < this.#recovery || (recovery - this.#recovery) % SET_BACK_STEP > 0)
      return
    if (recovery > this.#recovery) {
      // The sender has found a set-back.
      const { setBackMarks } = this.#components.catalog()
      setBackMarks.add({ ...this.timeline, count: setBacksOf(recovery), isNewCluster: false })
      this.onRead(recovery)
    }
    const ahead = index - (this.#cursor?.index ?? -1)
    const hasNewImage = image !== undefined && image.takenAtMs >= (this.#image?.takenAtMs ?? 0)
    if (ahead < 0 || (ahead === 0 && !hasNewImage)) return
    this.doubtImage()
    this.#image = image
    this.#isUnproven = false
    this.#moveTo({ index, throughMs, imageIndex })
  }

  #moveTo(end: StoredEnd): Cursor {
    this.#cursor = { ...end, scanned: Math.max(end.index, this.#cursor?.scanned ?? 0) }
    this.#hold(end.index)
    return this.#cursor
  }

  #hold(afterIndex: number): void {
    const { source, isCurrent } = this.#components
    // Logs are held by name, and the name of an ended database may belong to the next one.
    if (isCurrent(this.subject)) source.logs.hold(this.subject.database, afterIndex)
  }
}

const toReported = ({ isFrequent: _, ...image }: SurveyedImage): StoredImage => image
