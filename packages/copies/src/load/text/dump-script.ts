import { DbClusterError } from '@dbcluster/protocol'
import {
  createSqlPlanner,
  isRead,
  originalDefinition,
  quoteIdentifier,
  READER_ENGINE,
  type SqlPlanner,
} from '@dbcluster/sql'
import { messageOf } from '../../failure-of.js'
import { type Database, rowsOf } from '../../open-database.js'
import { addLoadingFunctions, LackingFunctions } from '../../schema/lacking-functions.js'
import { randomRowidNote, withoutRandomRowid } from '../../schema/random-rowid.js'
import { checkSchemaSize, fitsSchema, type SchemaSize } from '../../schema/schema-size.js'
import { dialectOf } from '../../schema/stored-schema.js'
import type { OnNote } from '../../text/line-error.js'
import { DoubtfulRows, mayBeShadow } from './doubtful-rows.js'
import { DumpPragmas } from './dump-pragmas.js'
import { RowBatch } from './row-batch.js'
import { headOf, ownTableOf, type SystemTable, systemTableOf } from './system-tables.js'

/** The beginning of INSERTs, and what to do with their rows. */
interface Head {
  readonly sql: string
  readonly table: SystemTable | 'application'
  readonly target: string
  /** Whether the import may leave its table out. */
  readonly isDoubtful: boolean
}

/**
 * Runs the statements of a SQL text, each only if an application could send it. Beside these it understands what dumps are made
 * of: their transaction, a few PRAGMAs, and how they define virtual tables.
 */
export class DumpScript {
  readonly #database: Database
  readonly #planner: SqlPlanner
  readonly #dialect = dialectOf(READER_ENGINE)
  readonly #lacking = new LackingFunctions()
  readonly #batch: RowBatch
  readonly #heads = new Map<string, Head>()
  /** Virtual tables whose content is loaded through their shadow tables. Some dumps contain it twice. */
  readonly #virtual = new Set<string>()
  /** Triggers whose table or view comes later: D1 sorts definitions by their type. */
  readonly #early: string[] = []
  readonly #skipped = new Set<string>()
  readonly #pragmas: DumpPragmas
  readonly #doubtful = new DoubtfulRows()
  readonly #onNote: OnNote
  /** An estimate. It says when to measure the schema. */
  #size: SchemaSize = { objects: 0, chars: 0 }

  constructor(database: Database, sqlMaxBytes: number, onNote: OnNote) {
    this.#onNote = onNote
    this.#database = database
    addLoadingFunctions(database)
    this.#planner = createSqlPlanner({ sqlMaxBytes })
    this.#pragmas = new DumpPragmas(database, this.#planner)
    this.#batch = new RowBatch((sql) => this.#pragmas.insert(sql))
  }

