import { toDbClusterError } from '@dbcluster/protocol'
import { Attempts } from '../../schedule/attempts.js'
import { isSameRest, type Subject } from '../../schedule/backup-plan.js'
import { type ImageRules, isImageDue } from './image-plan.js'
import type { Images } from './images.js'
import { LeaderWatch } from './leader-watch.js'
import type { LogTail, Standing, TailComponents } from './log-tail.js'

const SHIP_RETRY_MAX_MS = 30_000
const IMAGE_RETRY_MAX_MS = 3_600_000
/** A replica that has stopped running is asleep or in quarantine after this time, or it has failed. */
const LEAVING_MAX_MS = 60_000
/** Followers leave the rest of a deleted database to the leader's node for so long. That node may be down. */
const LEADER_FIRST_MS = 10_000
/** The nodes of a sleeping database that did not lead it follow each other by so many intervals. A report arrives sooner. */
const RANK_INTERVALS = 2

/** What a track works with. */
export interface TrackComponents extends TailComponents, Omit<ImageRules, 'source'> {
  readonly images: Images
  /** Interval between the calls of {@link Track.work}. */
  readonly tickMs: number
  /** Stores the rest of a deleted or replaced database. @returns false if its replica is not in quarantine */
  shipEnded(clusterId: string, signal: AbortSignal): Promise<boolean>
  onFailed(): void
}

/** A replica whose history needs work: while it runs, and afterwards until the store has its rest. */
export class Track {
  readonly tail: LogTail
  #subject: Subject
  readonly #components: TrackComponents
  readonly #leader: LeaderWatch
  readonly #shipping: Attempts
  readonly #imaging: Attempts
  #isShipping = false
  #isImaging = false
  /** Since when the replica neither runs nor sleeps. */
  #leftAtMs: number | undefined
  #restChangedAtMs: number
  /** Present while the replica leads, and after it has led to the end of its run. */
  #leading: { readonly recovery: number } | undefined
  /** How the replica stood when it was last shipped, if it was idle then. */
  #idle: { readonly stamp: string; readonly standing: Standing } | undefined
  #imageWantedMs: number | undefined
  #isDone = false

  constructor(subject: Subject, tail: LogTail, components: TrackComponents) {
    this.#subject = subject
    this.#components = components
    this.tail = tail
    this.#leader = new LeaderWatch(tail, components)
    this.#restChangedAtMs = components.nowMs()
    const firstMs = components.tickMs
    this.#shipping = new Attempts({ firstMs, maxMs: SHIP_RETRY_MAX_MS })
    this.#imaging = new Attempts({ firstMs, maxMs: IMAGE_RETRY_MAX_MS })
  }

  get subject(): Subject {
    return this.#subject
  }

  /** Whether nothing is left to do. */
  get isDone(): boolean {
    return this.#isDone && !this.#isImaging
  }

  /** Why the last attempt to store a segment or an image failed. */
  get failure(): string | undefined {
    return this.#shipping.reason ?? this.#imaging.reason
  }

  /** Since when the store should have another image. */
  get imageWantedMs(): number | undefined {
    return this.#imageWantedMs
  }

  /** @param subject undefined if the replica neither runs nor sleeps */
  onChanged(subject: Subject | undefined): void {
    const before = this.#subject
    this.#subject = subject ?? before
    this.#leftAtMs = subject === undefined ? (this.#leftAtMs ?? this.#components.nowMs()) : undefined
    this.#isDone = false
    if (subject !== undefined && isSameRest(subject, before)) return
    this.#restChangedAtMs = this.#components.nowMs()
    this.#shipping.retryNow()
  }

