import type { DbClusterError, SqlArgs, WriteResult } from '@dbcluster/protocol'

/** One statement that the nodes may be asked to run. */
export interface Statement {
  readonly sql: string
  readonly args: SqlArgs
  /** Whether it changes nothing. */
  readonly isRead: boolean
  /** Whether it writes and gives rows. @default false */
  readonly returning?: boolean
}

/** What one statement did. */
export interface Success extends WriteResult {
  /** The time inside the nodes. Statements that ran in one request have equal shares of it. */
  readonly durationMs?: number
}

/** What one statement did, or why it did not. */
export type Outcome = Success | { readonly error: DbClusterError }

/** Whether a statement failed. */
export const hasFailed = (outcome: Outcome): outcome is { readonly error: DbClusterError } => 'error' in outcome

/** What is asked of an open transaction. */
export interface Interaction {
  /** Its name; undefined begins one. */
  readonly transaction: string | undefined
  /** Whether a new one keeps others from writing from the start. */
  readonly immediate: boolean
  /** Whether foreign keys count in a new one. One without statements, which is rolled back, reports a PRAGMA with this value. @default true */
  readonly foreignKeys?: boolean
  readonly statements: readonly Statement[]
  /** What to do if all of them succeed. */
  readonly end?: 'commit' | 'rollback'
}

/** What came of that. */
export interface Interacted {
  /** The transaction's next name; undefined when it has ended. */
  readonly transaction: string | undefined
  /** Up to the statement that failed. One more than there are statements tells why the commit failed. */
  readonly outcomes: readonly Outcome[]
}

/**
 * Runs statements on one database for one caller. Its functions reject where no statement is at fault: the caller has no access,
 * the database cannot be reached, or a commit failed.
 */
export interface Executor {
  /** Runs each by itself, in order. A failure stops none of the others. */
  each(statements: readonly Statement[]): Promise<readonly Outcome[]>
  /**
   * Runs all or none. Where one fails, its outcome is the last.
   * @param foreignKeys whether they count. If not, no statement gives rows
   */
  together(statements: readonly Statement[], foreignKeys: boolean): Promise<readonly Outcome[]>
  /**
   * Runs statements up to the first that fails, in a transaction that stays open. If it rejects with the refusal of a statement
   * (`isStatementRefusal`), none of them ran and the transaction keeps its name.
   */
  interact(interaction: Interaction): Promise<Interacted>
}

/** The last rowid that a statement has inserted, if any. */
export const insertedId = ({ lastInsertId, insertedZero }: WriteResult): number | bigint | undefined =>
  lastInsertId === 0 && !insertedZero ? undefined : lastInsertId
