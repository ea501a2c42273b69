import { randomInt } from 'node:crypto'
import type { RqliteStatement } from '@dbcluster/rqlite'
import type { StatementPlan } from '@dbcluster/sql'
import { CLEAR_NOTES, countNoter, NOTES, TEMPORARY } from './counts.js'

/*
 * Outside a transaction, each write records in a temporary table whether it succeeded, because rqlite continues after a failure that later SQL
 * cannot see. The records go into the entry's proof, a checksum of its effects. So a replica on which other writes failed gets a different proof.
 */

/** A write marks its success by storing a number in this otherwise unused setting. A PRAGMA is used because an insert would alter `changes()`. */
const MARK = 'PRAGMA temp.journal_size_limit='
const READ_MARK = "(SELECT journal_size_limit FROM temp.pragma_journal_size_limit('temp'))"

/** Resets `changes()` to 0. Otherwise a statement that does not compile would appear to have the previous statement's row count. */
const NO_CHANGES = `DELETE FROM ${NOTES} WHERE 0`

/** Builds the SQL that records which writes of one request have failed. */
export class WriteFailures {
  /** The first statement of the request. */
  readonly start: RqliteStatement = { sql: [...CLEAR_NOTES.map(({ sql }) => sql), NO_CHANGES].join(';') }
  /** The success marks of this request are numbered from this random value, so that a mark left by an earlier request does not match. */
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
   * @param returnsRows whether the request returns rows. If so, a harmless write is put first, or rqlite would run only the text's last statement
   */
  marked(at: number, sql: string, returnsRows: boolean): string {
    return `${returnsRows ? `${TEMPORARY.sql};` : ''}${sql};${MARK}${this.#firstMark + at}`
  }

  /** The SQL that resets `changes()` before a write that runs as a query. Such a write cannot set a success mark, so 0 changed rows count as failure. */
  beforeQuery(at: number): readonly string[] {
    return at > this.#note.lastUse ? [NO_CHANGES] : []
  }

  /** The SQL that records the outcome of a write. @param isMarked whether the write's text comes from {@link marked} */
  after(at: number, isMarked: boolean): readonly string[] {
    this.#expected += (((at + 1) * (at + 7) * 7919) % 1_000_003) + 1
    return this.#note(at, 'changes()', isMarked ? READ_MARK : `iif(changes(),${this.#firstMark + at},0)`)
  }
}
