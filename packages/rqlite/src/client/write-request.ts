import { DbClusterError } from '@dbcluster/protocol'
import { encodeCommand } from '../internals/command.js'
import { statementError } from '../internals/statement-error.js'
import { TAKE_WRITE_LOCK } from '../internals/write-lock.js'
import { requestError } from './request-error.js'
import type { ExecuteOptions, RqliteResult, RqliteStatement } from './types.js'

/** What rqlited runs for a call of `RqliteClient.execute`, and what the caller gets of its results. The executor uses it too. */
export class WriteRequest {
  static readonly KIND = { what: 'execute', writes: true } as const
  readonly statements: readonly RqliteStatement[]
  readonly transaction: boolean
  readonly returnsRows: boolean
  /** How many of the statements come before those of the caller. */
  readonly added: number

  constructor(statements: readonly RqliteStatement[], options: Pick<ExecuteOptions, 'transaction' | 'returnsRows'>) {
    this.transaction = options.transaction === true
    this.returnsRows = options.returnsRows === true
    this.statements = this.transaction ? [TAKE_WRITE_LOCK, ...statements] : statements
    this.added = this.statements.length - statements.length
  }

  /** The command that rqlited puts into its Raft log, without compression. */
  encode(): Uint8Array {
    return encodeCommand(this.statements, this)
  }

  /** The result of a statement that has failed with SQLite's message. @param index among all {@link statements} */
  failedAt(index: number, message: string): RqliteResult {
    const error = statementError(message, index - this.added)
    return { columns: [], types: [], rows: [], rowsAffected: 0, lastInsertId: 0, error }
  }

  /** The error of the whole request, when SQLite has refused the commit with this message. */
  commitError(message: string): DbClusterError {
    return requestError(WriteRequest.KIND, 200, message)
  }

  /** The results of the caller's statements. @throws DbClusterError `INTERNAL` if some are missing */
  ownResults(all: readonly RqliteResult[]): readonly RqliteResult[] {
    const results = all.slice(this.added)
    const hasEnded = this.transaction && results.at(-1)?.error !== undefined
    return hasEnded ? results : complete(results, this.statements.length - this.added)
  }
}

/** rqlite leaves out the result of an empty statement; then results can't be told apart any more. */
export const complete = (results: readonly RqliteResult[], expected: number): readonly RqliteResult[] => {
  if (results.length === expected) return results
  throw new DbClusterError('INTERNAL', `rqlited gave ${results.length} results for ${expected} statements`, {
    hint: 'a statement was empty, or several statements stood in one text',
    details: { outcome: 'unknown' },
  })
}
