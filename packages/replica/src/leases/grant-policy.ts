import { monotonicMs } from '@dbcluster/base'

/** The shortest time between a write and a grant. Raft takes 50 to 100 ms to report a last commit to followers, so an earlier grant would be useless. */
export const QUIET_MS = 100
/** A grant costs the next write a round trip. So the leader grants only after this many reads, or this much time, without a write. */
export const PAYS_AFTER = { reads: 24, ms: 1_000 } as const

/** Decides when the leader's node grants leases to followers. */
export class GrantPolicy {
  #lastWriteMs = Number.NEGATIVE_INFINITY
  #reads = 0
  /** rqlited may still apply a failed write until a read through Raft has settled it. These two fields count failed and settled writes. */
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

  /** Whether a follower may get a lease now. @param readBarrier is called after a failed write. Requests are refused until it has succeeded */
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
