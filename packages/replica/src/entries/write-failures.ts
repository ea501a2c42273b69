import { randomInt } from 'node:crypto'
import type { RqliteStatement } from '@dbcluster/rqlite'
import type { StatementPlan } from '@dbcluster/sql'
import { CLEAR_NOTES, countNoter, NOTES, TEMPORARY } from './counts.js'

/*
 * This module lets replicas detect a write that failed on only some of them.
 * Outside a transaction, rqlite continues after a failed write, and later SQL cannot see the failure.
 * So extra SQL saves each write's outcome in a temporary table. The outcomes then go into the proof, a checksum that replicas compare.
 */

/** Stores a number that marks a write as successful. It uses a spare SQLite setting, because storing it in a table would alter `changes()`. */
const MARK = 'PRAGMA temp.journal_size_limit='
const READ_MARK = "(SELECT journal_size_limit FROM temp.pragma_journal_size_limit('temp'))"

/** Resets `changes()` to 0. Otherwise a statement that does not compile would appear to have the previous statement's row count. */
const NO_CHANGES = `DELETE FROM ${NOTES} WHERE 0`

/** Builds the SQL that records which writes of one request have failed. */
export class WriteFailures {
  /** The first statement of the request. */
  readonly start: RqliteStatement = { sql: [...CLEAR_NOTES.map(({ sql }) => sql), NO_CHANGES].join(';') }
  /** The write at index `at` stores `#firstMark + at` on success. The base is random, so that marks of earlier requests do not match. */
  readonly #firstMark = randomInt(1, 2 ** 40)
  readonly #note: ReturnType<typeof countNoter>
  readonly #count: number
  #expected = 0

  constructor(statements: readonly { readonly plan: StatementPlan }[]) {
    this.#note = countNoter(statements)
    this.#count = statements.length
  }

  /**
   * An SQL expression that computes a checksum of the failed writes, or 0 if none failed.
   * The checksum includes their row counts, because a write with `OR FAIL` can fail and still change rows.
   */
  get expression(): string {
    const each = `iif(id=at+${this.#firstMark},(at+1)*(at+7)*7919%1000003+1,-changes)`
    return `(SELECT coalesce(sum(${each}),0)FROM ${NOTES} WHERE at<${this.#count})-${this.#expected}`
  }

  /** Appends a PRAGMA to the SQL of a write. The PRAGMA runs only if the write succeeds, and records that success. */
  marked(at: number, sql: string, returnsRows: boolean): string {
    // Prepend a dummy write to SQL that returns rows. Otherwise rqlite treats the text as a query, and runs only the final PRAGMA.
    return `${returnsRows ? `${TEMPORARY.sql};` : ''}${sql};${MARK}${this.#firstMark + at}`
  }

  /**
   * Returns SQL that resets `changes()` to 0. Send it before a write that rqlite runs as a query.
   * Such a write counts as successful if `changes()` is nonzero afterwards. Without the reset, the previous statement's count could hide a failure.
   */
  beforeQuery(at: number): readonly string[] {
    return at > this.#note.lastUse ? [NO_CHANGES] : []
  }

  /** Returns the SQL that records the outcome of the write at index `at`. Set `isMarked` if the write's SQL was built by {@link marked}. */
  after(at: number, isMarked: boolean): readonly string[] {
    this.#expected += (((at + 1) * (at + 7) * 7919) % 1_000_003) + 1
    return this.#note(at, 'changes()', isMarked ? READ_MARK : `iif(changes(),${this.#firstMark + at},0)`)
  }
}
