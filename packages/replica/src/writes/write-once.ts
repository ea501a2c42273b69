import { DbClusterError, toDbClusterError, valuesOf, type WriteResult } from '@dbcluster/protocol'
import { hasNoEffect, isRead, KEYS_TABLE } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { keyBytesQuery } from '../entries/key-room.js'
import { findKey, storedCounts } from '../entries/key-table.js'
import type { RequestKey } from '../entries/request-key.js'
import type { Execution } from '../execution.js'
import { mayRetry, readFailure } from '../failures.js'
import { readAtLeader, readForWrite } from '../lookups/read-for-write.js'
import type { Program } from '../program.js'
import { firstFailure, type StatementOutcome } from '../results.js'
import { runProgram } from './run-program.js'

/** The outcomes of a write, either from this request or from an earlier request with the same idempotency key. */
interface Written {
  readonly outcomes: readonly StatementOutcome[]
  readonly isReplayed: boolean
}

/**
 * Runs a write. If the write fails, looks up its idempotency key to find out whether an earlier request has already applied it.
 * Even an ordinary SQL error needs this lookup: a repeated CREATE TABLE fails with "table already exists".
 * @throws DbClusterError as {@link runProgram} does; `CONFLICT` if the key was used for other SQL; `ALREADY_APPLIED` if a repeated write returns rows
 */
export const writeOnce = async (execution: Execution, program: Program): Promise<Written> => {
  let outcomes: readonly StatementOutcome[]
  try {
    const { key } = program
    const { sizeLimit, database } = execution
    if (key !== undefined && sizeLimit !== undefined)
      await database.size.keys.take(key.count, sizeLimit.limitBytes, () => measureKeys(execution, key))
    outcomes = await runProgram(execution, program)
  } catch (error) {
    return (await replay(execution, program, toDbClusterError(error))) ?? Promise.reject(error)
  }
  const failure = firstFailure(outcomes)
  return (failure && (await replay(execution, program, failure.error))) ?? { outcomes, isReplayed: false }
}

const measureKeys = async (execution: Execution, { reachedMs }: RequestKey): Promise<number> => {
  try {
    return Number((await readForWrite(execution, { sql: keyBytesQuery(reachedMs), params: [] })).rows[0]?.[0])
  } catch (error) {
    if (lacksKeyTable(toDbClusterError(error))) return 0
    throw readFailure(error, execution.deadline)
  }
}

const lacksKeyTable = ({ message }: DbClusterError): boolean => message.includes(`no such table: ${KEYS_TABLE}`)

/**
 * Returns the stored row counts of an earlier request with the same idempotency key. Called after a write has failed with `error`.
 * @returns undefined if the caller should get the original error
 */
const replay = async (
  execution: Execution,
  { key, statements }: Program,
  error: DbClusterError,
): Promise<Written | undefined> => {
  if (key === undefined || mayRetry(error, false) || error.details?.applied === true) return undefined
  const results = await lookUp(execution, key).catch((cause: unknown) => {
    const failure = readFailure(cause, execution.deadline)
    // The lookup failed, so we cannot tell whether an earlier request applied the write. Throw `failure`, because `error` would claim "not applied".
    // Exception: keep an `error` of `OUTCOME_UNKNOWN`, which makes no such claim.
    // A `failure` with `idempotency_key` is always thrown: it means that the key was used for other SQL.
    if (error.code !== 'OUTCOME_UNKNOWN' || failure.details?.idempotency_key !== undefined) throw failure
    return undefined
  })
  if (results !== undefined && statements.some(returnsRows)) throw alreadyApplied(key.text, results)
  return results && { outcomes: results.map((result) => ({ result })), isReplayed: true }
}

/** Returns the row counts stored for an idempotency key, if any. Reads through Raft, so that it also sees the writes of former leaders. */
const lookUp = async (execution: Execution, key: RequestKey): Promise<readonly WriteResult[] | undefined> => {
  const [outcome] = await readAtLeader(execution, 'strong', { statements: [findKey(key)], stopsAtFailure: true })
  if (outcome === undefined) throw new DbClusterError('INTERNAL', 'a read has no result')
  if ('error' in outcome) {
    if (lacksKeyTable(outcome.error)) return undefined
    throw outcome.error
  }
  const [row] = valuesOf(outcome).rows
  if (row === undefined) return undefined
  if (row[0] === 1) return storedCounts(String(row[1]), key.count)
  throw new DbClusterError(
    'CONFLICT',
    `the idempotency key ${JSON.stringify(key.text)} was used for other statements or arguments`,
    {
      hint: 'nothing was applied. Give each write a key of its own, and repeat a write with exactly the same arguments',
      details: { idempotency_key: key.text },
    },
  )
}

const returnsRows = ({ plan, assert }: CheckedStatement): boolean =>
  plan.returning || (isRead(plan) && assert !== true && !hasNoEffect(plan))

/** The error for a repeated write that should return rows. The first run stored only row counts. An empty result would wrongly mean "no match". */
const alreadyApplied = (idempotencyKey: string, results: readonly WriteResult[]): DbClusterError => {
  const counts = results.map(({ rowsAffected, lastInsertId }) => ({
    rows_affected: rowsAffected,
    last_insert_id: typeof lastInsertId === 'bigint' ? String(lastInsertId) : lastInsertId,
  }))
  return new DbClusterError(
    'ALREADY_APPLIED',
    `the write with the idempotency key ${JSON.stringify(idempotencyKey)} was applied once, but its rows were not kept`,
    {
      hint: 'do not send it again; read the rows with a query. details.results has the counts',
      details: { applied: true, idempotency_key: idempotencyKey, results: counts },
    },
  )
}
