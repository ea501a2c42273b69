import type { Consistency, DbClusterError, SqlValue, WholeReal } from '@dbcluster/protocol'

/**
 * What every rqlited takes. Bytes arrive there as a text of hexadecimal digits, so the statement must say `unhex(?)`:
 * versions before 8.31 have no form for blobs, newer ones parse arrays of bytes at 3 MB/s. A text such as `x'00'` becomes a
 * blob from 8.31 on.
 */
export type RqliteParameter = null | number | bigint | string | Uint8Array | WholeReal

/** One statement with positional parameters. */
export interface RqliteStatement {
  readonly sql: string
  readonly params?: readonly RqliteParameter[]
}

/** What one statement gave. */
export interface RqliteResult {
  readonly columns: readonly string[]
  /** Declared types as rqlite reports them, else the type of the first row's value; `''` when that is null. */
  readonly types: readonly string[]
  readonly rows: readonly (readonly SqlValue[])[]
  /** SQLite's change counter: for DDL and SELECT it is what the statement before left. */
  readonly rowsAffected: number
  /** SQLite's last_insert_rowid of the connection: what it was before, unless this statement inserted. */
  readonly lastInsertId: number | bigint
  /** How long SQLite took. Only writes that succeed report it. */
  readonly timeMs?: number
  /** This statement's own failure; the others of a batch are not touched by it, a transaction ends with it. */
  readonly error?: DbClusterError
}

/** What every call takes. */
export interface CallOptions {
  readonly signal?: AbortSignal
  /** @default 30_000 */
  readonly timeoutMs?: number
  /**
   * Let a follower pass the request on to its leader, over the Raft port. For when nobody can be asked at the leader's
   * own HTTP port; what fails on that way is less certain. @default false
   */
  readonly forward?: boolean
}

/** How a snapshot is taken. */
export interface SnapshotOptions extends CallOptions {
  /**
   * Entries of the log that stay behind it, at least 1: a member that lacks at most those is sent entries, any other
   * the snapshot. @default what rqlited was started with
   */
  readonly trailingEntries?: number
}

export interface QueryOptions extends CallOptions {
  /** @default 'weak' */
  readonly level?: Consistency
}

export interface QueryReply {
  readonly results: readonly RqliteResult[]
  /** The consistency really used: `strong` where `linearizable` was asked of a binary that lacks it. */
  readonly consistency: Consistency
}

export interface ExecuteOptions extends CallOptions {
  /** All or nothing; the results end with the statement that failed. @default false */
  readonly transaction?: boolean
  /**
   * Some statement returns rows (RETURNING, or a SELECT amid a transaction): blobs then come as bytes. Costs rqlited an
   * extra look at each statement. @default false
   */
  readonly returnsRows?: boolean
  /**
   * Lets each replica prove that it has applied the entry as the leader did. Only the client of a hosted replica does that, and adds a
   * statement before the last one. A request that is no transaction needs `misses`: an SQL expression that is 0 if all its writes have
   * succeeded, and otherwise depends on which have failed. @default no proof
   */
  readonly proof?: { readonly misses?: string | undefined } | undefined
}
