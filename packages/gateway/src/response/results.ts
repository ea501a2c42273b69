import {
  type JsonRows,
  type OperationResults,
  RawJson,
  type ResultMeta,
  type RowsResult,
  type StatementResult,
  tagLongIntegers,
  valuesOf,
  type WriteResult,
} from '@dbcluster/protocol'
import { type Fields, type Format, rowsFields, writeBody } from './body.js'

/** Returns the response fields of a query. */
export const queryFields = (result: RowsResult | JsonRows, format: Format): Fields => {
  if ('count' in result && isWrittenAlready(result, format)) return jsonRowsFields(result, format)
  const values = valuesOf(result)
  const { items, ...rest } = rowsFields(values, format)
  return { items, count: values.rows.length, ...rest }
}

/** Whether a response can have the text of these rows. The reader writes an infinity as `1e999`. A text with these characters only takes the slower way. */
export const isWrittenAlready = ({ rows, objects }: JsonRows, format: Format): boolean =>
  format === 'tagged' || (objects !== undefined && !rows.includes('1e999'))

const jsonRowsFields = ({ columns, count, rows, objects }: JsonRows, format: Format): Fields => ({
  items: objects === undefined ? undefined : new RawJson(objects),
  count,
  columns,
  rows: new RawJson(format === 'tagged' ? tagLongIntegers(rows) : rows),
})

/** Returns the response fields of a page of many databases. */
export const pageFields = (page: OperationResults['queryAll'], format: Format): Fields => ({
  results: page.results.map(({ database, change, position, result, error }) => ({
    database,
    change,
    position,
    error,
    ...(result && { ...queryFields(result, format), types: result.types, reals: result.reals }),
  })),
  count: page.count,
  total: page.total,
  continue_after: page.continue_after,
})

/** Returns the response fields of a write, including the rows of RETURNING. */
export const writeResultFields = (result: WriteResult, format: Format): Fields => ({
  rows_affected: result.rowsAffected,
  last_insert_id: result.lastInsertId,
  ...(result.columns === undefined || result.rows === undefined
    ? {}
    : rowsFields({ columns: result.columns, rows: result.rows }, format)),
})

/** Returns one object for each statement of a batch or transaction. */
export const statementFields = (results: readonly StatementResult[], format: Format): readonly Fields[] =>
  results.map((result) => {
    if ('error' in result) return { error: result.error }
    const fields = writeResultFields(result, format)
    return 'types' in result ? { types: result.types, reals: result.reals, ...fields } : fields
  })

/** Serializes the fields of a successful response. The tagged format also has the field `meta`. */
export const writeAnswer = (fields: Fields, meta: ResultMeta, format: Format): string =>
  writeBody(format === 'tagged' ? Object.assign({}, fields, { meta: metaFields(meta) }) : fields, format)

/** Returns the field `meta` of the tagged format. */
export const metaFields = (meta: ResultMeta): Fields => ({
  served_by: meta.servedBy,
  duration_ms: meta.durationMs,
  consistency: meta.consistency,
  attempts: meta.attempts,
  woke_ms: meta.wokeMs,
})
