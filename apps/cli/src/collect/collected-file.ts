import type { ChangePage, DatabaseChange } from '@dbcluster/client'
import { DbClusterError, isStatementFailure } from '@dbcluster/protocol'
import type { DatabaseSyncInstance, StatementSyncInstance } from '@photostructure/sqlite'
import { listed } from '../terminal/listed.js'
import { BUSY_TIMEOUT_MS, type FileHeader } from './file-format.js'
import { isBusy } from './lock-file.js'
import { RowsTable } from './rows-table.js'
import { COLUMNS_MAX } from './table-columns.js'

/** Why the file lacks the present rows of a database. A row of `dbcluster_errors`. */
export interface Failure {
  readonly database: string
  /** `unread`: earlier rows stay. `query`: the query fails in the present data. `columns`: the result does not fit the table. */
  readonly kind: 'unread' | 'query' | 'columns'
  readonly code: string
  readonly message: string
}

/** The table got the columns that most databases give. */
export interface NewColumns {
  readonly columns: readonly string[]
  /** The user's indexes and triggers that needed a column that is gone. */
  readonly dropped: readonly string[]
}

/** The rows, positions and failures in an open file. Each method is one transaction. After an error, only close the file. */
export class CollectedFile {
  readonly #file: DatabaseSyncInstance
  readonly #tableName: string
  readonly #statements = new Map<string, StatementSyncInstance>()
  #table: RowsTable | undefined
  /** The databases that have failed in the present pass without a position. */
  readonly #unread = new Set<string>()
  /** False only if no database has other columns than the table. It spares a pass the count of the databases. */
  #mayHaveOtherColumns: boolean
  /** Whether the end of this pass sets `updated_at`. The first pass sets it, and so does each pass that changes the file. */
  #isTouched = true

  constructor(file: DatabaseSyncInstance, { table, columns }: Pick<FileHeader, 'table' | 'columns'>) {
    this.#file = file
    this.#tableName = table
    this.#table = columns === null ? undefined : new RowsTable(file, table, JSON.parse(columns))
    this.#mayHaveOtherColumns = this.failures().length > 0
  }

  /** False if the user has dropped or renamed the table, or one of its columns. */
  isIntact(): boolean {
    return this.#table?.isIntact() ?? true
  }

