import { monotonicMs } from '@dbcluster/base'

/** Followers get no lease for this long after a write. They could not use it, because Raft takes 50 to 100 ms to report the last commit to them. */
export const QUIET_MS = 100
/** Followers get leases only after this many reads, or this much time, without a write, because recalling the leases costs a write a round trip. */
export const PAYS_AFTER = { reads: 24, ms: 1_000 } as const

/** Decides when the leader's node grants leases to followers. */
export class GrantPolicy {
  #lastWriteMs = Number.NEGATIVE_INFINITY
  #reads = 0
  /** These two fields count failed writes, and how many of them are settled. rqlited may still apply a failed write until a read through Raft ends. */
  #failedWrites = 0
  #settledWrites = 0

  onRead(): void {
    this.#reads += 1
  }

  /** @param isSettled false if the write may still be applied */
  onWritten(isSettled: boolean): void {
    this.#lastWriteMs = monotonicMs()
    this.#reads = 0
    if (!isSettled) this.#failedWrites += 1
  }

  /** Whether a follower may get a lease now. @param readBarrier reads through Raft. After a failed write, no lease is granted until it succeeds */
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
