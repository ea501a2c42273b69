import { messageOf } from '../failure-of.js'
import type { Rehearsal, RehearsalInit } from '../jobs.js'
import { type Database, openDatabase } from '../open-database.js'

/** Runs statements on a copy, which must be discarded afterwards. Runs in its own process. */
export const rehearse = ({
  copy,
  statements,
  foreignKeys = false,
  goesOn = false,
  limits,
}: RehearsalInit): Rehearsal => {
  // The copy is that of a replica, and the defensive mode refuses some schemas that rqlited accepts.
  const database = openDatabase(copy, { enableForeignKeyConstraints: foreignKeys, defensive: false })
  const left = {
    rows: limits?.rowsMax ?? Number.POSITIVE_INFINITY,
    bytes: limits?.bytesMax ?? Number.POSITIVE_INFINITY,
  }
  let failed: Rehearsal['failed']
  try {
    // Without a journal, a failed statement leaves the file damaged.
    database.exec(`PRAGMA journal_mode = ${goesOn ? 'TRUNCATE' : 'OFF'}; BEGIN`)
    for (const [at, sql] of statements.entries()) {
      try {
        if (!fits(database, sql, left)) return { isTooLarge: true }
      } catch (error) {
        failed ??= { at, message: messageOf(error) }
        if (!goesOn) break
      }
    }
    return failed === undefined ? {} : { failed }
  } finally {
    database.close()
  }
}

/** Runs a statement and subtracts its rows and bytes from `left`. @returns false when a limit is exceeded */
const fits = (database: Database, sql: string, left: { rows: number; bytes: number }): boolean => {
  for (const row of database.prepare(sql).iterate() as Iterable<readonly unknown[]>) {
    left.rows -= 1
    for (const value of row) left.bytes -= typeof value === 'string' || value instanceof Uint8Array ? value.length : 1
    if (left.rows < 0 || left.bytes < 0) return false
  }
  return true
}
