import { DbClusterError } from '@dbcluster/protocol'
import type { RqliteResult } from './types.js'

/*
 * An import may replace a database that has no tables. It first seals that database, with a transaction in the database's own Raft
 * log. So each request that creates a table either comes earlier, and then the seal fails, or comes later, and fails itself.
 * Nothing lifts a seal, because the deletion may complete at any later time. A node that finds one completes the deletion.
 */

/** The `user_version` of a sealed database. Nodes of all releases accept this PRAGMA from a caller. */
const SEALED_VERSION = -1_684_169_587
const SEALED_MARKER = 'dbcluster sealed database'

const IS_EMPTY = `NOT EXISTS (SELECT 1 FROM sqlite_schema WHERE type IN ('table', 'view') AND name NOT GLOB 'sqlite_*' AND name NOT GLOB '_dbcluster*')`
const IF_SEALED = `FROM pragma_user_version WHERE user_version = ${SEALED_VERSION} AND ${IS_EMPTY}`

/** Seals a database, as the statements of a caller's transaction. It fails with `ASSERTION_FAILED` if there is a table or a view. */
export const SEAL_STATEMENTS: readonly { readonly sql: string; readonly assert?: true }[] = [
  { sql: `SELECT ${IS_EMPTY}`, assert: true },
  { sql: `PRAGMA user_version = ${SEALED_VERSION}` },
]

/** A query that fails in a sealed database, and has no rows in any other. It must come before each statement that creates a table. */
export const SEAL_GUARD = `SELECT json_extract('{}', '${SEALED_MARKER}' || user_version) ${IF_SEALED}`

/**
 * Fails a whole request if {@link SEAL_GUARD} has stopped a statement. A sealed database has no tables, so nothing else was applied.
 * @param read reads from the replica that ran the request
 * @param onSealed called if the replica confirms the seal. The text of an error is not enough: any statement can fail with it
 * @throws DbClusterError `DATABASE_UNAVAILABLE`, after which a node sends the request again
 */
export const refuseIfSealed = async (
  results: readonly RqliteResult[],
  read: (sql: string) => Promise<RqliteResult['rows']>,
  onSealed: (() => void) | undefined,
): Promise<void> => {
  if (!results.some(({ error }) => error?.message.includes(SEALED_MARKER))) return
  // The deletion may have stopped the replica already.
  const rows = await read(`SELECT 1 ${IF_SEALED}`).catch(() => undefined)
  if (rows?.length === 0) return
  if (rows !== undefined) onSealed?.()
  throw new DbClusterError('DATABASE_UNAVAILABLE', 'an import or a restore is replacing this empty database', {
    hint: 'nothing was applied: send it again in a moment',
    details: { outcome: 'notApplied' },
  })
}
