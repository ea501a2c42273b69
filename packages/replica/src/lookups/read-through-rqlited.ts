import { DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { isReplicaFault, type RqliteResult, type RqliteStatement } from '@dbcluster/rqlite'
import type { CheckedStatement } from '../check-statements.js'
import { withExactRows } from '../entries/exact-rows.js'
import type { Execution } from '../execution.js'
import { mustWake } from '../executor/executor-target.js'
import { readFailure, withoutIndex } from '../failures.js'
import { describe, needsColumns, onSchemaCopy, SCHEMA_TEXTS } from '../reads/describe.js'
import type { Reads, RowsOutcome } from '../reads/read.js'
import { READ_VERSION } from '../reads/schema.js'

/**
 * Sends reads to rqlited. Use this fallback only if the SQLite file is damaged, or the reader cannot bind an argument.
 * A read inside rqlited cannot be cancelled, and has no memory limit.
 * @throws DbClusterError `NOT_LEADER`, `DATABASE_UNAVAILABLE`, `TIMEOUT`, `CANCELLED`
 */
export const readThroughRqlited = (
  execution: Execution,
  { statements, checked }: Reads,
): Promise<readonly RowsOutcome[]> =>
  checked === undefined ? readPlain(execution, statements) : readExact(execution, checked)

/** Runs the node's internal reads without rewriting them. That is safe because they return only text, which rqlite passes on unchanged. */
const readPlain = async (execution: Execution, statements: readonly ReadStatement[]): Promise<RowsOutcome[]> => {
  return (await query(execution, statements)).map(({ error, columns, rows }) =>
    error === undefined ? { columns, rows } : { error: withoutIndex(error) },
  )
}

/**
 * Runs a client's reads in rqlited, which executes them one by one. Throws if a write changes the data between two of the reads.
 * Also throws if the schema changes meanwhile, because the result columns were predicted from the old schema.
 */
const readExact = async (execution: Execution, checked: readonly CheckedStatement[]): Promise<RowsOutcome[]> => {
  const [texts] = await query(execution, [SCHEMA_TEXTS])
  if (texts === undefined || texts.error !== undefined) throw unavailable('the schema could not be read')
  const plans = checked.filter(needsColumns).map(({ plan }) => plan)
  const found = await describe(onSchemaCopy(execution, texts.rows), plans)
  let next = 0
  const planned = withExactRows(
    checked.map((statement) => forRqlited(execution, statement)),
    checked.map((statement) => (needsColumns(statement) ? found[next++] : undefined)),
  )
  const version = { sql: READ_VERSION }
  const [first, ...results] = await query(execution, [
    version,
    ...planned.map(({ bound }) => bound),
    version,
    SCHEMA_TEXTS,
  ])
  const [last, textsAfter] = results.slice(-2)
  if (checked.length > 1 && first?.rows[0]?.[0] !== last?.rows[0]?.[0])
    throw unavailable('the data changed between two statements')
  if (String(texts.rows) !== String(textsAfter?.rows)) throw unavailable('the schema changed during the read')
  return planned.map(({ rows, explain }, at): RowsOutcome => {
    const result = results[at] as RqliteResult
    if (result.error !== undefined) return { error: withoutIndex(explain?.(result.error) ?? result.error) }
    return rows?.(result) ?? { columns: result.columns, rows: result.rows }
  })
}

/** Rewrites a read for rqlited. Unsupported SQL throws a retryable error, because a retry may be able to read the SQLite file directly. */
const forRqlited = ({ dialect }: Execution, statement: CheckedStatement): CheckedStatement => {
  try {
    return dialect.rewrite(statement)
  } catch (thrown) {
    const error = toDbClusterError(thrown)
    throw error.code === 'SQL_FORBIDDEN' ? unavailable(`only rqlited can read at the moment: ${error.message}`) : error
  }
}

const query = async (
  { database, deadline }: Execution,
  statements: readonly RqliteStatement[],
): Promise<readonly RqliteResult[]> => {
  const timeoutMs = Math.max(1, Math.ceil(deadline.leftMs()))
  const options = { level: 'weak', forward: false, signal: deadline.signal, timeoutMs } as const
  if (database.running === undefined && database.target !== undefined) throw mustWake('fault')
  const { client } = database.requireRunning()
  const { results } = await client.query(statements, options).catch((error: unknown) => {
    throw readFailure(error, deadline)
  })
  const fault = results.find(({ error }) => error !== undefined && isReplicaFault(error.code))?.error
  if (fault !== undefined) throw unavailable(`the replica could not read its file: ${fault.message}`)
  return results
}

const unavailable = (message: string): DbClusterError =>
  new DbClusterError('DATABASE_UNAVAILABLE', message, { hint: 'send it again' })
