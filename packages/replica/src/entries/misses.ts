import { randomInt } from 'node:crypto'
import type { RqliteStatement } from '@dbcluster/rqlite'
import type { StatementPlan } from '@dbcluster/sql'
import { CLEAR_NOTES, countNoter, NOTES, TEMPORARY } from './counts.js'

/*
 * Outside of a transaction, rqlite goes on after a failed write, and SQL cannot see that failure. So each write leaves a note that says
 * whether it has succeeded. The proof of the entry depends on these notes, and so differs on a replica where another write has failed.
 */

/** A setting of the connection that nothing else uses. Unlike a row, it leaves `changes()` as it is. */
const MARK = 'PRAGMA temp.journal_size_limit='
const READ_MARK = "(SELECT journal_size_limit FROM temp.pragma_journal_size_limit('temp'))"

/** Sets `changes()` to 0. A statement that does not compile leaves the count of the one before it. */
const NO_CHANGES = `DELETE FROM ${NOTES} WHERE 0`

/** Notes which writes of one request have failed. */
export class Misses {
  /** The first statement of the request. */
  readonly start: RqliteStatement = { sql: [...CLEAR_NOTES.map(({ sql }) => sql), NO_CHANGES].join(';') }
  /** The marks of this request begin here. Those that an earlier one has left must not count. */
  readonly #firstMark = randomInt(1, 2 ** 40)
  readonly #note: ReturnType<typeof countNoter>
  readonly #count: number
  #expected = 0

  /** @param statements all of the request */
  constructor(statements: readonly { readonly plan: StatementPlan }[]) {
    this.#note = countNoter(statements)
    this.#count = statements.length
  }

  /** An SQL expression that is 0 if all writes have succeeded. A write that fails under `OR FAIL` keeps rows, so its count is part of it. */
  get expression(): string {
    const each = `iif(id=at+${this.#firstMark},(at+1)*(at+7)*7919%1000003+1,-changes)`
    return `(SELECT coalesce(sum(${each}),0)FROM ${NOTES} WHERE at<${this.#count})-${this.#expected}`
  }

  /**
   * The text of a write, with a mark behind it. A failure ends the text before the mark.
   * @param returnsRows rqlite then runs only the last statement of a text that begins with a read
   */
  marked(at: number, sql: string, returnsRows: boolean): string {
    return `${returnsRows ? `${TEMPORARY.sql};` : ''}${sql};${MARK}${this.#firstMark + at}`
  }

  /** What comes before a write that runs as a query. rqlite runs nothing behind such a write, so it counts as failed if it changes no row. */
  beforeQuery(at: number): readonly string[] {
    return at > this.#note.lastUse ? [NO_CHANGES] : []
  }

  /** What comes after a write. @param isMarked it has the text of {@link marked} */
  after(at: number, isMarked: boolean): readonly string[] {
    this.#expected += (((at + 1) * (at + 7) * 7919) % 1_000_003) + 1
    return this.#note(at, 'changes()', isMarked ? READ_MARK : `iif(changes(),${this.#firstMark + at},0)`)
  }
}
