import type { Deadline } from '@dbcluster/base'
import type { RqliteStatement } from '@dbcluster/rqlite'
import type { PlannedStatement } from '../entries/write-units.js'
import type { StatementOutcome } from '../results.js'

/** The outcome of each statement of a write. For a transaction, the list ends at the first failure. */
export type Outcomes = readonly StatementOutcome[]

/**
 * How a write goes through the queue of its database.
 * - `group`: it shares an entry of the Raft log with other writes, if it is small
 * - `alone`: it has an entry of its own
 * - `locked`: it is also prepared while no other write runs
 */
export type Way = 'group' | 'alone' | 'locked'

/** What has become of a write. A way means that nothing was applied, and that the write must be prepared again for that way. */
export type Committed = Outcomes | Exclude<Way, 'group'>

/** A write that may share an entry with others. */
export interface Member {
  readonly planned: readonly PlannedStatement[]
  /** Whether a failure undoes all its statements. */
  readonly isAtomic: boolean
  /** Of the commit of an open transaction, which must be the first of its group. */
  readonly versionCheck?: RqliteStatement | undefined
  /** Who has sent it, for the history. */
  readonly caller: string
  readonly deadline: Deadline
  /** Whether its statements fail if their rows are large. It is then sent only within a transaction. */
  readonly isGuarded?: boolean
  /** Whether its database checks some foreign keys only at the end of a transaction, where one write could mend the fault of another. */
  readonly hasDeferredKeys?: boolean
}

/** A write that sends its own entry. */
export interface LoneWrite {
  readonly deadline: Deadline
  send(): Promise<Outcomes>
}

/** A write whose caller waits. */
export interface Waiting<Write = Member | LoneWrite> {
  readonly write: Write
  /** Whether its outcome is unknown if its time ends now. */
  isSent: boolean
  resolve(committed: Committed): void
  reject(error: unknown): void
}
