import { monotonicMs } from '@dbcluster/base'
import { SIDE_EFFECTS } from '../entries/data-version.js'
import type { Execution } from '../execution.js'
import type { LocalDatabase } from '../local-database.js'
import { readForWrite } from '../lookups/read-for-write.js'

/** A write without an outcome may reach the log until rqlited has given it up. No request lasts this long. */
const LATE_WRITE_MS = 10 * 60_000

/**
 * Each request with writes changes the version of the data, also if they all fail. SQLite would not end a transaction for those. This
 * shows that no other writes have run since a transaction began to read.
 */
export class UnchangedData {
  readonly #database: LocalDatabase
  readonly #effects: number
  #leader: { readonly incarnation: string; readonly term: number | undefined } | undefined

  /** Call it before the first read. */
  constructor(database: LocalDatabase) {
    this.#database = database
    this.#effects = database.changes.effects
  }

  /** The transaction has the leader's lease for its first read. */
  onLease(): void {
    const replica = this.#database.running
    this.#leader = replica && { incarnation: replica.hosted.incarnation, term: replica.lastView?.raft.term }
  }

  /** Call it under the write lock, after the present version was read. @throws DbClusterError why the replica did not answer */
  async holds(execution: Execution): Promise<boolean> {
    const { effects, openWrites, unknownAtMs } = this.#database.changes
    if (effects !== this.#effects || openWrites > 0 || monotonicMs() - unknownAtMs < LATE_WRITE_MS) return false
    // Within one term, all writes pass this node.
    const replica = this.#database.requireRunning()
    const { term } = await execution.deadline.wait(replica.presentRaft())
    if (replica.hosted.incarnation !== this.#leader?.incarnation || term !== this.#leader.term) return false
    return (await readForWrite(execution, { sql: SIDE_EFFECTS, params: [] })).rows.length === 0
  }
}
