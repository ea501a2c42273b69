import { type RowsResult, valuesOf } from '@dbcluster/protocol'
import {
  decodeDefault,
  originalDefinition,
  REWRITTEN_TEXTS_QUERY,
  usesCatalogTexts,
  withOriginalTexts,
} from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { type ReadSource, readOne } from './read.js'

/** Rows of the catalog, with definitions and defaults as their owner wrote them, not in their stored form. */
export const asWritten = (rows: RowsResult['rows']): RowsResult['rows'] =>
  rows.map((row) => row.map((value) => (typeof value === 'string' ? originalDefinition(decodeDefault(value)) : value)))

/**
 * Reads whose expressions see those texts too, as in `length(sql)`.
 * @returns undefined if the source cannot give the schema
 */
export const withCatalogAsWritten = async (
  source: ReadSource,
  statements: readonly CheckedStatement[],
): Promise<readonly CheckedStatement[] | undefined> => {
  if (!statements.some(({ plan }) => usesCatalogTexts(plan))) return statements
  const found = await readOne(source, { sql: REWRITTEN_TEXTS_QUERY, params: [] })
  const stored = found && valuesOf(found).rows.map(([sql]) => String(sql))
  return stored && statements.map((one) => ({ ...one, plan: withOriginalTexts(one.plan, stored) }))
}
