import { DbClusterError, type RowsResult, valuesOf } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { isReplicaFault, type RqliteResult, type RqliteStatement } from '@dbcluster/rqlite'
import type { CheckedStatement } from '../check-statements.js'
import type { Execution } from '../execution.js'
import { readFailure, withoutIndex } from '../failures.js'
import { READ_VERSION } from '../writes/data-version.js'
import { withExactRows } from '../writes/exact-rows.js'
import type { Reads, RowsOutcome } from './read.js'

/**
 * The fallback for reads that the file here cannot answer: the leader's node is gone, or the file is damaged. Nothing ends such a
 * read inside rqlited, or limits its memory.
 * @throws DbClusterError `NOT_LEADER`, `DATABASE_UNAVAILABLE`, `TIMEOUT`, `CANCELLED`
 */
export const readThroughRqlited = (
  execution: Execution,
  { statements, checked }: Reads,
): Promise<readonly RowsOutcome[]> =>
  checked === undefined ? readPlain(execution, statements) : readExact(execution, checked)

/** The node's own reads are about names and texts, which rqlite does not convert. */
const readPlain = async (execution: Execution, statements: readonly ReadStatement[]): Promise<RowsOutcome[]> => {
  // They depend on no blob. A client's blobs stand only in statements whose columns are wanted.
  const sent = statements.map(({ sql, params }) => ({
    sql,
    params: params.map((value) => (value instanceof Uint8Array ? null : value)),
  }))
  return (await query(execution, sent)).map(({ error, columns, rows }) =>
    error === undefined ? { columns, rows } : { error: withoutIndex(error) },
  )
}

/** rqlited runs each statement by itself. The version of the data, before and after them, shows that they saw one state. */
const readExact = async (execution: Execution, checked: readonly CheckedStatement[]): Promise<RowsOutcome[]> => {
  const lookUp = async (statement: ReadStatement): Promise<RowsResult> => {
    const [outcome] = (await readPlain(execution, [statement])) as [RowsOutcome]
    if ('error' in outcome) throw outcome.error
    return valuesOf(outcome)
  }
  const planned = await withExactRows(checked, { read: lookUp })
  const version = { sql: READ_VERSION }
  const twice = planned.flatMap(({ bound, exactly }) => [bound, exactly ?? { sql: 'SELECT 0' }])
  const [first, ...results] = await query(execution, [version, ...twice, version])
  if (first === undefined || (checked.length > 1 && first.rows[0]?.[0] !== results.at(-1)?.rows[0]?.[0]))
    throw unavailable('the data changed between two statements')
  return planned.map(({ rows }, at): RowsOutcome => {
    const [plain = first, exact] = results.slice(2 * at, 2 * at + 2)
    const error = plain.error ?? exact?.error
    if (error !== undefined) return { error: withoutIndex(error) }
    return rows?.(plain, exact) ?? { columns: plain.columns, rows: plain.rows }
  })
}

const query = async (
  { database, deadline, viaFollower }: Execution,
  statements: readonly RqliteStatement[],
): Promise<readonly RqliteResult[]> => {
  const timeoutMs = Math.max(1, Math.ceil(deadline.leftMs()))
  const options = { level: 'weak', forward: viaFollower, signal: deadline.signal, timeoutMs } as const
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
