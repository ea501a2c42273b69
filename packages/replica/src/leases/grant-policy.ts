import { monotonicMs } from '@dbcluster/base'

/** Raft reports a commit to the followers with the next write, or after 50 to 100 ms. An earlier lease would be of no use. */
export const QUIET_MS = 100
/** A lease costs the next write a round trip. It pays after so many reads without a write, or after so much time. */
export const PAYS_AFTER = { reads: 24, ms: 1_000 } as const

/** Decides when the leader's node grants leases to followers. */
export class GrantPolicy {
  #lastWriteMs = Number.NEGATIVE_INFINITY
  #reads = 0
  /** Counts writes that failed, and those of them that a read through Raft has followed. rqlited may still apply the others. */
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

  /** @param readBarrier is called after a failed write. A later request gets its lease */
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
