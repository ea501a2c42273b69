import { type JsonRows, LIMITS } from '@dbcluster/protocol'
import { backup, DatabaseSync, type DatabaseSyncInstance } from '@photostructure/sqlite'
import { type ExactStatement, ExactStatements, keyOf } from '../exact-statements.js'
import { ResultBudget } from '../result-budget.js'
import type { ReadStatement } from '../types.js'
import { boundArguments } from '../values.js'

/** Larger databases take longer to copy than rqlited needs for a few statements. */
const DATABASE_MAX_BYTES = 2 * 1024 * 1024
/** This query fails for a larger database. */
const CHECK_SIZE = `SELECT json_extract('{}', 'it is large') FROM pragma_page_count, pragma_page_size
  WHERE page_count * page_size > ${DATABASE_MAX_BYTES}`
/** Pages that `backup` copies in one step: all. It would start again if others wrote between two steps. */
const ALL_PAGES = 2 ** 30
/** Keeps statements from making a copy large. */
const PAGES_MAX = 8_192
const VALUE_MAX_BYTES = 16 * 1024 * 1024
const PREPARED_MAX = 200
const DEFINITION = /^(?:CREATE(?! TEMP)|ALTER|DROP)\b/i
const RESULT_LIMITS = { rowsMax: LIMITS.resultRows, bytesMax: LIMITS.resultBytes }

/** A copy of a database in the memory of this process, on which statements are tried. */
export class PrivateCopy {
  readonly #database: DatabaseSyncInstance
  readonly #statements: ExactStatements
  readonly #prepared = new Map<string, ExactStatement>()

  private constructor(database: DatabaseSyncInstance) {
    this.#database = database
    this.#statements = new ExactStatements(database)
  }

  /**
   * @param id of this copy, which no other one in this process has
   * @throws Error where the database is large
   */
  static async take(path: string, id: number, foreignKeys: boolean): Promise<PrivateCopy> {
    const name = `file:/copy-${id}?vfs=memdb`
    const live = new DatabaseSync(path, { readOnly: true })
    try {
      live.exec(CHECK_SIZE)
      const database = new DatabaseSync(name, {
        returnArrays: true,
        enableForeignKeyConstraints: foreignKeys,
        enableDoubleQuotedStringLiterals: true,
        limits: { attach: 0, length: VALUE_MAX_BYTES },
      })
      await backup(live, name, { rate: ALL_PAGES })
      // The copied header asks for a write-ahead log, which a database in memory cannot have.
      database.exec('PRAGMA locking_mode=EXCLUSIVE; PRAGMA journal_mode=MEMORY; PRAGMA temp_store=MEMORY')
      database.exec(`PRAGMA max_page_count=${PAGES_MAX}`)
      return new PrivateCopy(database)
    } finally {
      live.close()
    }
  }

  /** Runs statements as one transaction, and undoes it. @throws what SQLite says to the first one that fails */
  try(statements: readonly ReadStatement[]): readonly JsonRows[] {
    // The columns of a statement may differ before and after a definition.
    const isKept = !statements.some(({ sql }) => DEFINITION.test(sql))
    this.#database.exec('BEGIN')
    try {
      const budget = new ResultBudget(RESULT_LIMITS)
      return statements.map((statement) =>
        budget.spend((left) => this.#statements.run(this.#prepare(statement, isKept), boundArguments(statement), left)),
      )
    } finally {
      if (this.#database.isTransaction) this.#database.exec('ROLLBACK')
    }
  }

  close(): void {
    this.#prepared.clear()
    this.#database.close()
  }

  /** Keeps prepared statements, because each request repeats the earlier writes of its transaction. */
  #prepare(statement: ReadStatement, isKept: boolean): ExactStatement {
    const key = keyOf(statement)
    const known = isKept ? this.#prepared.get(key) : undefined
    if (known !== undefined) return known
    const prepared = this.#statements.prepare(statement, RESULT_LIMITS.rowsMax)
    if (!isKept) return prepared
    if (this.#prepared.size >= PREPARED_MAX) this.#prepared.clear()
    this.#prepared.set(key, prepared)
    return prepared
  }
}
