import type { ValueFormat } from '@dbcluster/protocol'
import { type JsonRows, type Operation, type RowsResult, toDbClusterError, type WriteResult } from '@dbcluster/protocol'
import { isAboutRequest, writeError } from './errors.js'
import { writeInSlices } from './long-message.js'
import { writeColumns, writeResult } from './results.js'
import { readArguments, writeMessage, writeValue } from './values.js'
import type { WirePipeline } from './wire.js'

type SentStatement = Extract<Operation, { readonly op: 'query' }>['statement']

/** Other statements may change the state of their stream. */
const ON_ROWS = /^\s*(?:select|with|values|insert|update|delete|replace)\b/i

/** The values as {@link writeValue} and {@link writeMessage} write them. */
export const LIBSQL_VALUES: ValueFormat = {
  null: '{"type":"null"}',
  integer: (value) => `{"type":"integer","value":"${value}"}`,
  real: (value) => writeMessage(writeValue(value, true)),
  text: (value) => `{"type":"text","value":${JSON.stringify(value)}}`,
  blob: (value) => writeMessage(writeValue(value, false)),
}

/** The statement of a pipeline that opens a stream, reads or writes rows, and closes it. Most requests of an application are like that. */
export const singleStatementOf = ({ baton, requests }: WirePipeline): SentStatement | undefined => {
  const [first, second] = requests
  if (typeof baton === 'string' || first?.type !== 'execute' || second?.type !== 'close') return undefined
  const { sql, want_rows } = first.stmt
  if (typeof sql !== 'string' || want_rows === false || !ON_ROWS.test(sql)) return undefined
  try {
    return { sql, args: readArguments(first.stmt) as unknown[], types: true }
  } catch {
    // The stream reports the invalid argument.
    return undefined
  }
}

/** A prepared statement gives the same array of columns with each result. */
const WRITTEN_COLUMNS = new WeakMap<JsonRows['columns'], string>()

/** The response to that pipeline. @param result has its rows in {@link LIBSQL_VALUES} */
export const writeSingleRead = (result: JsonRows, durationMs: number): string => {
  let columns = WRITTEN_COLUMNS.get(result.columns)
  if (columns === undefined) {
    columns = JSON.stringify(writeColumns(result))
    WRITTEN_COLUMNS.set(result.columns, columns)
  }
  const counts = '"affected_row_count":0,"last_insert_rowid":null'
  return responseOf(executed(`{"cols":${columns},"rows":${result.rows},${counts},"query_duration_ms":${durationMs}}`))
}

/** The same for a write, and for a read that has taken the long way. */
export const writeSingleValues = (rows: RowsResult | WriteResult, durationMs: number): string =>
  responseOf(executed(writeMessage(resultOf(rows, durationMs))))

/** As {@link writeSingleValues}, for rows of any size. */
export const writeSingleAnswer = async (rows: RowsResult | WriteResult, durationMs: number): Promise<string> =>
  responseOf(executed(await writeInSlices(resultOf(rows, durationMs))))

const resultOf = (rows: RowsResult | WriteResult, durationMs: number): unknown =>
  writeResult({ rowsAffected: 0, lastInsertId: 0, durationMs, ...rows }, true)

/** The same for a statement that has failed. @throws DbClusterError the error itself, if the HTTP status has to report it */
export const writeSingleError = (thrown: unknown): string => {
  const error = toDbClusterError(thrown)
  if (isAboutRequest(error)) throw error
  return responseOf(JSON.stringify({ type: 'error', error: writeError(error) }))
}

const executed = (result: string): string => `{"type":"ok","response":{"type":"execute","result":${result}}}`

const responseOf = (first: string): string =>
  `{"baton":null,"base_url":null,"results":[${first},{"type":"ok","response":{"type":"close"}}]}`
