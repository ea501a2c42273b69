import { monotonicMs } from '@dbcluster/base'

/** A recall and the next lease cost about as much as this many forwarded reads. */
const RECALL_COSTS_READS = 3
/** The reads that a follower can save up. They pay for its leases while writes are frequent for a moment. */
const SAVED_READS_MAX = 30
/** A database counts as being written to for this long after a recall. */
export const WRITTEN_FOR_MS = 2_000

/** Decides whether a follower takes leases between writes. Each lease costs the next write a round trip, so enough reads must pay for it. */
export class FollowPolicy {
  #savedReads = 0
  #recalledAtMs = Number.NEGATIVE_INFINITY
  #hasPaid = true

  /** Whether the next recall is likely to come soon. */
  get isWrittenTo(): boolean {
    return monotonicMs() - this.#recalledAtMs < WRITTEN_FOR_MS
  }

  get wantsLease(): boolean {
    return this.#hasPaid || !this.isWrittenTo
  }

  /** Counts reads that have reached this node. */
  onReads(count: number): void {
    if (this.wantsLease) this.#savedReads = Math.min(this.#savedReads + count, SAVED_READS_MAX)
  }

  onRecalled(): void {
    this.#hasPaid = this.#savedReads >= RECALL_COSTS_READS
    this.#savedReads = Math.max(0, this.#savedReads - RECALL_COSTS_READS)
    this.#recalledAtMs = monotonicMs()
  }
}
