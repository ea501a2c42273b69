import { DbClusterError, isDbClusterError } from '@dbcluster/protocol/client'
import type { Database } from '../database.js'
import type { PeekOptions } from '../database-options.js'
import { compare, listed, type MigrationRules, type MigrationStatus } from './compare.js'
import { positionText } from './file-error.js'
import { hasTables, type Ledger, readLedger } from './ledger.js'
import { type OtherRecord, readOtherRecords, readSchemaNames, type SchemaNames } from './other-records.js'
import type { CheckedMigration } from './prepare-migration.js'
import { quoted } from './table-changes.js'

/** How a database stands to the migrations. */
export interface Inspection {
  readonly ledger: Ledger
  readonly status: MigrationStatus
  /** The records of other tools that name applied migrations. */
  readonly adopted: readonly OtherRecord[]
}

/** What is compared. */
export interface Inspected {
  readonly db: Database
  readonly list: readonly CheckedMigration[]
  readonly rules: MigrationRules
  readonly read: PeekOptions
}

const BASELINE_HINT = 'name the last file that the database already has: --baseline FILE, in the SDK baseline'

/** Reads which migrations a database has, from its ledger and from the records of other tools. One read if it lacks none. */
export const inspect = async (inspected: Inspected): Promise<Inspection> => {
  const { db, read } = inspected
  const ledger = await readLedger(db, read)
  if (ledger.size > 0) return await withLedger(inspected, ledger)
  const first = withoutLedger(inspected)
  await first.catch((error: unknown) => {
    if (!isDbClusterError(error) || error.code !== 'SQL_ERROR') throw error
  })
  // Another runner may have made, filled or dropped the tables between these reads. Then the ledger has a row by now.
  const now = await readLedger(db, read)
  return await (now.size > 0 ? withLedger(inspected, now) : first)
}

/** Inspects a database whose ledger has rows. Another tool may still be in use. @param names @default they are read if needed */
export const withLedger = async (
  { db, list, rules, read }: Inspected,
  ledger: Ledger,
  names?: SchemaNames,
): Promise<Inspection> => {
  const lacksNone = list.every(({ name }) => ledger.has(name))
  const records = lacksNone
    ? []
    : await readOtherRecords(db, { list, ...(names ?? (await readSchemaNames(db, read))) }, read)
  const adopted = records.filter(({ applied }) => applied.length > 0)
  const assumed = new Set(adopted.flatMap(({ applied }) => applied))
  return { ledger, adopted, status: compare(list, { ledger, assumed }, rules) }
}

const withoutLedger = async (inspected: Inspected): Promise<Inspection> => {
  const { db, list, rules, read } = inspected
  const names = list.map(({ name }) => name)
  const schema = await readSchemaNames(db, read)
  const records = await readOtherRecords(db, { list, ...schema }, read)
  const adopted = records.filter(({ applied }) => applied.length > 0)
  const hasBaseline = rules.baseline !== undefined && (await hasTables(db, read))
  const baseline = hasBaseline ? names.slice(0, names.indexOf(rules.baseline) + 1) : []
  const assumed = new Set([...baseline, ...adopted.flatMap(({ applied }) => applied)])
  const ledger: Ledger = new Map()
  const status = compare(list, { ledger, assumed }, rules)
  if (hasBaseline || status.pending.length === 0) return { ledger, adopted, status }
  const mayDrop = status.toRecord.length > 0 || rules.allowDrop === true
  const conflict = doubtOf(records, inspected) ?? (mayDrop ? undefined : await lossOf(schema.tables, inspected))
  return { ledger, adopted, status: { ...status, ...(conflict && { conflict }) } }
}

const doubtOf = (records: readonly OtherRecord[], { list, rules }: Inspected): DbClusterError | undefined => {
  const names = new Set(list.map(({ name }) => name))
  for (const { table, applied, doubt } of records) {
    if (doubt !== undefined) return new DbClusterError('CONFLICT', doubt, { hint: BASELINE_HINT, details: { table } })
    const missing = applied.filter((name) => !names.has(name))
    if (missing.length === 0 || rules.allowMissing === true) continue
    return new DbClusterError('CONFLICT', `${table} has ${listed(missing)}, which the migrations lack`, {
      hint: `bring the file back as it was, or ${BASELINE_HINT}`,
      details: { table, missing },
    })
  }
  return undefined
}

/** Checks all files before the first one runs: after that one, the database has a ledger. */
const lossOf = async (
  tables: ReadonlySet<string>,
  { db, list, read }: Inspected,
): Promise<DbClusterError | undefined> => {
  const presentNames = new Map([...tables].flatMap((table) => (table.startsWith('sqlite_') ? [] : [[table, table]])))
  for (const { file, change } of list.flatMap(({ file, changes }) => changes.map((change) => ({ file, change })))) {
    const { kind, line } = change
    const table = presentNames.get(change.table)
    if (table === undefined || (kind !== 'rename' && kind !== 'drop' && kind !== 'empty')) continue
    presentNames.delete(change.table)
    if (change.kind === 'rename') presentNames.set(change.to, table)
    else if ((await db.query(`SELECT 1 FROM ${quoted(table)} LIMIT 1`, [], read)).values.length > 0) {
      const message = `${positionText({ file, line })} would remove the rows of ${table}, and this database has no record of the files that it already has`
      const hint = `${BASELINE_HINT}; if it has none of them: --allow-drop, in the SDK allowDrop`
      return new DbClusterError('CONFLICT', message, { hint, details: { table, file, line } })
    }
  }
  return undefined
}
