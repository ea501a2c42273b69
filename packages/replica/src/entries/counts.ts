import type { RqliteStatement } from '@dbcluster/rqlite'
import { firstCallOf, type StatementPlan } from '@dbcluster/sql'

/*
 * These statements record `changes()` and `last_insert_rowid()` in temporary tables of rqlited's connection.
 * Temporary tables are safe for this: they are not part of snapshots or database files, and tenants can neither create nor write them.
 */

/** Creates the table into which {@link FORGET_ID} inserts. */
export const TEMPORARY: RqliteStatement = {
  sql: 'CREATE TEMP TABLE IF NOT EXISTS _dbcluster_insert(id INTEGER PRIMARY KEY)',
}

/**
 * Resets last_insert_rowid() to 0, so that the next insert cannot report the id of an earlier one.
 * Some inserts may leave that value unchanged, such as an upsert or an insert into a table WITHOUT ROWID.
 */
export const FORGET_ID: RqliteStatement = { sql: 'REPLACE INTO temp._dbcluster_insert VALUES (0)' }

/** Resets `changes()` to 0. */
export const FORGET_CHANGES: RqliteStatement = { sql: 'DELETE FROM temp._dbcluster_insert WHERE 0' }

/** The table for each statement's row count and last rowid. It is WITHOUT ROWID, so inserting into it does not change `last_insert_rowid()`. */
export const NOTES = 'temp._dbcluster_notes'

/** Creates and empties {@link NOTES}. These statements are writes, so they also prevent rqlite from treating the request as a read. */
export const CLEAR_NOTES: readonly RqliteStatement[] = [
  { sql: 'CREATE TEMP TABLE IF NOT EXISTS _dbcluster_notes(at INTEGER PRIMARY KEY, changes, id) WITHOUT ROWID' },
  { sql: `DELETE FROM ${NOTES}` },
]

/** Builds SQL that saves the row count and last rowid of the statement at index `at`. That SQL must run right after the statement. */
export interface CountNoter {
  (at: number, changes?: string, id?: string): readonly string[]
  /** The index of the last statement that calls `changes()`; -1 if there is none. */
  readonly lastUse: number
}

/** Creates the {@link CountNoter} for a request. Pass all statements of the request. */
export const countNoter = (statements: readonly { readonly plan: StatementPlan }[]): CountNoter => {
  const lastUse = statements.findLastIndex(({ plan }) => firstCallOf(plan.sql, ['changes']) !== undefined)
  const note = (at: number, changes = 'changes()', id = 'last_insert_rowid()'): readonly string[] => [
    `INSERT INTO ${NOTES} VALUES (${at}, ${changes}, ${id})`,
    ...(at < lastUse ? [restoreChanges(at, statements.length)] : []),
  ]
  return Object.assign(note, { lastUse })
}

/**
 * Builds SQL that restores `changes()` to the row count of the statement at index `at`.
 * This is needed after the count is saved in {@link NOTES}, because that write sets `changes()` to 1.
 * `changes()` cannot be assigned. To restore a count of 5, the SQL writes a dummy row (key `spare`) 5 times.
 */
const restoreChanges = (at: number, spare: number): string =>
  `REPLACE INTO ${NOTES} WITH n(i) AS (SELECT changes FROM ${NOTES} WHERE at = ${at} UNION ALL SELECT i - 1 FROM n WHERE i > 1) SELECT ${spare}, 0, 0 FROM n WHERE i > 0`
