import {
  type CopyPosition,
  createChecker,
  DbClusterError,
  decodeMessage,
  HistoryFillSchema,
  type HistoryPosition,
  setBacksOf,
  toDbClusterError,
} from '@dbcluster/protocol'
import type { LastWrite } from '../../catalog/backup-record.js'
import type { LifeState } from '../../catalog/retention.js'
import type { LastBackup, Subject } from '../../schedule/backup-plan.js'
import type { Merger } from '../packs/merger.js'
import type { HistoryCounts } from './context.js'
import { imageDueMs, isImageDue } from './image-plan.js'
import { Images, type ImagesComponents } from './images.js'
import type { ShipOptions, Standing } from './log-tail.js'
import { ReplicaLog } from './replica-log.js'
import { Replicas } from './replicas.js'
import { Reporter } from './reporter.js'
import { Shipper } from './shipper.js'
import type { Track, TrackComponents } from './track.js'

/** With a longer interval, a node still looks this often for databases that have woken or fallen asleep. */
const TICK_MAX_MS = 2_000
/** A database whose log cannot be read for so long is copied as it is without a history. */
const UNREADABLE_MAX_MS = 60_000

/** The time between two ticks of a writer. */
export const tickMsOf = (intervalMs: number): number => Math.min(intervalMs, TICK_MAX_MS)

/** What the writer works with. */
export interface WriterComponents extends Omit<ImagesComponents, 'counts'> {
  readonly merger: Merger
  /** Stores the first images that wait for the store. */
  retryFirstImages(): Promise<void>
  stateOf(database: string, generation: number): LifeState
  /** Whether the node is a member of a network. */
  isMember(): boolean
}

/** How the history that one node writes is doing. */
export interface HistoryStatus extends Readonly<HistoryCounts> {
  /** Age of the oldest write that this node has to store and has not stored; 0 when the store has all. */
  readonly lagMs: number
}

/** Stores the logs of a node's replicas as segments, and makes the images from which they are replayed. */
export class HistoryWriter {
  readonly reporter: Reporter
  readonly #components: TrackComponents & WriterComponents
  readonly #replicas: Replicas
  readonly #fills = createChecker(HistoryFillSchema)
  readonly #working = new Set<Promise<void>>()
  #timer: NodeJS.Timeout | undefined
  /** Attempts that failed since the start. */
  failures = 0

