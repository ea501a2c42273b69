import { DbClusterError } from '@dbcluster/protocol'
import { type RqliteStatement, SEAL_GUARD } from '@dbcluster/rqlite'
import { CLOCK_QUERY, isRead, setClock, withLiterals } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import type { Execution } from '../execution.js'
import type { StatementOutcome } from '../results.js'
import { raiseVersion } from './data-version.js'
import { writeError } from './write-units.js'

/** What each statement did. Without rowids, it leaves `last_insert_rowid()` as it was. */
const NOTES = 'temp._dbcluster_notes'
const PREPARE: readonly RqliteStatement[] = [
  { sql: `CREATE TEMP TABLE IF NOT EXISTS _dbcluster_notes(at INTEGER PRIMARY KEY, changes, id) WITHOUT ROWID` },
  { sql: `DELETE FROM ${NOTES}` },
  { sql: 'PRAGMA foreign_keys=OFF' },
]

/**
 * Runs a transaction with foreign keys off. Tools need that to rebuild a table, because DROP TABLE would delete the rows that refer
 * to it. SQLite changes the setting only between transactions, so the whole transaction is one text, in one entry of the Raft log.
 * No other write comes between, and every replica ends with the setting that it had.
 * @returns the outcomes up to the first failure. SQLite does not report which statement of a text failed. But each statement sets
 * the triggers' clock to another time, and a rollback does not undo that
 */
export const runWithoutForeignKeys = async (
  { database, deadline, viaFollower, foreignKeys }: Execution,
  statements: readonly CheckedStatement[],
): Promise<readonly StatementOutcome[]> => {
  const nowMs = Date.now()
  const texts = statements.map(
    ({ plan, args }, at) =>
      `${setClock(nowMs + at)};${withLiterals(plan, args)}\n;INSERT INTO ${NOTES} VALUES (${at}, changes(), last_insert_rowid())`,
  )
  const sent = [
    ...PREPARE,
    // rqlite checks the first statement of a text. If that only reads, it runs the last one alone.
    { sql: `DELETE FROM ${NOTES};${SEAL_GUARD};BEGIN IMMEDIATE;${texts.join(';')};${raiseVersion().sql};COMMIT` },
    { sql: 'ROLLBACK' },
    { sql: `PRAGMA foreign_keys=${foreignKeys ? 'ON' : 'OFF'}` },
    { sql: `SELECT changes, id FROM ${NOTES} ORDER BY at` },
    { sql: CLOCK_QUERY },
  ]
  const results = await database.commit(sent, { deadline, viaFollower, returnsRows: true })
  const [notes = [], clock] = results.slice(-2).map(({ rows }) => rows)
  const error = results[PREPARE.length]?.error
  if (error !== undefined) {
    const before = statements.slice(0, Number(clock?.[0]?.[0]) - nowMs)
    return [...before.map(() => ({ result: { rowsAffected: 0, lastInsertId: 0 } })), { error: writeError(error) }]
  }
  return statements.map(({ plan }, at) => {
    const [changes, id] = (plan.kind === 'write' ? notes[at] : undefined) ?? [0, 0]
    const rowsAffected = Number(changes)
    const lastInsertId = plan.isInsert && rowsAffected > 0 && typeof id !== 'string' ? (id ?? 0) : 0
    return { result: { rowsAffected, lastInsertId: lastInsertId as number | bigint } }
  })
}

/** @throws DbClusterError `SQL_FORBIDDEN` for statements whose rows would be lost */
export const checkWithoutForeignKeys = (statements: readonly CheckedStatement[]): void => {
  if (!statements.some(({ plan }) => isRead(plan) || plan.returning)) return
  throw new DbClusterError('SQL_FORBIDDEN', 'a transaction without foreign keys gives no rows', {
    hint: 'leave SELECT and RETURNING out of it, or read before and afterwards',
  })
}
