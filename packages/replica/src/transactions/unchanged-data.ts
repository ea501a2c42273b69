import { monotonicMs } from '@dbcluster/base'
import { SIDE_EFFECTS } from '../entries/data-version.js'
import type { Execution } from '../execution.js'
import type { LocalDatabase } from '../local-database.js'
import { readForWrite } from '../lookups/read-for-write.js'

/** How long a write with an unknown outcome may still reach the Raft log. No request to rqlited lasts longer than this. */
const LATE_WRITE_MS = 10 * 60_000

/**
 * Checks that the data is unchanged since a transaction's first read. Comparing data versions is too strict, because even a failed write
 * changes the version. Another client's failed write would then abort the transaction, which does not happen in SQLite.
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

  /** Records the leader's rqlited process and Raft term for comparison in `holds`. Call this once the transaction has its first read lease. */
  onLease(): void {
    const replica = this.#database.running
    this.#leader = replica && { incarnation: replica.hosted.incarnation, term: replica.lastView?.raft.term }
  }

  /** Whether the data is unchanged. Call it under the write lock, after reading the data version. @throws DbClusterError if the replica does not answer */
  async holds(execution: Execution): Promise<boolean> {
    const { effects, openWrites, unknownAtMs } = this.#database.changes
    if (effects !== this.#effects || openWrites > 0 || monotonicMs() - unknownAtMs < LATE_WRITE_MS) return false
    // Check that the rqlited process and the Raft term are unchanged. After a restart or an election, the counters above may have missed a write.
    const replica = this.#database.requireRunning()
    const { term } = await execution.deadline.wait(replica.presentRaft())
    if (replica.hosted.incarnation !== this.#leader?.incarnation || term !== this.#leader.term) return false
    return (await readForWrite(execution, { sql: SIDE_EFFECTS, params: [] })).rows.length === 0
  }
}
