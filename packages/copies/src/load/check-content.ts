import { DbClusterError } from '@dbcluster/protocol'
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

/** @throws DbClusterError `IMPORT_REFUSED` with all findings */
export const refuseFindings = (findings: readonly Finding[]): void => {
  if (findings.length === 0) return
  const lines = findings.map(
    ({ where, message, hint }) => `${where}: ${message}${hint === undefined ? '' : `. ${hint}`}`,
  )
  throw new DbClusterError('IMPORT_REFUSED', `replicas cannot keep all of this file:\n${lines.join('\n')}`, {
    hint: 'correct this in the database that the file came from, and make the file anew',
    details: { findings },
  })
}
