import { DbClusterError } from '@dbcluster/protocol'
import { FINAL_SEAL_VERSION } from '../upgrader.js'
import type { RqliteResult } from './types.js'

/*
 * An import may replace a database that has no tables. Before the final vote it seals that database, with a transaction in the database's own Raft
 * log. So each request that creates a table either comes earlier, and then the seal fails, or comes later, and fails itself.
 *
 * A seal names the cluster and the generation that is to replace it. It has no effect once that generation is known to be void.
 */

const SEALED_MARKER = 'dbcluster sealed database'

const IS_EMPTY = `NOT EXISTS (SELECT 1 FROM sqlite_schema WHERE type IN ('table', 'view') AND name NOT GLOB 'sqlite_*' AND name NOT GLOB '_dbcluster*')`
const IF_SEALED = `FROM pragma_user_version WHERE user_version = ${FINAL_SEAL_VERSION} AND ${IS_EMPTY}`

const SEALS = "FROM pragma_table_info('_dbcluster_seal')"

/** A statement of a caller's transaction that fails with `ASSERTION_FAILED` if there is a table or a view. */
export const ASSERT_EMPTY = { sql: `SELECT ${IS_EMPTY}`, assert: true } as const

/** The statements that replicas run to seal a cluster for a generation. {@link sealGuard} must come first, so that a seal in force stays. */
export const storeSeal = (clusterId: string, generation: number): readonly [string, string] => [
  'DROP TABLE IF EXISTS _dbcluster_seal',
  `CREATE TABLE _dbcluster_seal("${clusterId}_${generation}")`,
]

/**
 * A query that fails in a sealed database, and has no rows in any other. It must come before each statement that creates a table.
 * @param clusterId a seal of another cluster has come with a copy, and does not count
 * @param voidUpTo no generation up to this one can replace the cluster
 */
export const sealGuard = (clusterId: string, voidUpTo: number): string =>
  `${SEAL_GUARD} UNION ALL SELECT json_extract('{}', '${SEALED_MARKER}' || name) ${SEALS} WHERE name GLOB '${clusterId}_*' AND CAST(substr(name, ${clusterId.length + 2}) AS INTEGER) > ${voidUpTo} AND ${IS_EMPTY}`

/** A query that fails in a database with the final seal, and has no rows in any other. */
const SEAL_GUARD = `SELECT json_extract('{}', '${SEALED_MARKER}' || user_version) ${IF_SEALED}`

/** Whether this may be the error of {@link sealGuard}. Only a request to rqlited confirms that. */
export const mentionsSeal = (message: string): boolean => message.includes(SEALED_MARKER)

/**
 * Fails a whole request if {@link sealGuard} has stopped a statement. A sealed database has no tables, so nothing else was applied.
 * @param read reads from the replica that ran the request
 * @param onSealed called if the replica confirms the seal. The text of an error is not enough: any statement can fail with it
 * @throws DbClusterError `DATABASE_UNAVAILABLE`, after which a node sends the request again
 */
export const refuseIfSealed = async (
  results: readonly RqliteResult[],
  read: (sql: string) => Promise<RqliteResult['rows']>,
  onSealed: ((isPending: boolean) => void) | undefined,
): Promise<void> => {
  const message = results.find(({ error }) => mentionsSeal(error?.message ?? ''))?.error?.message
  if (message === undefined) return
  // The replacement may have stopped the replica already.
  const rows = await read(`SELECT NULL ${IF_SEALED} UNION ALL SELECT substr(name, 1, 32) ${SEALS}`).catch(
    () => undefined,
  )
  const seal = rows?.find(([clusterId]) => clusterId === null || message.includes(`${SEALED_MARKER}${clusterId}`))
  if (seal !== undefined) onSealed?.(seal[0] !== null)
  else if (rows !== undefined) return
  throw new DbClusterError('DATABASE_UNAVAILABLE', 'an import or a restore is replacing this empty database', {
    hint: 'nothing was applied: send it again in a moment',
    details: { outcome: 'notApplied' },
  })
}