  /** Tables of dbcluster and rqlite whose definitions or rows were skipped. */
  get skippedTables(): readonly string[] {
    return [...this.#skipped]
  }

  /** An INSERT of literals. @param bytes its head up to VALUES, one character for each byte */
  insert(bytes: string, values: string, offset: number): void {
    const { sql, table, target, isDoubtful } = this.#heads.get(bytes) ?? this.#checkHead(bytes)
    if (isDoubtful) {
      this.#batch.flush()
      this.#doubtful.insert(target, offset, () => this.#pragmas.insert(sql + values))
    } else if (table === 'application' || table === 'statistics') this.#batch.add(sql, { values, offset })
    else if (table === 'definitions') this.#defineVirtualTable(values)
  }

  /** Any other statement, without its semicolon. */
  statement(text: string, offset: number): void {
    this.#batch.flush()
    // The first line of what `sqlite3 FILE .recover` writes.
    const sql = text.replace(/^\.dbconfig [^\n]*\n\s*/, '')
    switch (/^\w+/.exec(sql)?.[0].toUpperCase()) {
      case 'BEGIN':
        return this.#pragmas.begin()
      case 'COMMIT':
      case 'END':
        return this.#pragmas.commit()
      case 'ROLLBACK':
        throw incomplete('it ends with ROLLBACK, as sqlite3 writes it when it could not read all')
      case 'PRAGMA':
        return this.#pragmas.run(sql)
      default:
        return this.#run(sql, offset)
    }
  }

  /** Ends the text. @param rest what stands behind the last semicolon */
  finish(rest: string, offset: number): void {
    const isCut = this.#pragmas.isInTransaction && rest !== '' && !/^(?:COMMIT|END)\b/i.test(rest)
    if (isCut) throw incomplete('it ends in the middle of a statement')
    if (rest !== '') this.statement(rest, offset)
    this.#batch.flush()
    if (this.#pragmas.isInTransaction) throw incomplete('its transaction has no COMMIT')
    for (const trigger of this.#early) this.#database.exec(trigger)
    this.#doubtful.finish(this.#database, this.#onNote)
  }

  #checkHead(bytes: string): Head {
    const sql = Buffer.from(bytes, 'latin1').toString()
    const system = systemTableOf(sql)
    this.#noteSkipped(sql)
    const { target = '' } = system === undefined ? this.#planner.plan(`${sql}(NULL)`) : {}
    const table = system ?? (this.#virtual.has(target) ? 'other' : 'application')
    const head: Head = { sql, table, target, isDoubtful: table === 'application' && mayBeShadow(target) }
    this.#heads.set(bytes, head)
    return head
  }

  #run(written: string, offset: number): void {
    const text = withoutRandomRowid(written)
    const head = headOf(text)
    // A database whose last table with AUTOINCREMENT was dropped still has the table of its counters.
    if (/^(?:CREATE|DELETE)\b[^(]*\bsqlite_sequence\b/i.test(head)) this.#database.exec(MAKE_SEQUENCE)
    if (systemTableOf(head) !== undefined) return this.#noteSkipped(head)
    const plan = this.#planner.plan(originalDefinition(text))
    if (plan.parameters.count > 0) {
      throw new DbClusterError('SQL_ERROR', 'the statement has parameters, and a file has no values for them')
    }
    if (isRead(plan) || plan.verb === 'VACUUM') return
    if (plan.verb === 'CREATE TABLE' && this.#isShadow(plan.target)) return this.#emptyShadow(plan.target ?? '')
    const { target = '' } = plan
    if (text !== written) this.#onNote(randomRowidNote(target))
    if (plan.isInsert && mayBeShadow(target))
      return this.#doubtful.insert(target, offset, () => this.#pragmas.insert(plan.sql))
    if (plan.isInsert) return this.#pragmas.insert(plan.sql)
    if (plan.kind === 'ddl') this.#lacking.standIn(this.#database, plan.sql, target)
    try {
      // The rows of an export have passed their CHECK constraints with the digits that replicas give a REAL.
      this.#database.exec(plan.verb === 'CREATE TABLE' ? this.#dialect.rewrite({ plan }).plan.sql : plan.sql)
    } catch (error) {
      if (plan.verb !== 'CREATE TRIGGER' || !messageOf(error).startsWith('no such table')) throw error
      this.#early.push(plan.sql)
    }
    if (plan.verb.startsWith('CREATE')) this.#countDefinition(plan.sql)
  }

  /** Each CREATE takes SQLite longer than the one before, so a schema that is too large is refused before the text ends. */
  #countDefinition(sql: string): void {
    const size = { objects: this.#size.objects + 1, chars: this.#size.chars + sql.length }
    this.#size = fitsSchema(size) ? size : checkSchemaSize(this.#database)
  }

  #noteSkipped(sql: string): void {
    const name = ownTableOf(sql)
    if (name !== undefined) this.#skipped.add(name)
  }

  /** Whether this is a shadow table, in which a virtual table stores its content. */
  #isShadow(table: string | undefined): boolean {
    const sql = `SELECT 1 FROM pragma_table_list WHERE schema = 'main' AND type = 'shadow' AND lower(name) = lower(?)`
    return rowsOf(this.#database, sql, table).length > 0
  }

  /** rqlite writes the rows of a full-text table, and then once more as the tables behind it. These have the rowids, too. */
  #emptyShadow(table: string): void {
    // What the module still has in memory must be written before, not after.
    this.#database.exec(`COMMIT; BEGIN; DELETE FROM ${quoteIdentifier(table)}`)
  }

  /** `INSERT INTO sqlite_schema …`, by which dumps define a virtual table without its first rows: those come later. */
  #defineVirtualTable(values: string): void {
    this.#batch.flush()
    const [row = []] = rowsOf(this.#database, `VALUES${values}`)
    const [type, name = '', , , sql = ''] = row.map(String)
    const plan = this.#planner.plan(sql)
    if (type !== 'table' || plan.verb !== 'CREATE VIRTUAL TABLE' || plan.target !== name) {
      throw new DbClusterError('SQL_FORBIDDEN', 'only a virtual table can be written into sqlite_schema', {
        hint: 'write CREATE statements for everything else',
      })
    }
    this.#database.exec('PRAGMA writable_schema = ON')
    this.#database
      .prepare('INSERT INTO sqlite_schema (type, name, tbl_name, rootpage, sql) VALUES (?, ?, ?, 0, ?)')
      .run(type, name, name, plan.sql)
    this.#database.exec('PRAGMA writable_schema = OFF')
    this.#virtual.add(name)
  }
}

const MAKE_SEQUENCE =
  'CREATE TABLE _dbcluster_counted (id INTEGER PRIMARY KEY AUTOINCREMENT); DROP TABLE _dbcluster_counted'

const incomplete = (why: string): DbClusterError =>
  new DbClusterError('FILE_INVALID', `the SQL is incomplete: ${why}`, { hint: 'save or export the file again' })
