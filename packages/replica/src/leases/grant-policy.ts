import { monotonicMs } from '@dbcluster/base'

/** The minimum delay between a write and the next lease for a follower. Followers need 50 to 100 ms to learn that the write is committed. */
export const QUIET_MS = 50
/** With so many entries, a database is written to steadily. A lease would hardly serve a read before the next write recalls it. */
const STEADY = { entries: 5, withinMs: 1_000 } as const

/** Decides when the leader's node grants leases to followers. */
export class GrantPolicy {
  /** When the last entries have ended, the oldest first. */
  readonly #writtenMs: number[] = new Array(STEADY.entries).fill(Number.NEGATIVE_INFINITY)
  /** The number of writes that returned an error. rqlited may still apply such a write later. */
  #failedWrites = 0
  /** How many of the failed writes can no longer take effect late. A successful read through Raft proves this for all writes before it. */
  #settledWrites = 0

  /** Records the end of a write request. Set `isSettled` to false after an error, because rqlited may still apply the failed write later. */
  onWritten(isSettled: boolean): void {
    this.#writtenMs.shift()
    this.#writtenMs.push(monotonicMs())
    if (!isSettled) this.#failedWrites += 1
  }

  /** Whether a follower may get a lease now. After a failed write, returns false until `readBarrier` (a read through Raft) has succeeded. */
  grants(readBarrier: () => Promise<void>): boolean {
    const [nowMs, oldestMs = 0, newestMs = 0] = [monotonicMs(), this.#writtenMs[0], this.#writtenMs.at(-1)]
    if (nowMs - newestMs < QUIET_MS || nowMs - oldestMs < STEADY.withinMs) return false
    const failedWrites = this.#failedWrites
    if (this.#settledWrites === failedWrites) return true
    const settle = (): void => {
      this.#settledWrites = Math.max(this.#settledWrites, failedWrites)
      this.onWritten(true)
    }
    readBarrier().then(settle, () => undefined)
    return false
  }
}