  /** The position of each database. */
  positions(): readonly (readonly [database: string, position: string])[] {
    // One JSON text loads several times as fast as thousands of rows.
    const sql = 'SELECT json_group_array(json_array(database, position)) AS list FROM dbcluster_databases'
    return JSON.parse(this.#prepared(sql).get().list)
  }

  /** The databases whose present rows the file lacks, in the order of their names. */
  failures(): readonly Failure[] {
    return this.#prepared('SELECT * FROM dbcluster_errors ORDER BY database').all() as Failure[]
  }

  /** Whether the last pass has ended without failures, and no later pass has changed rows. */
  isComplete(): boolean {
    return this.#prepared('SELECT is_complete FROM dbcluster_collect').get().is_complete === 1
  }

  /** Stores a page. @returns the new columns, if the pass ended with a change of the table. Then begin a new feed from {@link positions} */
  apply({ changes, positions, isLast }: ChangePage<unknown>): NewColumns | undefined {
    if (changes.length === 0 && positions.size === 0 && !isLast) return undefined
    this.#file.exec('BEGIN IMMEDIATE')
    for (const change of changes) this.#applyChange(change)
    for (const [database, position] of positions)
      this.#run('UPDATE dbcluster_databases SET position = ? WHERE database = ?', position, database)
    if (changes.length > 0) this.#run('UPDATE dbcluster_collect SET is_complete = 0 WHERE is_complete')
    const newColumns = isLast ? this.#endPass() : undefined
    this.#file.exec('COMMIT')
    return newColumns
  }

  /**
   * Removes what is left of deleted databases from the bytes of the file, and empties the write-ahead log.
   * `secure_delete` is not enough: when SQLite moves a row to another page, a copy can stay in the unused part of the first page.
   * @param waitMs how long to wait for other programs. The log cannot be emptied while one of them is in a transaction
   * @returns false if bytes of a deleted database may be left
   */
  wipe(waitMs: number): boolean {
    if (this.#prepared('SELECT needs_vacuum FROM dbcluster_collect').get().needs_vacuum === 0) return true
    this.#file.exec(`PRAGMA busy_timeout = ${waitMs}`)
    try {
      // The first checkpoint finds a reader early. Otherwise each try would add a copy of the whole file to the log.
      if (!this.#emptyLog()) return false
      // ANALYZE keeps samples of the indexed values.
      if (this.#prepared("SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_stat4'").get() !== undefined)
        this.#file.exec('DELETE FROM sqlite_stat4')
      this.#file.exec('VACUUM')
      if (!this.#emptyLog()) return false
      this.#run('UPDATE dbcluster_collect SET needs_vacuum = 0')
      return true
    } catch (error) {
      if (isBusy(error)) return false
      throw error
    } finally {
      this.#file.exec(`PRAGMA busy_timeout = ${BUSY_TIMEOUT_MS}`)
    }
  }

  #emptyLog(): boolean {
    return this.#file.prepare('PRAGMA wal_checkpoint(TRUNCATE)').get().busy === 0
  }

  #applyChange(change: DatabaseChange<unknown>): void {
    const { database } = change
    if ('error' in change && change.error !== undefined) {
      if (change.position === undefined) this.#unread.add(database)
      else this.#reset(database, change.position)
      this.#fail(database, isStatementFailure(change.error) ? 'query' : 'unread', change.error)
      return
    }
    this.#isTouched = true
    this.#run('DELETE FROM dbcluster_errors WHERE database = ?', database)
    if (change.change === 'deleted') {
      this.#table?.remove(database)
      this.#run('DELETE FROM dbcluster_databases WHERE database = ?', database)
      this.#run('UPDATE dbcluster_collect SET needs_vacuum = 1')
      return
    }
    const { position, result } = change
    if (result === undefined) throw new DbClusterError('INTERNAL', `the change of ${database} has no result`)
    if (result.columns.length > COLUMNS_MAX) {
      this.#reset(database, position)
      const message = `its result has ${result.columns.length} columns, and the table can take ${COLUMNS_MAX}`
      this.#fail(database, 'columns', { code: 'RESULT_TOO_LARGE', message })
      return
    }
    if (this.#table === undefined) this.#createTable(result.columns)
    const columns = JSON.stringify(result.columns)
    const fits = columns === JSON.stringify(this.#table?.columns)
    this.#reset(database, position, fits ? null : columns)
    if (fits) this.#table?.add(database, result)
    else this.#failForColumns(database, columns)
  }

  /** Removes the rows of a database, and stores its position. */
  #reset(database: string, position: string, otherColumns: string | null = null): void {
    this.#table?.remove(database)
    const sql = `INSERT INTO dbcluster_databases VALUES (?, ?, ?)
      ON CONFLICT DO UPDATE SET position = excluded.position, other_columns = excluded.other_columns`
    this.#run(sql, database, position, otherColumns)
  }

  #fail(database: string, kind: Failure['kind'], { code, message }: Pick<Failure, 'code' | 'message'>): void {
    const sql = `INSERT INTO dbcluster_errors VALUES (?, ?, ?, ?)
      ON CONFLICT DO UPDATE SET kind = excluded.kind, code = excluded.code, message = excluded.message`
    this.#run(sql, database, kind, code, message)
  }

  #failForColumns(database: string, columns: string): void {
    this.#mayHaveOtherColumns = true
    const message = `its columns are (${listed(JSON.parse(columns))}), but the table has (${listed(this.#table?.columns ?? [])})`
    this.#fail(database, 'columns', { code: 'CONFLICT', message })
  }

  #endPass(): NewColumns | undefined {
    // The feed reports a failing database in every pass. So the others are readable and unchanged, or gone.
    const sql = `SELECT database, other_columns FROM dbcluster_errors LEFT JOIN dbcluster_databases USING (database)
      WHERE kind = 'unread' OR position IS NULL`
    for (const { database, other_columns: columns } of this.#prepared(sql).all()) {
      if (this.#unread.has(database)) continue
      this.#isTouched = true
      if (columns === null) this.#run('DELETE FROM dbcluster_errors WHERE database = ?', database)
      else this.#failForColumns(database, columns)
    }
    this.#unread.clear()
    const newColumns = this.#mayHaveOtherColumns ? this.#followMajority() : undefined
    if (newColumns !== undefined) return newColumns
    this.#run('UPDATE dbcluster_collect SET is_complete = NOT EXISTS (SELECT 1 FROM dbcluster_errors)')
    if (this.#isTouched) this.#run('UPDATE dbcluster_collect SET updated_at = ?', new Date().toISOString())
    this.#isTouched = false
    return undefined
  }

  /** Gives the table the columns that most databases have, so that `SELECT *` outlasts a migration. A tie changes nothing. */
  #followMajority(): NewColumns | undefined {
    const withResult = "database NOT IN (SELECT database FROM dbcluster_errors WHERE kind = 'query')"
    const groups = this.#prepared(`SELECT other_columns AS columns FROM dbcluster_databases WHERE ${withResult}
      GROUP BY other_columns ORDER BY count(*) DESC, other_columns`).all()
    this.#mayHaveOtherColumns = groups.some(({ columns }) => columns !== null)
    const winner: string | null = groups[0]?.columns ?? null
    if (winner === null) return undefined
    const old = JSON.stringify(this.#table?.columns)
    const columns: readonly string[] = JSON.parse(winner)
    const dropped = this.#createTable(columns)
    // Without positions, the next feed reads these databases again. It cannot report their deletion, so the file is wiped now.
    const winners = 'SELECT database FROM dbcluster_databases WHERE other_columns = ?'
    this.#run(`DELETE FROM dbcluster_errors WHERE database IN (${winners})`, winner)
    this.#run('DELETE FROM dbcluster_databases WHERE other_columns = ?', winner)
    this.#run('UPDATE dbcluster_collect SET is_complete = 0, needs_vacuum = 1')
    this.#run(`UPDATE dbcluster_databases SET other_columns = ? WHERE other_columns IS NULL AND ${withResult}`, old)
    for (const row of this.#prepared('SELECT * FROM dbcluster_databases WHERE other_columns NOT NULL').all())
      this.#failForColumns(row.database, row.other_columns)
    return { columns, dropped }
  }

  #createTable(columns: readonly string[]): readonly string[] {
    this.#table = new RowsTable(this.#file, this.#tableName, columns)
    this.#run('UPDATE dbcluster_collect SET columns = ?', JSON.stringify(columns))
    return this.#table.create()
  }

  #run(sql: string, ...values: readonly (string | null)[]): void {
    this.#prepared(sql).run(...values)
  }

  #prepared(sql: string): StatementSyncInstance {
    const statement = this.#statements.get(sql) ?? this.#file.prepare(sql)
    this.#statements.set(sql, statement)
    return statement
  }
}
