import { type SqlPlanner, significantTokens } from '@dbcluster/sql'
import { messageOf } from '../../failure-of.js'
import { type Database, firstValue } from '../../open-database.js'

/** Settings that dumps contain, and that do not change which rows a script leaves. */
const IGNORED: ReadonlySet<string> = new Set([
  'auto_vacuum',
  'busy_timeout',
  'cache_size',
  'encoding',
  'journal_mode',
  'locking_mode',
  'page_size',
  'synchronous',
  'temp_store',
  'writable_schema',
])

/** Numbers that an application keeps in its database, and settings that change what statements do. */
const APPLIED: ReadonlySet<string> = new Set([
  'application_id',
  'defer_foreign_keys',
  'foreign_keys',
  'legacy_alter_table',
  'recursive_triggers',
  'user_version',
])

/** How an INSERT fails that comes before its parent row, or before the parent's table or unique index. */
const NO_PARENT = /^(?:FOREIGN KEY constraint failed|foreign key mismatch|no such table: main\.)/

/**
 * The PRAGMAs and the transactions of a script. The whole script runs in one transaction of the loader, and SQLite switches
 * foreign keys only between transactions. So the loader commits for each switch.
 */
export class DumpPragmas {
  readonly #database: Database
  readonly #planner: SqlPlanner
  #hasForeignKeys = false
  #isInTransaction = false

  constructor(database: Database, planner: SqlPlanner) {
    this.#database = database
    this.#planner = planner
  }

  /** Whether the script has sent BEGIN, and no COMMIT since. */
  get isInTransaction(): boolean {
    return this.#isInTransaction
  }

  begin(): void {
    this.#isInTransaction = true
  }

  /** SQLite checks deferred foreign keys now. */
  commit(): void {
    this.#isInTransaction = false
    if (this.#hasForeignKeys) this.#database.exec('COMMIT; BEGIN')
  }

  /** @throws DbClusterError `SQL_FORBIDDEN` for a PRAGMA that neither dumps nor applications use */
  run(sql: string): void {
    const words = significantTokens(sql).map(({ start, end }) => sql.slice(start, end))
    const [quoted = '', ...rest] = words.slice(/^\W?main\W?$/i.test(words[1] ?? '') && words[2] === '.' ? 3 : 1)
    const name = quoted.replace(/^["'`[]|["'`\]]$/g, '').toLowerCase()
    // Only such a value is written into the statement below.
    const [, value] = /^[=(](-?\+?\w+|'-?\w+'|"-?\w+")\)?$/.exec(rest.join('')) ?? []
    if (IGNORED.has(name)) return
    if (!APPLIED.has(name) || value === undefined) return void this.#planner.plan(sql)
    if (name !== 'foreign_keys') return this.#database.exec(`PRAGMA ${name} = ${value}`)
    // SQLite ignores it inside a transaction.
    if (!this.#isInTransaction) this.#switchForeignKeys(value)
  }

  /** Runs an INSERT. A dump may have rows before their parents, or without any. An import takes them, whatever the script says. */
  insert(sql: string): void {
    try {
      this.#database.exec(sql)
    } catch (error) {
      if (!this.#hasForeignKeys || !NO_PARENT.test(messageOf(error))) throw error
      this.#switchForeignKeys('OFF')
      try {
        this.#database.exec(sql)
      } finally {
        this.#switchForeignKeys('ON')
      }
    }
  }

  #switchForeignKeys(value: string): void {
    this.#database.exec(`COMMIT; PRAGMA foreign_keys = ${value}; BEGIN`)
    this.#hasForeignKeys = firstValue(this.#database, 'PRAGMA foreign_keys') === 1n
  }
}
