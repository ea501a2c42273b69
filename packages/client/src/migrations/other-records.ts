import type { Database } from '../database.js'
import type { PeekOptions } from '../database-options.js'
import type { Row } from '../results.js'
import { nameOf } from './migration-sources.js'
import type { CheckedMigration } from './prepare-migration.js'
import { folded, quoted } from './table-changes.js'

/** What another tool has recorded in a database. */
export interface OtherRecord {
  readonly table: string
  /** Names of migrations, also of those that are not among the given ones. */
  readonly applied: readonly string[]
  /** Why a database without a ledger cannot rely on this record. */
  readonly doubt?: string | undefined
}

/** The names of a database's tables and indexes, {@link folded}. */
export type SchemaNames = Readonly<Record<'tables' | 'indexes', ReadonlySet<string>>>

interface Format {
  readonly columns: readonly string[]
  read(rows: readonly Row[], list: readonly CheckedMigration[]): Omit<OtherRecord, 'table'>
}

const readWrangler: Format['read'] = (rows) => ({ applied: rows.map(({ name }) => nameOf(String(name))) })

/** Prisma writes its row first, and runs the file outside of a transaction. */
const readPrisma: Format['read'] = (rows) => {
  const begun = rows.filter((row) => row.rolled_back_at === null)
  const failed = begun.find((row) => row.finished_at === null)
  return {
    applied: begun.flatMap((row) => (row.finished_at === null ? [] : nameOf(String(row.migration_name)))),
    doubt:
      failed && `Prisma has not finished ${failed.migration_name} in this database, so a part of it may be applied`,
  }
}

/** Before version 1, Drizzle records no name: only the journal's time and the file's hash. Two files may share either. */
const readDrizzle: Format['read'] = (rows, list) => {
  const applied = new Set<string>()
  for (const { name, hash, created_at } of rows) {
    const ofTime = list.filter(({ journalMs }) => journalMs === Number(created_at))
    const ofText = list.filter(({ textHashes }) => textHashes.includes(String(hash)))
    const fitting =
      [ofTime.filter((one) => ofText.includes(one)), ofText, ofTime].find(({ length }) => length > 0) ?? []
    const found = fitting.find((one) => !applied.has(one.name)) ?? fitting[0]
    const unknown = `a file with the hash ${String(hash).slice(0, 12)} and the time ${created_at}`
    applied.add(typeof name === 'string' ? nameOf(name) : (found?.name ?? unknown))
  }
  return { applied: [...applied] }
}

const FORMATS: ReadonlyMap<string, Format> = new Map([
  ['d1_migrations', { columns: ['name'], read: readWrangler }],
  ['_prisma_migrations', { columns: ['migration_name', 'finished_at', 'rolled_back_at'], read: readPrisma }],
  ['__drizzle_migrations', { columns: ['hash', 'created_at'], read: readDrizzle }],
])

const ADOPTED = 'dbcluster_adopted_'
const KNOWN_TABLE =
  /^_*(?:(?:(?:schema|diesel_schema|sqlx|gorp|knex|kysely|django|yoyo|seaql|mikro_orm|libsql)_)?migrations?|(?:goose|micrate)_db_version|(?:flyway|refinery)_schema_history|schema_?version|alembic_version|atlas_schema_revisions|sequelizemeta|databasechangelog|efmigrationshistory|play_evolutions)$/
/** Most tools let their table be renamed. With one of these columns, a table that is named after migrations counts as a record. */
const RECORD_COLUMN = /^(?:applied_at|version|version_id|hash|checksum|batch)$/i

/** Reads the names in the schema. */
export const readSchemaNames = async (db: Database, read: PeekOptions): Promise<SchemaNames> =>
  schemaNamesOf((await db.query('SELECT type, name FROM sqlite_schema', [], read)).values)

/** @param values rows that begin with a type and a name */
export const schemaNamesOf = (values: readonly (readonly unknown[])[]): SchemaNames => {
  const of = (wanted: string) =>
    new Set(values.flatMap(([type, name]) => (type === wanted ? folded(String(name)) : [])))
  return { tables: of('table'), indexes: of('index') }
}

/** Reads the records of other tools. Empty ones are left out. */
export const readOtherRecords = async (
  db: Database,
  { list, tables, indexes }: SchemaNames & { readonly list: readonly CheckedMigration[] },
  read: PeekOptions,
): Promise<readonly OtherRecord[]> => {
  const records: OtherRecord[] = []
  for (const table of tables) {
    const format = FORMATS.get(table)
    const isKnown = format !== undefined || KNOWN_TABLE.test(table)
    if (table === 'dbcluster_migrations' || !(isKnown || table.includes('migration'))) continue
    const { rows } = await db.query(`SELECT * FROM ${quoted(table)}${format ? '' : ' LIMIT 2'}`, [], read)
    // goose begins its table with a row for version 0.
    const columns = Object.keys(rows.find((row) => row.version_id !== 0) ?? {})
    if (format?.columns.every((column) => columns.includes(column))) {
      const lost = `this database has lost its table dbcluster_migrations, and ${table} may be out of date`
      records.push({ table, ...format.read(rows, list), ...(indexes.has(ADOPTED + table) && { doubt: lost }) })
    } else if (columns.some((column) => isKnown || RECORD_COLUMN.test(column)))
      records.push({ table, applied: [], doubt: `another tool has recorded migrations in the table ${table}` })
  }
  return records
}

/**
 * The statement that marks a record as adopted. `drizzle-kit push` drops the ledger, and keeps its own table with its indexes.
 * That table lacks the files that were applied since, so it must not be adopted a second time.
 */
export const markAdopted = ({ table }: OtherRecord): string =>
  `CREATE INDEX IF NOT EXISTS ${ADOPTED}${table} ON ${table} (${FORMATS.get(table)?.columns[0]})`
