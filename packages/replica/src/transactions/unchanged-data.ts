import { monotonicMs } from '@dbcluster/base'
import { SIDE_EFFECTS } from '../entries/data-version.js'
import type { Execution } from '../execution.js'
import type { LocalDatabase } from '../local-database.js'
import { readForWrite } from '../lookups/read-for-write.js'

/** The longest time that a write with an unknown outcome can take to reach the Raft log. Every request to rqlited ends within this time. */
const LATE_WRITE_MS = 10 * 60_000

/**
 * Checks that no other client has changed the data since a transaction's first read. As in SQLite, a failed write does not count as a change.
 * Even a failed write replaces the version in the file's header, so this class counts changes instead of comparing versions.
 */
export class UnchangedData {
  readonly #database: LocalDatabase
  readonly #effects: number
  #leader: { readonly incarnation: string; readonly term: number | undefined } | undefined

  /** Remembers the database's current count of changes. Call it before the transaction's first read. */
  constructor(database: LocalDatabase) {
    this.#database = database
    this.#effects = database.changes.effects
  }

  /** Remembers the rqlited process and Raft term, so that `holds()` can detect a restart or election. Call it after acquiring the first read lease. */
  onLease(): void {
    const replica = this.#database.running
    this.#leader = replica && { incarnation: replica.hosted.incarnation, term: replica.lastView?.raft.term }
  }

  /** Whether the data is unchanged. Call it under the write lock, after reading the data version. @throws DbClusterError if the replica does not answer */
  async holds(execution: Execution): Promise<boolean> {
    const { effects, openWrites, unknownAtMs } = this.#database.changes
    if (effects !== this.#effects || openWrites > 0 || monotonicMs() - unknownAtMs < LATE_WRITE_MS) return false
    // Check that the rqlited process and the Raft term are unchanged. After a restart or an election, the counters above may have missed a write.
    const replica = this.#database.running
    // Nothing shows whether another node has written to a sleeper meanwhile.
    if (replica === undefined) return false
    const { term } = await execution.deadline.wait(replica.presentRaft())
    if (replica.hosted.incarnation !== this.#leader?.incarnation || term !== this.#leader.term) return false
    return (await readForWrite(execution, { sql: SIDE_EFFECTS, params: [] })).rows.length === 0
  }
}