  constructor(components: WriterComponents) {
    const context = { ...components, counts: { gaps: 0, segments: 0, storedBytes: 0 } }
    this.reporter = new Reporter(context)
    this.#components = {
      ...context,
      images: new Images(context),
      shipper: new Shipper(context),
      tickMs: tickMsOf(components.intervalMs),
      isCurrent: (subject) => this.#replicas.isCurrent(subject),
      onAdded: (known) => this.reporter.add(known),
      shipEnded: async (clusterId, signal) =>
        (await this.shipQuarantined((one) => one.clusterId === clusterId, signal)) !== undefined,
      onFailed: () => {
        this.failures += 1
      },
    }
    this.#replicas = new Replicas(this.#components)
  }

  /** False before this node knows its network, and if it cannot write a history. */
  get isActive(): boolean {
    const { source, isMember } = this.#components
    return source.shipsLog && isMember()
  }

  /** @param signal ends all work */
  start(signal: AbortSignal): void {
    const { source, logger, tickMs } = this.#components
    if (!source.shipsLog)
      logger.warn(
        'This node stores whole copies and no history, because it cannot read or replay the log of its rqlited',
      )
    const failed = (error: unknown): void => logger.warn('The history was not checked', { error: String(error) })
    const tick = (): void => void this.tick(signal).catch(failed)
    this.#timer = setInterval(tick, tickMs)
    tick()
  }

  /** Call it after the signal of `start` has fired. */
  async stop(): Promise<void> {
    clearInterval(this.#timer)
    await Promise.all(this.#working)
  }

  /** Begins what is due for each database that is not busy, and resolves when that is done. */
  async tick(signal: AbortSignal): Promise<void> {
    if (!this.isActive) return
    this.#replicas.update()
    const shipping = this.#replicas.tracks().map((track) => track.work(signal))
    const { merger, retryFirstImages } = this.#components
    const work = Promise.all([...shipping, merger.mergeIfDue(signal), retryFirstImages()]).then(() =>
      this.reporter.sent(),
    )
    this.#working.add(work)
    await work.finally(() => this.#working.delete(work))
  }

  /** Takes the reports of another node. It resolves when this node stores none of those entries any more. */
  async learn(payload: Uint8Array, signal: AbortSignal): Promise<void> {
    const reports = this.reporter.read(payload)
    await Promise.all(reports.map(async (report) => this.#replicas.knownTail(report.clusterId)?.learn(report, signal)))
  }

  /** See {@link LogTail.fill}. @throws DbClusterError `NOT_REPLICA` if the replica here cannot tell yet; `BACKUP_STORE_FAILED` */
  async fill(payload: Uint8Array, signal: AbortSignal): Promise<boolean> {
    const fill = this.#fills.check(decodeMessage(payload))
    const present = this.#replicas.subjectOf(fill.database)
    const isAsked = ({ clusterId }: Subject): boolean => clusterId === fill.clusterId
    const subject = present && isAsked(present) ? present : (await this.#components.source.ended()).findLast(isAsked)
    const isCompared = subject && (await this.#replicas.tailOf(subject).fill(fill, signal))
    if (isCompared !== undefined) return isCompared
    throw new DbClusterError('NOT_REPLICA', `the log of ${fill.database} on this node cannot be read now`)
  }

  /**
   * Stores all that the replica on this node has applied.
   * @returns the end of the history, if this replica leads or sleeps with everything
   */
  async shipNow(database: string, signal: AbortSignal): Promise<HistoryPosition | undefined> {
    const subject = this.#replicas.subjectOf(database)
    // A follower stores nothing here: only the leader's node knows the outcomes of the writes.
    const seen = subject && (await this.#replicas.tailOf(subject).ship({ signal }))
    const standing =
      subject !== undefined && seen?.isLeader === true
        ? await this.#replicas.tailOf(subject).ship({ coversAll: true, signal })
        : seen
    if (subject === undefined || standing === undefined) return undefined
    const { recovery, throughIndex: index, isLeader, isAsleep } = standing
    if (!isLeader && !(isAsleep && (await this.#components.source.confirmAsleep(database)) === index)) return undefined
    // Until the new lineage has an image, a restore would take the abandoned one.
    const { known } = this.#replicas.tailOf(subject)
    if (setBacksOf(recovery) > 0 && known.image === undefined)
      await known.survey(() => this.#components.images.review({ subject, recovery, index }, signal))
    return { generation: subject.generation, recovery, index }
  }

  /**
   * Stores the log up to an image that is about to be stored. A log that cannot be read does not hinder the image.
   * @returns a time at which the database had no later write; 0 if none is known
   */
  async cover(database: string, untilIndex: number, signal: AbortSignal): Promise<number> {
    const subject = this.#replicas.subjectOf(database)
    if (subject === undefined) return 0
    await this.#shipIfReadable(subject, { untilIndex, signal })
    const { index, throughMs = 0 } = this.#replicas.knownTail(subject.clusterId)?.known.cursor ?? {}
    return index === untilIndex ? throughMs : 0
  }

  /** See {@link ReplicaLog.lastWriteUpTo}. */
  async lastWriteUpTo(database: string, position: CopyPosition, signal: AbortSignal): Promise<LastWrite | undefined> {
    const subject = this.#replicas.subjectOf(database)
    if (subject === undefined) return undefined
    const log = new ReplicaLog(subject, this.#components)
    return this.#unlessUnreadable(subject, log.lastWriteUpTo(position, signal), signal)
  }

  /** Whether a replay from the newest image reaches a position. */
  async reaches(
    database: string,
    position: Omit<HistoryPosition, 'generation'>,
    signal: AbortSignal,
  ): Promise<boolean> {
    const subject = this.#replicas.subjectOf(database)
    const found = subject && (await this.#components.images.survey({ subject, ...position }, signal))
    return found !== undefined
  }

  /** Compares the log of a sleeping database with the store, once after the node's start. @returns false if the store is ahead of it */
  async check(subject: Subject, signal: AbortSignal): Promise<boolean> {
    if (!this.#replicas.isUnchecked(subject)) return true
    const tail = this.#replicas.tailOf(subject)
    const continues = await this.#unlessUnreadable(subject, tail.locate(signal), signal)
    return continues === true || tail.unreadableSinceMs !== undefined
  }

  /** Whether the ticks take care of an awake database. */
  follows({ clusterId }: Subject): boolean {
    const sinceMs = this.#replicas.knownTail(clusterId)?.unreadableSinceMs
    return sinceMs === undefined || this.#components.nowMs() - sinceMs < UNREADABLE_MAX_MS
  }

  /** Whether this node knows the newest image of a database without a listing. */
  knows({ clusterId }: Subject): boolean {
    return this.#replicas.knownTail(clusterId)?.known.image !== undefined
  }

  /**
   * Stores the rest of a sleeping database, and an image if one is due.
   * @returns what the store has then; undefined if the database has woken, or if another node has to make the image
   */
  async settle(subject: Subject, signal: AbortSignal): Promise<LastBackup | 'unreadable' | undefined> {
    const components = this.#components
    this.#replicas.update()
    const standing = await this.#shipIfReadable(subject, { signal })
    if (standing === undefined) return 'unreadable'
    if (!standing.isAsleep) return undefined
    const { known } = this.#replicas.tailOf(subject)
    const surveyed = { subject, recovery: standing.recovery, index: standing.throughIndex }
    const image = isImageDue(known.image, subject, components)
      ? await known.survey(() => components.images.review(surveyed, signal))
      : known.image
    if (image === undefined) return undefined
    const backup = { ...known.timeline, takenAtMs: image.takenAtMs, id: image.id, isFinal: false }
    const nextDueMs = imageDueMs(image, subject, components)
    return { rest: subject.rest, currentAtMs: components.nowMs(), backup, nextDueMs }
  }

  /** Lets a sleeping replica cut its log, because the store has a backup at this index. A log that may close a hole in the history stays. */
  release(subject: Subject, index: number): void {
    this.#replicas.update()
    const tail = this.#replicas.knownTail(subject.clusterId)
    if (tail?.unreadableSinceMs !== undefined || (tail?.storedIndex || index) < index) return
    if (this.#components.isCurrent(subject)) this.#components.source.logs.hold(subject.database, index)
  }

  /** Stores the rest of a deleted or replaced database. */
  async shipEnded(subject: Subject, signal: AbortSignal): Promise<void> {
    await this.#shipIfReadable(subject, { signal })
  }

  /** The same for a replica that is looked up in the quarantine. @returns undefined if it is not there */
  async shipQuarantined(isWanted: (subject: Subject) => boolean, signal: AbortSignal): Promise<Subject | undefined> {
    const subject = (await this.#components.source.ended()).findLast(isWanted)
    if (subject !== undefined) await this.shipEnded(subject, signal)
    return subject
  }

  /** The store has changed, or may have: what is known of these databases is checked again. */
  recheck(which: 'all' | 'awake' | Pick<Subject, 'database'>): void {
    this.#replicas.doubt(which)
    this.retryNow()
  }

  /** Ends the pauses after failures, because the store works again. */
  retryNow(): void {
    for (const track of this.#replicas.tracks()) track.retryNow()
  }

  /** The databases whose last attempt failed, and why. */
  failing(): readonly { readonly database: string; readonly reason: string }[] {
    return this.#replicas
      .tracks()
      .flatMap(({ subject: { database }, failure: reason }) => (reason === undefined ? [] : { database, reason }))
  }

  /** With `lateMs`: how long the store has lacked an image of an awake database. */
  status(): HistoryStatus & { readonly lateMs: number } {
    const nowMs = this.#components.nowMs()
    const longest = (sinceOf: (track: Track) => number | undefined): number =>
      this.#replicas.tracks().reduce((most, track) => Math.max(most, nowMs - (sinceOf(track) ?? nowMs)), 0)
    return {
      ...this.#components.counts,
      lagMs: longest(({ tail }) => tail.pendingSinceMs),
      lateMs: longest(({ imageWantedMs }) => imageWantedMs),
    }
  }

  #shipIfReadable(subject: Subject, options: Omit<ShipOptions, 'coversAll'>): Promise<Standing | undefined> {
    const shipping = this.#replicas.tailOf(subject).ship({ coversAll: true, ...options })
    return this.#unlessUnreadable(subject, shipping, options.signal)
  }

  async #unlessUnreadable<T>(subject: Subject, reading: Promise<T>, signal: AbortSignal): Promise<T | undefined> {
    try {
      return await reading
    } catch (thrown) {
      const { code, message } = toDbClusterError(thrown)
      if (signal.aborted || code === 'BACKUP_STORE_FAILED') throw thrown
      this.#components.logger.warn('The log of a replica cannot be read', {
        database: subject.database,
        error: message,
      })
      return undefined
    }
  }
}
