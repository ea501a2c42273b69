import type { JsonRows, SqlValue } from '@dbcluster/protocol'

/** The SQLite file of one run of an rqlited. */
export interface DatabaseFile {
  /** Absolute path of `db.sqlite`. */
  readonly path: string
  /** Names this run of the rqlited that writes the file. rqlited makes the file anew when it starts. */
  readonly run: string
  /** Whose database it is. Each tenant has a share of the reader processes. @default the same for all */
  readonly tenant?: string
}

/** One statement that only reads, with its arguments. */
export interface ReadStatement {
  readonly sql: string
  /** Of the parameters without a name, in SQLite's order. */
  readonly params: readonly SqlValue[]
  /** Of those with one, by name with its sigil. @default none */
  readonly named?: Readonly<Record<string, SqlValue>>
  /** Whether the rows are wanted as objects too. @default false */
  readonly withObjects?: boolean
  /** Whether the declared types of the columns are wanted too. @default false */
  readonly withTypes?: boolean
}

/** Who waits for a read. The signal is asked for only when the read does not end at once. */
export interface Caller {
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
  readonly limits: ResultLimits
}

/** Several reads of one file. They see it at one moment, and their rows count together for the limits. */
export interface ReadsJob {
  readonly file: DatabaseFile
  readonly statements: readonly ReadStatement[]
  readonly limits: ResultLimits
  /** Whether the statements after a failed one are left out. */
  readonly stopsAtFailure: boolean
}

/** The rows of one statement of a {@link ReadsJob}, or SQLite's error. */
export type ReadOutcome = JsonRows | { readonly failure: string }
