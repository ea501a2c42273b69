import type { JsonRows, SqlValue } from '@dbcluster/protocol'
import type { RealArguments } from '@dbcluster/sql'

/** The SQLite file of one run of an rqlited. */
export interface DatabaseFile {
  /** Absolute path of `db.sqlite`. */
  readonly path: string
  /** Identifies this run of the rqlited that writes the file. rqlited recreates the file when it starts. */
  readonly run: string
  /** Whose database it is. Each tenant has a share of the reader processes. @default the same for all */
  readonly tenant?: string
  /** No read with this very object needs newer data than the first one. Reads in the calling process then skip the check for new commits. @default false */
  readonly isFixed?: boolean
  /** No process writes the file, and it has no commits in a write-ahead log beyond `frames`. SQLite then needs no locks, and leaves no `-shm` file of 32 KiB beside it. */
  readonly isImmutable?: boolean
  /**
   * Of a sleeper: the checksum of the whole file, as its stop record has it. A read fails with `damaged` rather than use a page that
   * does not match. The file must be immutable. @default the file is not verified
   */
  readonly checksum?: number | undefined
  /**
   * Of a sleeper: so many frames of its write-ahead log belong to the state, and `checksum` is that of the main file. Its node may append
   * further ones at any time. Only a native connection may see those. @default 0: the log is ignored
   */
  readonly frames?: number | undefined
  /** It is one of many files that are read once each. A reader process reads it, and closes it again. */
  readonly isReadOnce?: boolean
}

/** One statement that only reads, with its arguments. */
export interface ReadStatement {
  readonly sql: string
  /** Values of the unnamed parameters, in SQLite's order. A `WholeReal` is bound as a REAL. */
  readonly params: readonly SqlValue[]
  /** Values of the named parameters. Each name includes its prefix. A `WholeReal` works here too. @default none */
  readonly named?: Readonly<Record<string, SqlValue>>
  /** Whether the rows are wanted as objects too. @default false */
  readonly withObjects?: boolean
  /** Whether `types` and `reals` are wanted with the rows. @default false */
  readonly withTypes?: boolean
  /** The statement before a rewrite. The columns get their names and types from it. @default `sql` */
  readonly writtenSql?: string
  /** With this, the statement turns a REAL into the text that a write would. @default it gets up to 17 digits */
  readonly realArguments?: RealArguments | undefined
  /** Whether the statement is only compiled. Its result has the names and types of its columns, and no rows. @default false */
  readonly describesOnly?: boolean
}

/** Ends a read early. `signal` is accessed only when the read goes to a reader process. */
export interface Abortable {
  readonly signal: AbortSignal
}

/** The most that one result may hold. */
export interface ResultLimits {
  readonly rowsMax: number
  /** Characters of the rows as JSON, with the bytes of blobs. */
  readonly bytesMax: number
}

/** One read of one file. */
export interface ReadJob {
  readonly file: DatabaseFile
  readonly statement: ReadStatement
  /** As in {@link ReadsJob}. */
  readonly schema?: readonly string[]
  readonly limits: ResultLimits
}

/** Several reads of one file. They see it at one moment, and their rows count together for the limits. */
export interface ReadsJob {
  readonly file: DatabaseFile
  readonly statements: readonly ReadStatement[]
  readonly limits: ResultLimits
  /** Whether the statements after a failed one are left out. */
  readonly stopsAtFailure: boolean
  /** The texts of `sqlite_schema`. With them, the statements run on an empty database in memory, and may change its schema. @default the file is read */
  readonly schema?: readonly string[]
}

/** The rows of one statement of a {@link ReadsJob}, or SQLite's error. */
export type ReadOutcome = JsonRows | { readonly failure: string }