  /** Ends the pauses after failures. */
  retryNow(): void {
    for (const attempts of [this.#shipping, this.#imaging]) if (attempts.failures > 0) attempts.retryNow()
  }

  /** Does what is due and not running yet. It never rejects. An image does not delay the next segments. */
  async work(signal: AbortSignal): Promise<void> {
    if (this.#isShipping || this.#isDone || !this.#shipping.isDue(this.#components.nowMs())) return
    this.#isShipping = true
    const hasShipped = await this.#tryToShip(signal)
    this.#isShipping = false
    if (this.#leading === undefined || !this.#isRunning()) {
      this.#imageWantedMs = undefined
      this.#imaging.onSucceeded()
    } else if (this.#isImageWanted() && hasShipped) await this.#tryImage(this.#leading.recovery, signal)
  }

  #isRunning(): boolean {
    return this.#subject.rest === undefined && this.#leftAtMs === undefined
  }

  async #tryToShip(signal: AbortSignal): Promise<boolean> {
    const { intervalMs, tickMs, nowMs } = this.#components
    // All databases of the node are due at the same tick, so that they share a pack.
    const restMs = intervalMs - (nowMs() % intervalMs)
    this.#shipping.pause(nowMs(), this.#isRunning() && intervalMs > tickMs ? restMs : 0)
    try {
      const hasShipped = await (this.#isRunning() ? this.#shipRunning(signal) : this.#shipRest(signal))
      if (this.#shipping.failures > 0) this.#imaging.retryNow()
      this.#shipping.onSucceeded()
      return hasShipped
    } catch (thrown) {
      this.#fail(this.#shipping, 'The history could not be stored; it is tried again', { thrown, signal })
      return false
    }
  }

  async #shipRunning(signal: AbortSignal): Promise<boolean> {
    const standing = await this.#shipNews(signal)
    if (standing === undefined || standing.isAsleep) return false
    this.#leading = standing.isLeader ? standing : undefined
    if (!standing.isLeader && (await this.#leader.isStalled(standing, signal)))
      await this.tail.ship({ coversAll: true, signal })
    return standing.isLeader
  }

  /** Most awake databases are idle, and a read of each log at each tick would take a tenth of the node's time. */
  async #shipNews(signal: AbortSignal): Promise<Standing | undefined> {
    const [{ source, catalog }, idle] = [this.#components, this.#idle]
    const ofLog = source.logs.idleStamp(this.#subject.database)
    // A set-back that is found in an earlier generation begins a new lineage for this one too.
    const stamp = ofLog && `${ofLog} ${catalog().setBackMarks.countOf(this.#subject)}`
    if (idle !== undefined && idle.stamp === stamp && !(idle.standing.isLeader && this.tail.known.isStale))
      return idle.standing
    this.#idle = undefined
    const standing = await this.tail.ship({ signal })
    if (stamp !== undefined && standing !== undefined) this.#idle = { stamp, standing }
    return standing
  }

  /**
   * The last leader's node does it at once, because it knows the outcomes. For a sleeping database the others follow by their ranks,
   * and store what no report has covered.
   */
  async #shipRest(signal: AbortSignal): Promise<boolean> {
    const { shipEnded, intervalMs, tickMs, nowMs } = this.#components
    const [subject, leftAtMs] = [this.#subject, this.#leftAtMs]
    const isOurs = this.#leading !== undefined || this.tail.pendingSinceMs !== undefined
    let isDone = true
    if (leftAtMs !== undefined) {
      const goneMs = Math.abs(nowMs() - leftAtMs)
      const isDue = isOurs || goneMs >= LEADER_FIRST_MS
      isDone = (isDue && (await shipEnded(subject.clusterId, signal))) || goneMs > LEAVING_MAX_MS
    } else {
      const waitMs = RANK_INTERVALS * (subject.rank + 1) * intervalMs - tickMs / 2
      // A replica may have led only between two ticks.
      isDone = isOurs || Math.abs(nowMs() - this.#restChangedAtMs) >= waitMs || (await this.tail.knowsOutcome(signal))
      if (isDone) isDone = (await this.tail.ship({ signal })) !== undefined || !this.tail.awaitsFill
    }
    this.#isDone = isDone && subject === this.#subject && leftAtMs === this.#leftAtMs
    return false
  }

  #isImageWanted(): boolean {
    const nowMs = this.#components.nowMs()
    if (!isImageDue(this.tail.known.image, this.#subject, this.#components)) return false
    this.#imageWantedMs ??= nowMs
    return !this.#isImaging && this.#imaging.isDue(nowMs)
  }

  async #tryImage(recovery: number, signal: AbortSignal): Promise<void> {
    const { images, nowMs } = this.#components
    this.#isImaging = true
    try {
      const surveyed = { subject: this.#subject, recovery, index: this.tail.storedIndex }
      const image = await this.tail.known.survey(() => images.review(surveyed, signal))
      if (image === undefined) return this.#imaging.onFailed(nowMs())
      this.#imageWantedMs = undefined
      this.#imaging.onSucceeded()
    } catch (thrown) {
      this.#fail(this.#imaging, 'A backup failed; it is tried again', { thrown, signal })
    } finally {
      this.#isImaging = false
    }
  }

  #fail(attempts: Attempts, message: string, cause: { readonly thrown: unknown; readonly signal: AbortSignal }): void {
    if (cause.signal.aborted) return
    const { logger, onFailed, nowMs } = this.#components
    const error = toDbClusterError(cause.thrown)
    attempts.onFailed(nowMs(), error)
    onFailed()
    // A store that is down for a day would otherwise fill the log.
    if (!Number.isInteger(Math.log2(attempts.failures))) return
    const { database } = this.#subject
    logger.warn(message, { database, code: error.code, error: error.message, attempts: attempts.failures })
  }
}
