import { monotonicMs } from '@dbcluster/base'

/** Followers get no lease for this long after a write. A lease would be useless, because Raft takes 50 to 100 ms to tell followers of the commit. */
export const QUIET_MS = 100
/** After a write, followers get no lease until either threshold is reached. The reason is that recalling a lease costs the next write a round trip. */
export const PAYS_AFTER = { reads: 24, ms: 1_000 } as const

/** Decides when the leader's node grants leases to followers. */
export class GrantPolicy {
  #lastWriteMs = Number.NEGATIVE_INFINITY
  #reads = 0
  /** The number of writes that returned an error. rqlited may still apply such a write later. */
  #failedWrites = 0
  /** The number of failed writes that rqlited can no longer apply late. A successful read through Raft proves this for all writes before it. */
  #settledWrites = 0

  onRead(): void {
    this.#reads += 1
  }

  /** Records the end of a write request. `isSettled` is false if the request failed, because rqlited may then still apply the write later. */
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
