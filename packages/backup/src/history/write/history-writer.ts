import { HISTORY_LEVEL, type HistoryPosition, toDbClusterError } from '@dbcluster/protocol'
import type { LifeState } from '../../catalog/retention.js'
import type { LastBackup, Subject } from '../../schedule/backup-plan.js'
import type { HistoryCounts } from './context.js'
import { imageDueMs } from './image-plan.js'
import { Images, type ImagesComponents } from './images.js'
import { LogTail, type Standing } from './log-tail.js'
import { Slots } from './slots.js'
import { Track, type TrackComponents } from './track.js'

/** So many segments are read and stored at the same time. */
const SEGMENTS_AT_ONCE = 16
/** With a longer interval, a node still looks this often for databases that have woken or fallen asleep. */
const TICK_MAX_MS = 2_000
/** A database whose log cannot be read for so long is copied as it is without a history. */
const UNREADABLE_MAX_MS = 60_000

/** What the writer works with. */
export interface WriterComponents extends Omit<ImagesComponents, 'counts'> {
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
  readonly #components: TrackComponents & Pick<WriterComponents, 'stateOf' | 'isMember'>
  /** By name: the databases with a replica here. */
  readonly #subjects = new Map<string, Subject>()
  readonly #names = new Map<string, string>()
  /** By cluster id. A sleeping database has none, so it costs a tick nothing. */
  readonly #tracks = new Map<string, Track>()
  readonly #working = new Set<Promise<void>>()
  #timer: NodeJS.Timeout | undefined
  /** Attempts that failed since the start. */
  failures = 0

