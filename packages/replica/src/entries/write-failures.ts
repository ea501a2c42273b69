import { randomInt } from 'node:crypto'
import type { RqliteStatement } from '@dbcluster/rqlite'
import type { StatementPlan } from '@dbcluster/sql'
import { CLEAR_NOTES, countNoter, NOTES, TEMPORARY } from './counts.js'

/*
 * Outside a transaction, rqlite continues after a failed write, and later SQL cannot see the failure. So each write records in a temporary table
 * whether it succeeded. The entry's proof includes these records. A replica on which different writes failed therefore computes a different proof.
 */

/** A successful write stores a mark in this otherwise unused connection setting. Unlike an insert, a PRAGMA does not alter `changes()`. */
const MARK = 'PRAGMA temp.journal_size_limit='
const READ_MARK = "(SELECT journal_size_limit FROM temp.pragma_journal_size_limit('temp'))"

/** Sets `changes()` to 0. A statement that does not compile leaves the count of the one before it. */
const NO_CHANGES = `DELETE FROM ${NOTES} WHERE 0`

/** Notes which writes of one request have failed. */
export class WriteFailures {
  /** The first statement of the request. */
  readonly start: RqliteStatement = { sql: [...CLEAR_NOTES.map(({ sql }) => sql), NO_CHANGES].join(';') }
  /** The marks of this request start at a random number, so that a mark left by an earlier request does not match. */
  readonly #firstMark = randomInt(1, 2 ** 40)
  readonly #note: ReturnType<typeof countNoter>
  readonly #count: number
  #expected = 0

  /** @param statements all statements of the request */
  constructor(statements: readonly { readonly plan: StatementPlan }[]) {
    this.#note = countNoter(statements)
    this.#count = statements.length
  }

  /** An SQL expression that is 0 if all writes have succeeded. It includes the row counts of failed writes, because `OR FAIL` keeps changed rows. */
  get expression(): string {
    const each = `iif(id=at+${this.#firstMark},(at+1)*(at+7)*7919%1000003+1,-changes)`
    return `(SELECT coalesce(sum(${each}),0)FROM ${NOTES} WHERE at<${this.#count})-${this.#expected}`
  }

  /**
   * Appends the PRAGMA that sets the success mark to a write. If the write fails, the PRAGMA does not run.
   * @param returnsRows if true, the text must begin with a write. Otherwise rqlite would run only its last statement
   */
  marked(at: number, sql: string, returnsRows: boolean): string {
    return `${returnsRows ? `${TEMPORARY.sql};` : ''}${sql};${MARK}${this.#firstMark + at}`
  }

  /** The SQL to run before a write that rqlite runs as a query. No mark can be appended to that write, so it counts as failed if it changes no row. */
  beforeQuery(at: number): readonly string[] {
    return at > this.#note.lastUse ? [NO_CHANGES] : []
  }

  /** The SQL that records the outcome of a write. @param isMarked whether the write's text comes from {@link marked} */
  after(at: number, isMarked: boolean): readonly string[] {
    this.#expected += (((at + 1) * (at + 7) * 7919) % 1_000_003) + 1
    return this.#note(at, 'changes()', isMarked ? READ_MARK : `iif(changes(),${this.#firstMark + at},0)`)
  }
}
