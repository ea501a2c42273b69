import { DbClusterError } from '@dbcluster/protocol'
import type { RqliteResult, RqliteStatement } from '@dbcluster/rqlite'
import { CLOCK_QUERY, EMPTY_POOL, isRead, setClock, withLiterals } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { CLEAR_NOTES, countNoter, FORGET_ID, NOTES, TEMPORARY } from '../entries/counts.js'
import { changesOf, newVersion, raiseVersion } from '../entries/data-version.js'
import { storeKeys } from '../entries/key-table.js'
import type { SentWrites, StatementPosition } from '../entries/sent-writes.js'
import { checkSize } from '../entries/size-limit.js'
import { writeError } from '../entries/write-units.js'
import type { Execution } from '../execution.js'
import type { CommitOptions } from '../local-database.js'
import { READ_VERSION } from '../reads/schema.js'
import { countsAfter, type StatementOutcome } from '../results.js'

const BEGIN_WRITE: RqliteStatement = { sql: 'BEGIN IMMEDIATE' }
/** Opens a transaction. It fails only if one is already open, whereas `BEGIN_WRITE` can also fail to get the write lock. */
const BEGIN: RqliteStatement = { sql: 'BEGIN' }
const ROLLBACK: RqliteStatement = { sql: 'ROLLBACK' }
/** The statements that {@link withForeignKeysOff} puts before those of its caller. */
const BEFORE = [...CLEAR_NOTES, { sql: 'PRAGMA foreign_keys=OFF' }]

/**
 * Turns foreign keys off, runs the statements, and restores the setting. All of it is one Raft log entry, so no other write runs in between.
 * The statements must include their own BEGIN and COMMIT or ROLLBACK, because SQLite cannot switch foreign keys inside a transaction.
 * @param commit the options for a real commit. Omit them if the statements are only tried and then rolled back
 * @returns a result for each statement. Later statements still run after a failure
 */
export const withForeignKeysOff = async (
  { database, deadline, suspendsForeignKeys }: Execution,
  statements: readonly RqliteStatement[],
  commit?: Pick<CommitOptions, 'writes' | 'proof'>,
): Promise<readonly RqliteResult[]> => {
  const after = { sql: `PRAGMA foreign_keys=${suspendsForeignKeys === true ? 'ON' : 'OFF'}` }
  const results = await database.commit([...BEFORE, ...statements, after], {
    deadline,
    returnsRows: true,
    ...commit,
  })
  return results.slice(BEFORE.length, BEFORE.length + statements.length)
}

/** Runs statements with foreign keys off, and rolls them all back. @returns the result and rows of each statement, up to the first failure */
export const tryWithoutForeignKeys = async (
  execution: Execution,
  statements: readonly RqliteStatement[],
): Promise<readonly RqliteResult[]> => {
  // Put a BEGIN before each statement, because a failure can end the transaction. rqlite would otherwise commit each remaining statement.
  // If the transaction is still open, the extra BEGIN just fails, and its result is dropped below.
  const guarded = statements.flatMap((statement) => [BEGIN, statement])
  const [, ...all] = await withForeignKeysOff(execution, [BEGIN_WRITE, ...guarded, ROLLBACK])
  const results = all.filter((_, at) => at % 2 === 1)
  const failed = results.findIndex(({ error }) => error !== undefined)
  return failed < 0 ? results : results.slice(0, failed + 1)
}

/**
 * Commits a transaction with foreign keys off. Migration tools need this to drop and recreate a table without triggering ON DELETE CASCADE.
 * All statements are sent as one SQL string, so execution stops at the first failure.
 * @param check the query to run first. If it fails, none of the statements runs
 * @returns the outcomes up to the first failure
 */
