import type { JsonRows, Operation } from '@dbcluster/protocol'
import type { ValueFormat } from '@dbcluster/protocol/internal'
import { writeColumns } from './results.js'
import { readArguments, writeMessage, writeValue } from './values.js'
import type { WirePipeline } from './wire.js'

type SentStatement = Extract<Operation, { readonly op: 'query' }>['statement']

/** A quick filter, so that writes are not planned twice. The planner makes the final decision. */
const MAY_READ = /^\s*(?:select|with|values)\b/i

/** The values as {@link writeValue} and {@link writeMessage} write them. */
export const LIBSQL_VALUES: ValueFormat = {
  null: '{"type":"null"}',
  integer: (value) => `{"type":"integer","value":"${value}"}`,
  real: (value) => writeMessage(writeValue(value, true)),
  text: (value) => `{"type":"text","value":${JSON.stringify(value)}}`,
  blob: (value) => writeMessage(writeValue(value, false)),
}

/** The statement of a pipeline that opens a stream, reads, and closes it. Most requests of an application are like that. */
export const singleReadOf = ({ baton, requests }: WirePipeline): SentStatement | undefined => {
  const [first, second] = requests
  if (typeof baton === 'string' || first?.type !== 'execute' || second?.type !== 'close') return undefined
  const { sql, want_rows } = first.stmt
  if (typeof sql !== 'string' || want_rows === false || !MAY_READ.test(sql)) return undefined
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
  return (
    `{"baton":null,"base_url":null,"results":[{"type":"ok","response":{"type":"execute","result":{"cols":${columns},"rows":${result.rows},` +
    `"affected_row_count":0,"last_insert_rowid":null,"rows_read":${result.count},"rows_written":0,"query_duration_ms":${durationMs}}}},` +
    '{"type":"ok","response":{"type":"close"}}]}'
  )
}
