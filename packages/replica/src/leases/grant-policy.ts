import { monotonicMs } from '@dbcluster/base'

/** The minimum delay between a write and the next lease for a follower. Followers need 50 to 100 ms to learn that the write is committed. */
export const QUIET_MS = 100
/** How many reads, or how much time, must follow a write before followers get leases. The next write needs a round trip to recall those leases. */
export const PAYS_AFTER = { reads: 100, ms: 1_000 } as const
/** A lease that a write recalls sooner than this has not paid. The next lease then needs a pause of this length, or the many reads. */
export const LASTING_MS = 5_000

/** Decides when the leader's node grants leases to followers. */
export class GrantPolicy {
  #lastWriteMs = Number.NEGATIVE_INFINITY
  #reads = 0
  #pauseMs: number = PAYS_AFTER.ms
  /** When the first lease after the last write was granted. */
  #grantedAtMs: number | undefined
  /** The number of writes that returned an error. rqlited may still apply such a write later. */
  #failedWrites = 0
  /** How many of the failed writes can no longer take effect late. A successful read through Raft proves this for all writes before it. */
  #settledWrites = 0

  /** Whether the last write is so long ago that a lease is worth its recall. */
  get isQuiet(): boolean {
    return monotonicMs() - this.#lastWriteMs >= (this.#reads < PAYS_AFTER.reads ? this.#pauseMs : QUIET_MS)
  }

  onRead(): void {
    this.#reads += 1
  }

  /** Records the end of a write request. Set `isSettled` to false after an error, because rqlited may still apply the failed write later. */
  onWritten(isSettled: boolean): void {
    this.#lastWriteMs = monotonicMs()
    this.#reads = 0
    if (this.#grantedAtMs !== undefined)
      this.#pauseMs = this.#lastWriteMs - this.#grantedAtMs < LASTING_MS ? LASTING_MS : PAYS_AFTER.ms
    this.#grantedAtMs = undefined
    if (!isSettled) this.#failedWrites += 1
  }

  /** Whether a follower may get a lease now. After a failed write, returns false until `readBarrier` (a read through Raft) has succeeded. */
  grants(readBarrier: () => Promise<void>): boolean {
    if (!this.isQuiet) return false
    const failedWrites = this.#failedWrites
    if (this.#settledWrites === failedWrites) {
      this.#grantedAtMs ??= monotonicMs()
      return true
    }
    const settle = (): void => {
      this.#settledWrites = Math.max(this.#settledWrites, failedWrites)
      this.onWritten(true)
    }
    readBarrier().then(settle, () => undefined)
    return false
  }
}
