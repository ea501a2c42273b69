import { DbClusterError, isDbClusterError } from '@dbcluster/protocol/client'
import type { CallOptions } from '../caller.js'
import type { Database, TransactionResult } from '../database.js'
import type { PeekOptions } from '../database-options.js'
import type { StatementInput } from '../statements.js'
import { lineAt, positionText } from './file-error.js'
import { countOrphans, findMismatches, isMismatch } from './orphans.js'
import { markAdopted, type OtherRecord } from './other-records.js'
import type { CheckedMigration, PreparedMigration } from './prepare-migration.js'

/** What a database has recorded in its table `dbcluster_migrations`: the hash of each migration, by its name. */
export type Ledger = ReadonlyMap<string, string>

const CREATE = `CREATE TABLE IF NOT EXISTS dbcluster_migrations (
  name TEXT PRIMARY KEY, sha256 TEXT NOT NULL, applied_at TEXT NOT NULL
) WITHOUT ROWID`
const NOW = "strftime('%Y-%m-%dT%H:%M:%SZ', 'now')"

/**
 * Fails, on NOT NULL, unless the table has as many rows as the caller has read. So of two runners only one applies a migration,
 * also if they have different files, and a request may be sent again after an unknown outcome.
 */
const claim = (name: string, known: number, value: string): StatementInput => [
  `INSERT INTO dbcluster_migrations (name, sha256, applied_at)
  VALUES (?, CASE (SELECT count(*) FROM dbcluster_migrations) WHEN ? THEN ${value} END, ${NOW})`,
  [name, known],
]

/** Statements of a migration's transaction before those of its file. */
const OWN_BEFORE = 2

/** Reads the ledger of a database. It is empty if the database has no such table. */
export const readLedger = async (db: Database, options: PeekOptions): Promise<Ledger> => {
  const read = async (): Promise<Ledger> => {
    const { values } = await db.query('SELECT name, sha256 FROM dbcluster_migrations ORDER BY name', [], options)
    return new Map(values.map(([name, sha256]) => [String(name), String(sha256)]))
  }
  try {
    return await read()
  } catch (error) {
    if (!isDbClusterError(error) || error.code !== 'SQL_ERROR') throw error
    const { values } = await db.query("SELECT 1 FROM sqlite_schema WHERE name = 'dbcluster_migrations'", [], options)
    // Another runner may have created it in between.
    return values.length === 0 ? new Map() : await read()
  }
}

/** Whether a database has tables of its user. */
export const hasTables = async (db: Database, options: PeekOptions): Promise<boolean> =>
  (await db.schema(options)).tables.some(({ name }) => name !== 'dbcluster_migrations')

/** Records migrations without running them, or gives recorded ones their present hash. */
export const record = (
  db: Database,
  migrations: readonly PreparedMigration[],
  { ledger, adopted, ...options }: CallOptions & { readonly ledger: Ledger; readonly adopted: readonly OtherRecord[] },
) => {
  const added = migrations.filter(({ name }) => !ledger.has(name))
  const rows = JSON.stringify(migrations.map(({ name, sha256 }) => [name, sha256]))
  const upsert = `INSERT INTO dbcluster_migrations (name, sha256, applied_at)
    SELECT value->>0, value->>1, ${NOW} FROM json_each(?) WHERE true ON CONFLICT (name) DO UPDATE SET sha256 = excluded.sha256`
  const guard = added.slice(0, 1).map(({ name }) => claim(name, ledger.size, "''"))
  return db.transaction([CREATE, ...guard, [upsert, [rows]], ...adopted.map(markAdopted)], options)
}

/**
 * Runs a migration and records it, in one transaction. Without foreign keys, the transaction fails if it leaves more rows without
 * a parent than it has found. Until its end, `sha256` holds the number of those that it has found.
 * @returns also `notes` about the tables that it has left out of that count
 * @throws DbClusterError as the nodes answer; {@link explainFailure} adds the position
 */
export const run = async (
  db: Database,
  migration: CheckedMigration,
  { ledger, ...options }: CallOptions & { readonly ledger: Ledger },
): Promise<TransactionResult & { readonly notes?: readonly string[] }> => {
  const { name, sha256, statements, foreignKeys, file } = migration
  const send = (before: string, after = countOrphans([])): Promise<TransactionResult> => {
    const hash = foreignKeys ? '?' : `CASE WHEN ${after} <= CAST(sha256 AS INTEGER) THEN ? END`
    const finish: StatementInput = [`UPDATE dbcluster_migrations SET sha256 = ${hash} WHERE name = ?`, [sha256, name]]
    const all = [CREATE, claim(name, ledger.size, before), ...statements.map(({ sql }) => sql), finish]
    return db.transaction(all, { foreignKeys, ...options })
  }
  if (foreignKeys) return await send('0')
  try {
    return await send(countOrphans([]))
  } catch (error) {
    if (!isMismatch(error) || !failedAtClaim(error)) throw error
  }
  const mismatches = await findMismatches(db, migration, options)
  // The others must be repaired, and have no orphans then.
  const untouched = mismatches.filter(({ isTouched }) => !isTouched)
  const notes = untouched.map(({ table, message }) => `${file} did not check ${table} for orphans: ${message}`)
  return { notes, ...(await send(countOrphans(mismatches), countOrphans(untouched))) }
}

const failedAtClaim = (error: unknown): boolean => isDbClusterError(error) && error.statementIndex === 1

/** The error of {@link run} with the file, and the line if a statement of the file has failed. */
export const explainFailure = (migration: PreparedMigration, cause: DbClusterError): DbClusterError => {
  const { name, file, statements } = migration
  const statement = statements[(cause.statementIndex ?? -1) - OWN_BEFORE]
  const offset = Number(cause.details?.offset ?? 0)
  const line = statement ? statement.line + lineAt(statement.sql, offset) - 1 : cause.details?.line
  const position = { file, ...(typeof line === 'number' && { line }) }
  const { code, message, hint } = (!migration.foreignKeys && ownFailure(migration, cause)) || cause
  return new DbClusterError(code, `${positionText(position)}: ${message.replace(/ \(at character \d+\)$/, '')}`, {
    hint,
    details: { ...cause.details, migration: name, ...position },
    requestId: cause.requestId,
    cause,
  })
}

/** What it means if the nodes refuse something that was added to a migration without foreign keys. */
const ownFailure = ({ statements }: PreparedMigration, cause: DbClusterError): DbClusterError | undefined => {
  const { code, statementIndex, message } = cause
  if (code === 'SQLITE_CONSTRAINT_NOTNULL' && statementIndex === OWN_BEFORE + statements.length) {
    return new DbClusterError('SQLITE_CONSTRAINT_FOREIGNKEY', 'it would leave rows whose foreign key has no parent', {
      hint: 'foreign keys are off in this file, so ON DELETE CASCADE does nothing: copy all rows into the new table, or delete the rows that refer to the others',
    })
  }
  if (isMismatch(cause) && statementIndex === OWN_BEFORE + statements.length) {
    return new DbClusterError(code, message, {
      hint: 'give the columns that this foreign key refers to a unique index, in this file or an earlier one',
    })
  }
  return undefined
}
