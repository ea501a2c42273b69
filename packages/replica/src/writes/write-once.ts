import { createHash } from 'node:crypto'
import {
  DbClusterError,
  type KeyedOperation,
  type OperationResults,
  type Statement,
  toDbClusterError,
  valuesOf,
  type WriteResult,
} from '@dbcluster/protocol'
import { hasNoEffect, isRead, KEYS_TABLE } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { findKey, storedCounts, type WriteKey } from '../entries/key-table.js'
import type { Execution } from '../execution.js'
import { mayRetry, readFailure } from '../failures.js'
import { readAtLeader } from '../lookups/read-for-write.js'

/** Hex digits of a stored hash: 128 bits. */
const HASH_CHARS = 32

/**
 * Runs a write that has an idempotency key. If it fails, an earlier request with this key may be the reason: its own row violates a
 * constraint, its table exists, or the key cannot be stored again. So every failure is followed by a lookup of the key.
 * @param write runs the statements of an execution, which store their key
 * @returns the result of `write`, or the stored counts with `replayed`
 * @throws DbClusterError the error of `write`; `CONFLICT` if the key belongs to other statements; `ALREADY_APPLIED` for a repeat that wants rows
 */
export const writeOnce = async (
  execution: Execution,
  operation: KeyedOperation,
  write: (execution: Execution) => Promise<unknown>,
): Promise<unknown> => {
  const key = keyOf(operation)
  const replay = async (): Promise<unknown> => {
    const results = await lookUp(execution, key, operation)
    return results && replayed(operation, results, execution.statements)
  }
  try {
    const result = await write({ ...execution, statements: execution.statements.map((one) => ({ key, ...one })) })
    const hasFailed = (result as OperationResults['transaction']).failure !== undefined
    return (hasFailed && (await replay())) || result
  } catch (thrown) {
    const error = toDbClusterError(thrown)
    if (mayRetry(error, false) || isAboutKey(error) || error.details?.applied === true) throw error
    const result = await replay().catch((cause: unknown) => {
      const failure = readFailure(cause, execution.deadline)
      // Without the lookup, another error would claim that the key's write is not applied.
      throw error.code === 'OUTCOME_UNKNOWN' && !isAboutKey(failure) ? error : failure
    })
    if (result === undefined) throw error
    return result
  }
}

const isAboutKey = (error: DbClusterError): boolean => error.details?.idempotency_key !== undefined

const statementsOf = (operation: KeyedOperation): readonly Statement[] =>
  (operation.op === 'execute' ? [operation.statement] : operation.statements) as readonly Statement[]

const keyOf = (operation: KeyedOperation): WriteKey => {
  const hasKeysOff = operation.op === 'transaction' && operation.foreignKeys === false
  const request = [operation.op, hasKeysOff, statementsOf(operation).map(contentOf)]
  return { id: hashOf(operation.idempotencyKey), request: hashOf(JSON.stringify(request)), nowMs: Date.now() }
}

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, HASH_CHARS)

/** The same over HTTP and libp2p, and for any order of named arguments. */
const contentOf = ({ sql, args = [], assert = false }: Statement): unknown => [
  sql,
  assert,
  Object.entries(args)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => [name, valueText(value)]),
]

const valueText = (value: unknown): string => {
  if (value instanceof Uint8Array) return `x${Buffer.from(value).toString('hex')}`
  return typeof value === 'number' || typeof value === 'bigint' ? String(value) : JSON.stringify(value)
}

/** Reads through Raft, because an earlier leader may have committed the write. @returns undefined if the key is not in use */
const lookUp = async (
  execution: Execution,
  key: WriteKey,
  operation: KeyedOperation,
): Promise<readonly WriteResult[] | undefined> => {
  const [outcome] = await readAtLeader(execution, 'strong', { statements: [findKey(key)], stopsAtFailure: true })
  if (outcome === undefined) throw new DbClusterError('INTERNAL', 'a read has no result')
  if ('error' in outcome) {
    if (outcome.error.message.includes(`no such table: ${KEYS_TABLE}`)) return undefined
    throw outcome.error
  }
  const [row] = valuesOf(outcome).rows
  if (row === undefined) return undefined
  if (row[0] === 1) return storedCounts(String(row[1]), statementsOf(operation).length)
  throw new DbClusterError(
    'CONFLICT',
    `the idempotency key ${JSON.stringify(operation.idempotencyKey)} was used for other statements or arguments`,
    {
      hint: 'nothing was applied. Give each write a key of its own, and repeat a write with exactly the same arguments',
      details: { idempotency_key: operation.idempotencyKey },
    },
  )
}

const returnsRows = ({ plan, assert }: CheckedStatement): boolean =>
  plan.returning || (isRead(plan) && assert !== true && !hasNoEffect(plan))

/** Rows are not stored. A result without them would look like a write that has found no row. */
const replayed = (
  { op, idempotencyKey }: KeyedOperation,
  results: readonly WriteResult[],
  statements: readonly CheckedStatement[],
): unknown => {
  if (!statements.some(returnsRows))
    return op === 'execute' ? { ...results[0], replayed: true } : { results, replayed: true }
  const counts = results.map(({ rowsAffected, lastInsertId }) => ({
    rows_affected: rowsAffected,
    last_insert_id: typeof lastInsertId === 'bigint' ? String(lastInsertId) : lastInsertId,
  }))
  throw new DbClusterError(
    'ALREADY_APPLIED',
    `the write with the idempotency key ${JSON.stringify(idempotencyKey)} was applied once, but its rows were not kept`,
    {
      hint: 'do not send it again; read the rows with a query. details.results has the counts',
      details: { applied: true, idempotency_key: idempotencyKey, results: counts },
    },
  )
}
