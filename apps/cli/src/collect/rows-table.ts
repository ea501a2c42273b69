import { isWhole, type SqlValue } from '@dbcluster/protocol'
import { quoteIdentifier } from '@dbcluster/sql'
import type { DatabaseSyncInstance, StatementSyncInstance } from '@photostructure/sqlite'
import { DATABASE_COLUMN, tableColumns } from './table-columns.js'

/** The rows of one database. */
export interface TypedRows {
  readonly values: readonly (readonly SqlValue[])[]
  /** The cells whose whole number is a REAL, counted row by row. */
  readonly reals?: readonly number[] | undefined
}

/** The table that has the rows of all databases. The caller holds the transaction. */
export class RowsTable {
  /** The columns of the query's result. */
  readonly columns: readonly string[]
  readonly #file: DatabaseSyncInstance
  readonly #name: string
  readonly #names: readonly string[]
  #insert: StatementSyncInstance | undefined
  #delete: StatementSyncInstance | undefined

  constructor(file: DatabaseSyncInstance, name: string, columns: readonly string[]) {
    this.columns = columns
    this.#file = file
    this.#name = name
    this.#names = tableColumns(columns).map(quoteIdentifier)
  }

  /** Whether the file has the table with all its columns. A user may have dropped or renamed some. */
  isIntact(): boolean {
    const found = this.#file.prepare('SELECT name FROM pragma_table_info(?)').all(this.#name)
    const names = new Set(found.map(({ name }) => quoteIdentifier(String(name))))
    return [quoteIdentifier(DATABASE_COLUMN), ...this.#names].every((name) => names.has(name))
  }

  /**
   * Creates the table. It replaces an earlier table, and keeps the indexes and triggers that still fit.
   * @returns the names of those that do not fit
   */
  create(): readonly string[] {
    const table = quoteIdentifier(this.#name)
    const added = this.#file
      .prepare(
        "SELECT name, sql FROM sqlite_schema WHERE type IN ('index', 'trigger') AND tbl_name = ? COLLATE NOCASE AND sql NOT NULL",
      )
      .all(this.#name)
    // The columns have no type, because a type would make SQLite convert values: '007' would become 7.
    const columns = [`${quoteIdentifier(DATABASE_COLUMN)} TEXT NOT NULL`, ...this.#names]
    this.#file.exec(`DROP TABLE IF EXISTS ${table}; CREATE TABLE ${table} (${columns.join(', ')})`)
    const lost = added.filter(({ sql }) => !this.#succeeds(String(sql)))
    this.#file.exec(
      `CREATE INDEX IF NOT EXISTS dbcluster_by_database ON ${table} (${quoteIdentifier(DATABASE_COLUMN)})`,
    )
    return lost.map(({ name }) => String(name))
  }

  /** Removes the rows of a database. */
  remove(database: string): void {
    this.#delete ??= this.#file.prepare(
      `DELETE FROM ${quoteIdentifier(this.#name)} WHERE ${quoteIdentifier(DATABASE_COLUMN)} = ?`,
    )
    this.#delete.run(database)
  }

  /** Adds rows of a database. */
  add(database: string, { values, reals }: TypedRows): void {
    const wholeReals = new Set(reals)
    this.#insert ??= this.#prepareInsert(this.#names.map(() => '?'))
    for (const [at, row] of values.entries()) {
      const insert = row.some(hasNul)
        ? this.#prepareInsert(row.map((value) => (hasNul(value) ? 'CAST(? AS TEXT)' : '?')))
        : this.#insert
      insert.run(
        database,
        ...row.map((value, column) => (wholeReals.has(at * row.length + column) ? value : toBound(value))),
      )
    }
  }

  #prepareInsert(parameters: readonly string[]): StatementSyncInstance {
    const names = [quoteIdentifier(DATABASE_COLUMN), ...this.#names]
    return this.#file.prepare(`INSERT INTO ${quoteIdentifier(this.#name)} (${names}) VALUES (${['?', ...parameters]})`)
  }

  #succeeds(sql: string): boolean {
    try {
      this.#file.exec(sql)
      return true
    } catch (error) {
      if ((error as { readonly sqliteCodeName?: string }).sqliteCodeName === 'SQLITE_ERROR') return false
      throw error
    }
  }
}

const hasNul = (value: SqlValue): value is string => typeof value === 'string' && value.includes('\0')

/** The binding takes each number as a REAL, and cuts a text at its first U+0000. */
const toBound = (value: SqlValue): SqlValue => {
  if (isWhole(value)) return BigInt(value)
  return hasNul(value) ? Buffer.from(value) : value
}