export const runWithoutForeignKeys = async (
  execution: Execution,
  statements: readonly CheckedStatement[],
  check = 'SELECT 1',
): Promise<readonly StatementOutcome[]> => {
  const nowMs = execution.database.time.nowMs()
  // Give each statement its own timestamp, which is stored just before the statement runs. The last stored one tells `outcomesOf` what failed.
  // As an exception, a statement whose time is already fixed (`moment`) keeps that time.
  const clocks = statements.map(({ moment }, at) => moment?.().nowMs ?? nowMs + at)
  // The SQL string must begin with a write, because rqlite runs only the last statement of a string that begins with a read.
  let text = `DELETE FROM ${NOTES};${execution.database.seal.guard};${BEGIN_WRITE.sql};${check}`
  const keys = storeKeys(statements)
  // Reset `last_insert_rowid()`. An idempotency key or a trigger may store its value, which must be the same on all replicas.
  // Without the reset, a restarted replica would have 0, and the others would have the value from an earlier request.
  text += `;${TEMPORARY.sql};${FORGET_ID.sql}`
  const note = countNoter(statements)
  const positions = statements.map((statement, at): StatementPosition => {
    const { plan, args, changed, before = [], after = [], ceilingBytes } = statement
    const sql = withLiterals(plan, args)
    text += `;${[setClock(clocks[at] ?? nowMs), ...before].join(';')};`
    const start = text.length
    text += `${sql};${after.map((one) => `${one}\n;`).join('')}${note(at, changesOf(changed)).join(';')}`
    if (ceilingBytes !== undefined) text += `;${checkSize(ceilingBytes)}`
    return { statement, at: BEFORE.length, sql, start }
  })
  const version = newVersion()
  const emptying = statements.some(({ fillsPool }) => fillsPool) ? EMPTY_POOL : []
  const sent = [
    { sql: [text, ...emptying, ...keys, raiseVersion(version).sql, 'COMMIT'].join(';') },
    ROLLBACK,
    { sql: `SELECT changes, id FROM ${NOTES} ORDER BY at` },
    { sql: CLOCK_QUERY },
  ]
  const writes: SentWrites = {
    callers: execution.caller,
    isAtomic: true,
    positions: () => positions,
    outcomes: (all) => outcomesOf(statements, clocks, all.slice(BEFORE.length)),
  }
  const proof = execution.database.layout().proves ? { misses: `(${READ_VERSION})!=${version}` } : undefined
  const results = await withForeignKeysOff(execution, sent, { writes, proof })
  return outcomesOf(statements, clocks, results)
}

const outcomesOf = (
  statements: readonly CheckedStatement[],
  clocks: readonly number[],
  [text, , noted, clock]: readonly RqliteResult[],
): readonly StatementOutcome[] => {
  if (text?.error !== undefined) {
    // Find the failed statement by its timestamp, because SQLite's error does not identify it.
    // `setClock` stores each statement's timestamp just before the statement runs, and the last stored value survives the rollback.
    const before = statements.slice(0, Math.max(0, clocks.indexOf(Number(clock?.rows[0]?.[0]))))
    return [...before.map(() => ({ result: { rowsAffected: 0, lastInsertId: 0 } })), { error: writeError(text.error) }]
  }
  const notes = noted?.rows ?? []
  return statements.map((statement, at) => {
    const [changes, id] = (statement.plan.kind === 'write' ? notes[at] : undefined) ?? [0, 0]
    return { result: countsAfter(statement, Number(changes), typeof id === 'bigint' ? id : Number(id ?? 0)) }
  })
}

/** Refuses statements that return rows, because {@link runWithoutForeignKeys} cannot deliver rows. @throws DbClusterError `SQL_FORBIDDEN` */
export const checkWithoutForeignKeys = (statements: readonly CheckedStatement[]): void => {
  if (!statements.some(({ plan }) => isRead(plan) || plan.returning)) return
  throw new DbClusterError('SQL_FORBIDDEN', 'a transaction without foreign keys gives no rows', {
    hint: 'leave SELECT and RETURNING out of it, or use a transaction that stays open',
  })
}
