import { compareCanonical } from '@dbcluster/metadata'
import type { DatabaseRecord, MetadataRecord } from '@dbcluster/protocol'

/** The longest time that a report of another node stays in memory only. */
const STORE_WITHIN_MS = 1_000

/**
 * Records whose only change is what other nodes report about their replicas. They go to the disk with the next write, because a sync for
 * each report would be most of the writes of a wake. The author has the report on its own disk, so after a crash it is like a lost message.
 */
export class UnstoredReports {
  readonly #records = new Map<string, DatabaseRecord>()
  /** When the records must be written, if no other write has come. */
  dueMs = Number.POSITIVE_INFINITY

  /** @returns false if the change needs the disk at once */
  defer(before: MetadataRecord | undefined, after: MetadataRecord, nowMs: number): boolean {
    if (before?.kind !== 'database' || after.kind !== 'database') return false
    if (compareCanonical({ ...before, replicas: after.replicas, clock: after.clock }, after) !== 0) return false
    this.#records.set(after.name, after)
    this.dueMs = Math.min(this.dueMs, nowMs + STORE_WITHIN_MS)
    return true
  }

  /** Hands the records to the caller, which writes them. */
  take(): readonly DatabaseRecord[] {
    const records = [...this.#records.values()]
    this.#records.clear()
    this.dueMs = Number.POSITIVE_INFINITY
    return records
  }
}
