import { Attempts } from '../../schedule/attempts.js'
import { type LogTail, OVERDUE_INTERVALS, SILENCE_MAX_INDEXES, type Standing, type TailComponents } from './log-tail.js'

/** A follower checks at most once in so many intervals. */
const PAUSE_INTERVALS = 2 * OVERDUE_INTERVALS
/** A listing of a full folder takes long, so the pause is at least so many times its duration. */
const PAUSE_FACTOR = 200
const PAUSE_MAX_MS = 15 * 60_000

/** Lets a follower list the store when the reports of the leader's node stay away. */
export class LeaderWatch {
  readonly #tail: LogTail
  readonly #components: TailComponents
  readonly #attempts = new Attempts({ firstMs: 30_000, maxMs: 60_000 })
  /** The stored index at the last listing. */
  #listed: number | undefined

  constructor(tail: LogTail, components: TailComponents) {
    this.#tail = tail
    this.#components = components
  }

  /** Whether the leader's node has stopped storing writes. The rqlited of a killed node can go on leading. */
  async isStalled(standing: Standing, signal: AbortSignal): Promise<boolean> {
    const { intervalMs, nowMs } = this.#components
    const [tail, listed, beganMs] = [this.#tail, this.#listed, nowMs()]
    const lag = standing.throughIndex - tail.storedIndex
    if (lag <= 0 || !this.#attempts.isDue(beganMs)) return false
    try {
      // A new replica cannot compare its log by itself, and the replicas that can may leave.
      if (standing.hasUnheldCut === true && tail.storedIndex === 0) await tail.compare(signal)
      let isStalled = false
      if (lag >= 2 * SILENCE_MAX_INDEXES || (await this.#hasOverdueWrite(signal))) {
        await tail.locate(signal)
        this.#listed = tail.storedIndex
        isStalled = tail.storedIndex === listed && (await this.#hasOverdueWrite(signal))
      }
      const pauseMs = Math.max(PAUSE_INTERVALS * intervalMs, PAUSE_FACTOR * (nowMs() - beganMs))
      this.#attempts.onSucceeded()
      this.#attempts.pause(beganMs, Math.min(pauseMs, PAUSE_MAX_MS))
      return isStalled
    } catch {
      // The leader's node reports a store that fails.
      this.#attempts.onFailed(nowMs())
      // The leader's node goes first when the store is back, because it knows the outcomes.
      this.#listed = undefined
      return false
    }
  }

  async #hasOverdueWrite(signal: AbortSignal): Promise<boolean> {
    const { source, intervalMs, nowMs } = this.#components
    const range = { afterIndex: this.#tail.storedIndex, maxBytes: 1, signal }
    const first = (await source.logs.read(this.#tail.known.subject.database, range))?.entries[0]
    return first !== undefined && Math.abs(nowMs() - first.appendedAtMs) > OVERDUE_INTERVALS * intervalMs
  }
}
