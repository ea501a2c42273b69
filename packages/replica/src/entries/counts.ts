import type { RqliteStatement } from '@dbcluster/rqlite'
import { firstCallOf, type StatementPlan } from '@dbcluster/sql'

/*
 * The counts of writes on rqlited's connection. A temporary table is in no snapshot and in no file, and a tenant can neither make
 * nor write one.
 */

/** Holds the row of {@link FORGET_ID}. */
export const TEMPORARY: RqliteStatement = {
  sql: 'CREATE TEMP TABLE IF NOT EXISTS _dbcluster_insert(id INTEGER PRIMARY KEY)',
}

/**
 * SQLite's last_insert_rowid keeps what an earlier insert left: an upsert that found its row, or an insert without rowid,
 * would report that id. So before an insert that may set none, the connection inserts a 0 of its own.
 */
export const FORGET_ID: RqliteStatement = { sql: 'REPLACE INTO temp._dbcluster_insert VALUES (0)' }

/** What each statement of a request did. Without rowids, it leaves `last_insert_rowid()` as it was. */
export const NOTES = 'temp._dbcluster_notes'

/** Empties {@link NOTES}. As writes, these also keep rqlite from taking the request for a read. */
export const CLEAR_NOTES: readonly RqliteStatement[] = [
  { sql: 'CREATE TEMP TABLE IF NOT EXISTS _dbcluster_notes(at INTEGER PRIMARY KEY, changes, id) WITHOUT ROWID' },
  { sql: `DELETE FROM ${NOTES}` },
]

/** Gives the statements that note the counts of the statement at an index. They follow it at once. */
export interface CountNoter {
  (at: number, changes?: string, id?: string): readonly string[]
  /** The index of the last statement that calls `changes()`; -1 if there is none. */
  readonly lastUse: number
}

/** @param statements all of the request */
export const countNoter = (statements: readonly { readonly plan: StatementPlan }[]): CountNoter => {
  const lastUse = statements.findLastIndex(({ plan }) => firstCallOf(plan.sql, ['changes']) !== undefined)
  const note = (at: number, changes = 'changes()', id = 'last_insert_rowid()'): readonly string[] => [
    `INSERT INTO ${NOTES} VALUES (${at}, ${changes}, ${id})`,
    ...(at < lastUse ? [restoreChanges(at, statements.length)] : []),
  ]
  return Object.assign(note, { lastUse })
}

/** A note sets `changes()` to 1. This sets it back, by writing a spare note once for each row. */
const restoreChanges = (at: number, spare: number): string =>
  `REPLACE INTO ${NOTES} WITH n(i) AS (SELECT changes FROM ${NOTES} WHERE at = ${at} UNION ALL SELECT i - 1 FROM n WHERE i > 1) SELECT ${spare}, 0, 0 FROM n WHERE i > 0`
