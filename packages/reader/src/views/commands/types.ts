import type { FileChanges } from '@dbcluster/base'
import type { SqlArgument, SqlValue } from '@dbcluster/protocol'
import type { DatabaseFile } from '../../types.js'
import type { ViewSource } from '../types.js'

/** One text of a command. It may have several statements, which take the values in turn. */
export interface CommandText {
  readonly sql: string
  /** Bytes are bound as a text of hexadecimal digits, which is what rqlited gets. */
  readonly params?: readonly SqlArgument[]
}

/** The SQL of one entry of rqlite's Raft log. */
export interface Command {
  readonly statements: readonly CommandText[]
  /** Whether all texts are one transaction, which the first failure ends. */
  readonly transaction: boolean
  /** Whether it runs as at `/db/request`, and not as at `/db/execute`. */
  readonly returnsRows: boolean
}

/** A command for one state of a sleeper, or for the last commit of a file that nobody writes meanwhile. */
export interface CommandJob extends Omit<ViewSource, 'path'> {
  readonly file: DatabaseFile
  readonly command: Command
  readonly limits: {
    /** Processor time. */
    readonly timeMs: number
    /** Of the database before the command. */
    readonly databaseBytes: number
    /** Of the pages that the command writes. */
    readonly changedBytes: number
    /** Of the rows of all texts together. */
    readonly resultBytes: number
  }
}

/** What a text gave, in the form of rqlite's response. */
export interface TextResult {
  readonly columns: readonly string[]
  readonly types: readonly string[]
  readonly rows: readonly (readonly SqlValue[])[]
  readonly rowsAffected: number
  readonly lastInsertId: number | bigint
  readonly timeMs: number
}

/** What a {@link CommandJob} gave. */
export interface CommandResult {
  /** For each text that ran: its result, or SQLite's message. */
  readonly results: readonly (TextResult | string)[]
  /** SQLite's message if the commit of the transaction has failed. */
  readonly failure: string | undefined
  readonly changes: FileChanges
}
