import { DbClusterError } from '@dbcluster/protocol'
import { messageOf } from '../failure-of.js'
import { type Database, rowsOf } from '../open-database.js'
import type { Finding } from '../schema/stored-schema.js'

/** Broken rows that the error lists; it counts the others. */
const ROWS_MAX = 10

/** @throws DbClusterError `FILE_INVALID` when tables and indexes contradict each other */
export const refuseDamage = (database: Database): void => {
  const damage = rowsOf<[string]>(database, `PRAGMA integrity_check(${ROWS_MAX})`).flat()
  if (damage[0] === 'ok') return
  throw new DbClusterError('FILE_INVALID', `the database is damaged: ${damage.join('; ')}`, {
    hint: 'let `sqlite3 FILE .recover` write what is left as SQL, and import that',
  })
}

/** @throws DbClusterError `IMPORT_REFUSED` with all findings, including rows whose foreign keys have no parent */
export const refuseFindings = (database: Database, ofSchema: readonly Finding[]): void => {
  const findings = [...ofSchema, ...danglingReferences(database)]
  if (findings.length === 0) return
  const lines = findings.map(
    ({ where, message, hint }) => `${where}: ${message}${hint === undefined ? '' : `. ${hint}`}`,
  )
  throw new DbClusterError('IMPORT_REFUSED', `replicas cannot keep all of this file:\n${lines.join('\n')}`, {
    hint: 'correct this in the database that the file came from, and make the file anew',
    details: { findings },
  })
}

const danglingReferences = (database: Database): readonly Finding[] => {
  try {
    const rows = rowsOf<[string, bigint | null, string]>(
      database,
      `SELECT "table", rowid, parent FROM pragma_foreign_key_check LIMIT ${ROWS_MAX}`,
    )
    return rows.map(([table, rowid, parent]) => ({
      where: rowid === null ? `a row of "${table}"` : `row ${rowid} of "${table}"`,
      message: `its foreign key names a row of "${parent}" that does not exist`,
    }))
  } catch (error) {
    return [{ where: 'foreign keys', message: messageOf(error) }]
  }
}
