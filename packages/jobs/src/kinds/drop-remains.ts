import type { DatabaseRecord, RowsResult } from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import { quoteIdentifier } from '@dbcluster/sql'
import { FULL_TEXT_TABLES, mergeFullText, PURGE_PIN } from '@dbcluster/sql/internal'
import { runOwn, type TargetComponents } from '../install/empty-target.js'

/** The longest time that a request may have. `VACUUM` writes the whole database. */
const STATEMENT_MS = 600_000

/** `VACUUM` gives new rowids to the rows of a table that has neither a key nor an index. This query has each such table, and one of its columns. */
const UNPINNED = `SELECT t.name, (SELECT name FROM pragma_table_info(t.name) LIMIT 1) FROM pragma_table_list AS t
  WHERE t.schema = 'main' AND t.type = 'table' AND t.name NOT GLOB 'sqlite_*' AND t.name NOT GLOB '_dbcluster*'
  AND NOT EXISTS (SELECT 1 FROM pragma_table_info(t.name) WHERE pk) AND NOT EXISTS (SELECT 1 FROM pragma_index_list(t.name))`
/** An interrupted purge may have left some. */
const PINS = `SELECT name FROM sqlite_schema WHERE type = 'index' AND name GLOB '${PURGE_PIN}*'`

interface Purged {
  readonly database: string
  readonly record: DatabaseRecord
  readonly signal: AbortSignal
}

/**
 * Removes deleted values from the full-text indexes and the free space of a database. Each later backup copies the file, so a clean copy would not do.
 * @throws DbClusterError as a write does
 */
export const dropRemains = async (
  node: TargetComponents,
  context: RequestContext,
  { database, record, signal }: Purged,
): Promise<void> => {
  const run = (op: 'query' | 'execute', sql: string): Promise<unknown> =>
    runOwn(node, context, { record, operation: { op, database, statement: { sql } }, timeoutMs: STATEMENT_MS })
  const names = async (sql: string): Promise<readonly string[][]> =>
    ((await run('query', sql)) as RowsResult).rows.map((row) => row.map(String))
  const unpin = async (): Promise<void> => {
    for (const [index = ''] of await names(PINS)) await run('execute', `DROP INDEX ${quoteIdentifier(index)}`)
  }
  for (const [table = ''] of await names(FULL_TEXT_TABLES)) {
    signal.throwIfAborted()
    await run('execute', mergeFullText(table))
  }
  await unpin()
  try {
    // An empty index keeps the rowids, on which applications and full-text indexes may rely.
    for (const [at, row] of (await names(UNPINNED)).entries()) {
      const [table, column] = row.map(quoteIdentifier)
      await run('execute', `CREATE INDEX ${PURGE_PIN}${at} ON ${table} (${column}) WHERE 0`)
    }
    signal.throwIfAborted()
    await run('execute', 'VACUUM')
  } finally {
    await unpin()
  }
}
