import { monotonicMs } from '@dbcluster/base'

/** Followers get no lease for this long after a write. A lease would be useless, because Raft takes 50 to 100 ms to tell followers of the commit. */
export const QUIET_MS = 100
/** Followers get leases once this many reads or milliseconds have passed since the last write. Their leases delay the next write by a round trip. */
export const PAYS_AFTER = { reads: 24, ms: 1_000 } as const

/** Decides when the leader's node grants leases to followers. */
export class GrantPolicy {
  #lastWriteMs = Number.NEGATIVE_INFINITY
  #reads = 0
  /** The number of writes that returned an error. rqlited may still apply such a write later. */
  #failedWrites = 0
  /** The number of failed writes that are certainly over, because a later read through Raft has succeeded. */
  #settledWrites = 0

  onRead(): void {
    this.#reads += 1
  }

  /** Records that a write has returned. @param isSettled false if the write failed, so that rqlited may still apply it later */
  onWritten(isSettled: boolean): void {
    this.#lastWriteMs = monotonicMs()
    this.#reads = 0
    if (!isSettled) this.#failedWrites += 1
  }

  /** Whether a follower may get a lease now. After a failed write, returns false until `readBarrier` (a read through Raft) has succeeded. */
  grants(readBarrier: () => Promise<void>): boolean {
    const quietMs = monotonicMs() - this.#lastWriteMs
    if (quietMs < (this.#reads < PAYS_AFTER.reads ? PAYS_AFTER.ms : QUIET_MS)) return false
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
