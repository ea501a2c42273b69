import type { RowsResult } from '@dbcluster/protocol'
import {
  decodeDefault,
  HIDDEN_TABLES,
  listsTables,
  originalDefinition,
  REWRITTEN_TEXTS_QUERY,
  usesCatalogTexts,
  withOriginalTexts,
  withoutHiddenTable,
} from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { forOwnReads, type ReadSource, readOne } from './read.js'

/** Undoes the node's rewrites in rows of the catalog, so that DDL statements and column defaults appear as the user wrote them. */
export const asWritten = (rows: RowsResult['rows']): RowsResult['rows'] =>
  rows.map((row) => row.map((value) => (typeof value === 'string' ? decodeDefault(originalDefinition(value)) : value)))

/**
 * Adapts queries on the catalog, such as `sqlite_schema`, so that they see the DDL as the user wrote it, and no internal tables.
 * Correcting only the result rows would miss expressions such as `length(sql)`.
 * @returns undefined if the schema cannot be read from `source`
 */
export const withCatalogAsWritten = async (
  source: ReadSource,
  statements: readonly CheckedStatement[],
): Promise<readonly CheckedStatement[] | undefined> => {
  if (!statements.some(({ plan }) => usesCatalogTexts(plan) || listsTables(plan))) return statements
  const found = await readOne(forOwnReads(source), { sql: REWRITTEN_TEXTS_QUERY, params: [] })
  const stored = found?.rows.map(([sql]) => String(sql))
  const hides = stored?.some((sql) => HIDDEN_TABLES.some((name) => sql.includes(name))) === true
  return (
    stored &&
    statements.map((one) => ({
      ...one,
      writtenSql: one.plan.sql,
      plan: withOriginalTexts(hides ? withoutHiddenTable(one.plan) : one.plan, stored),
    }))
  )
}