  constructor(components: WriterComponents) {
    const context = { ...components, counts: { gaps: 0, segments: 0, storedBytes: 0 } }
    this.#components = {
      ...context,
      images: new Images(context),
      slots: new Slots(SEGMENTS_AT_ONCE),
      tickMs: Math.min(components.intervalMs, TICK_MAX_MS),
      isCurrent: ({ database, clusterId, rest }) =>
        rest !== 'ended' && this.#subjects.get(database)?.clusterId === clusterId,
      shipEnded: async (clusterId, signal) =>
        (await this.shipQuarantined((one) => one.clusterId === clusterId, signal)) !== undefined,
      onFailed: () => {
        this.failures += 1
      },
    }
  }

  /** False while a node of the network cannot read a history, and if this node cannot write one. */
  get isActive(): boolean {
    const { source, isMember } = this.#components
    return source.shipsLog && isMember() && source.level() >= HISTORY_LEVEL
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
    this.#takeChanges()
    for (const [clusterId, { isDone }] of this.#tracks) if (isDone) this.#tracks.delete(clusterId)
    const work = Promise.all([...this.#tracks.values()].map((track) => track.work(signal))).then(() => undefined)
    this.#working.add(work)
    await work.finally(() => this.#working.delete(work))
  }

  /**
   * Stores all that the replica on this node has applied.
   * @returns the end of the history, if this replica leads or sleeps with everything
   */
  async shipNow(database: string, signal: AbortSignal): Promise<HistoryPosition | undefined> {
    const subject = this.#subjectOf(database)
    // A follower stores nothing here: only the leader's node knows the outcomes of the writes.
    const seen = subject && (await this.#tailOf(subject).ship({ signal }))
    const standing =
      subject !== undefined && seen?.isLeader === true
        ? await this.#tailOf(subject).ship({ coversAll: true, signal })
        : seen
    if (subject === undefined || standing === undefined) return undefined
    const { recovery, throughIndex: index, isLeader, isAsleep } = standing
    const hasAll = isLeader || (isAsleep && (await this.#components.source.confirmAsleep(database)) === index)
    return hasAll ? { generation: subject.generation, recovery, index } : undefined
  }

  /** Stores the log up to an image that is about to be stored. A log that cannot be read does not hinder the image. */
  async cover(database: string, untilIndex: number, signal: AbortSignal): Promise<void> {
    const subject = this.#subjectOf(database)
    if (subject !== undefined) await this.#shipIfReadable(subject, { untilIndex, signal })
  }

  /** Whether a replay from the newest image reaches a position. */
  async reaches(
    database: string,
    position: Omit<HistoryPosition, 'generation'>,
    signal: AbortSignal,
  ): Promise<boolean> {
    const subject = this.#subjectOf(database)
    const found = subject && (await this.#components.images.survey({ subject, ...position }, signal))
    return found?.image !== undefined
  }

  /** Whether the ticks take care of an awake database. */
  follows({ clusterId }: Subject): boolean {
    const sinceMs = this.#tracks.get(clusterId)?.tail.unreadableSinceMs
    return sinceMs === undefined || this.#components.nowMs() - sinceMs < UNREADABLE_MAX_MS
  }

  /**
   * Stores the rest of a sleeping database, and an image if one is due.
   * @returns what the store has then; undefined if the database has woken, or if another node has to make the image
   */
  async settle(subject: Subject, signal: AbortSignal): Promise<LastBackup | 'unreadable' | undefined> {
    const { images, nowMs } = this.#components
    this.#takeChanges()
    const standing = await this.#shipIfReadable(subject, { signal })
    if (standing === undefined) return 'unreadable'
    if (!standing.isAsleep) return undefined
    const found = await images.review({ subject, recovery: standing.recovery, index: standing.throughIndex }, signal)
    if (found?.image === undefined) return undefined
    return { rest: subject.rest, currentAtMs: nowMs(), backup: found.image, nextDueMs: imageDueMs(found, nowMs()) }
  }

  /** Lets a sleeping replica cut its log, because the store has a backup at this index. */
  release(subject: Subject, index: number): void {
    this.#takeChanges()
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

  /** The store has changed, or may have: what is known of one database, or of all, is checked again. */
  recheck(database?: string): void {
    for (const track of this.#tracks.values()) {
      if (database !== undefined && track.subject.database !== database) continue
      track.tail.distrust()
      track.doubtPlan()
      track.retryNow()
    }
  }

  /** Ends the pauses after failures, because the store works again. */
  retryNow(): void {
    for (const track of this.#tracks.values()) track.retryNow()
  }

  /** The databases whose last attempt failed, and why. */
  failing(): readonly { readonly database: string; readonly reason: string }[] {
    return [...this.#tracks.values()].flatMap(({ subject: { database }, failure: reason }) =>
      reason === undefined ? [] : { database, reason },
    )
  }

  /** With `lateMs`: how long the store has lacked an image of an awake database. */
  status(): HistoryStatus & { readonly lateMs: number } {
    const nowMs = this.#components.nowMs()
    const longest = (sinceOf: (track: Track) => number | undefined): number =>
      [...this.#tracks.values()].reduce((most, track) => Math.max(most, nowMs - (sinceOf(track) ?? nowMs)), 0)
    return {
      ...this.#components.counts,
      lagMs: longest(({ tail }) => tail.pendingSinceMs),
      lateMs: longest(({ imageWantedMs }) => imageWantedMs),
    }
  }

  #subjectOf(database: string): Subject | undefined {
    this.#takeChanges()
    return this.#subjects.get(database)
  }

  #tailOf(subject: Subject): LogTail {
    const track = subject.rest === 'ended' ? undefined : this.#tracks.get(subject.clusterId)
    return track?.tail ?? new LogTail(subject, this.#components)
  }

  async #shipIfReadable(
    subject: Subject,
    options: { readonly untilIndex?: number; readonly signal: AbortSignal },
  ): Promise<Standing | undefined> {
    try {
      return await this.#tailOf(subject).ship({ coversAll: true, ...options })
    } catch (thrown) {
      const { code, message } = toDbClusterError(thrown)
      if (options.signal.aborted || code === 'BACKUP_STORE_FAILED') throw thrown
      this.#components.logger.warn('The log of a replica cannot be read', {
        database: subject.database,
        error: message,
      })
      return undefined
    }
  }

  #takeChanges(): void {
    const changes = this.#components.source.changes()
    for (const [clusterId, subject] of changes) if (subject === undefined) this.#onLeft(clusterId)
    for (const subject of changes.values()) if (subject !== undefined) this.#onPresent(subject)
  }

  /** The hold stays unless the database has ended: a replica that wakes or restarts is also neither running nor asleep. */
  #onLeft(clusterId: string): void {
    const { source, stateOf } = this.#components
    this.#tracks.get(clusterId)?.onChanged(undefined)
    const subject = this.#subjects.get(this.#names.get(clusterId) ?? '')
    if (subject?.clusterId !== clusterId || stateOf(subject.database, subject.generation) !== 'ended') return
    this.#names.delete(clusterId)
    this.#subjects.delete(subject.database)
    // The next database of this name needs its whole log, also before a tick has seen it.
    source.logs.hold(subject.database, 0)
  }

  #onPresent(subject: Subject): void {
    const { database, clusterId } = subject
    const before = this.#subjects.get(database)
    this.#subjects.set(database, subject)
    if (before?.clusterId !== clusterId) {
      this.#names.delete(before?.clusterId ?? '')
      this.#names.set(clusterId, database)
      // Until the store has said what it has, the whole log may be needed.
      this.#components.source.logs.hold(database, 0)
    }
    const track = this.#tracks.get(clusterId)
    if (track !== undefined) track.onChanged(subject)
    else if (subject.rest === undefined) this.#tracks.set(clusterId, new Track(subject, this.#components))
  }
}
