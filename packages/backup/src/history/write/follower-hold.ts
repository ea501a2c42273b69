import type { Subject } from '../../schedule/backup-plan.js'
import { Attempts } from './attempts.js'
import { timelineOf } from './context.js'
import type { Standing, TailComponents } from './log-tail.js'
import { findStoredEnd } from './stored-end.js'

/** A follower lists the store at most once in so many intervals. */
const PAUSE_INTERVALS = 15
/** A listing of a full folder takes long, so the pause is at least so many times its duration. */
const PAUSE_FACTOR = 200
const PAUSE_MAX_MS = 15 * 60_000
const NOTHING_SEEN = { applied: -1, stored: -1, isSettled: false }

/**
 * Keeps the entries that the store lacks in the log of a follower. It may become the leader, or have to store the rest of a sleeping
 * database. Only the store knows how far the leader's node has come.
 */
export class FollowerHold {
  readonly #subject: Subject
  readonly #components: TailComponents
  readonly #attempts = new Attempts({ firstMs: 30_000, maxMs: 60_000 })
  /** The applied and the stored index at the last listing. */
  #seen = NOTHING_SEEN

  constructor(subject: Subject, components: TailComponents) {
    this.#subject = subject
    this.#components = components
  }

  /**
   * Releases what the store has got. If the store fails, the entries stay.
   * @returns whether the leader's node has stopped storing writes. The rqlited of a killed node can go on leading
   */
  async follow({ recovery, throughIndex: applied }: Standing, signal: AbortSignal): Promise<boolean> {
    const { source, slots, catalog, isCurrent, intervalMs, nowMs } = this.#components
    const seen = this.#seen
    const beganMs = nowMs()
    if (!this.#attempts.isDue(beganMs) || (seen.isSettled && seen.applied === applied)) return false
    try {
      const timeline = timelineOf(catalog(), this.#subject, recovery)
      const { index: stored } = await slots.run(() => findStoredEnd(this.#components, timeline, signal), signal)
      if (isCurrent(this.#subject)) source.logs.hold(this.#subject.database, stored)
      const isStalled = stored === seen.stored && stored < applied && (await this.#hasOldWrite(stored, signal))
      // The end of the log may have no writes, and then gets no segment.
      const isSettled = stored >= applied || (seen.applied === applied && seen.stored === stored && !isStalled)
      this.#seen = { applied, stored, isSettled }
      const pauseMs = Math.max(PAUSE_INTERVALS * intervalMs, PAUSE_FACTOR * (nowMs() - beganMs))
      this.#attempts.onSucceeded()
      this.#attempts.pause(beganMs, Math.min(pauseMs, PAUSE_MAX_MS))
      return isStalled
    } catch {
      // The leader's node reports a store that fails.
      this.#attempts.onFailed(nowMs())
      // The leader's node goes first when the store is back, because it knows the outcomes.
      this.#seen = NOTHING_SEEN
      return false
    }
  }

  /** Whether the first write after an index has waited for half a pause. */
  async #hasOldWrite(afterIndex: number, signal: AbortSignal): Promise<boolean> {
    const { source, intervalMs, nowMs } = this.#components
    const first = (await source.logs.read(this.#subject.database, { afterIndex, maxBytes: 1, signal }))?.entries[0]
    return first !== undefined && nowMs() - first.appendedAtMs > (PAUSE_INTERVALS * intervalMs) / 2
  }
}
