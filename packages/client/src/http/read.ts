import {
  type DbClusterError,
  type ErrorBody,
  fromBase64,
  fromErrorBody,
  normalizeInteger,
  type Operation,
  type OperationName,
  type ResultMeta,
  type RowsResult,
  type SqlValue,
  type WriteResult,
} from '@dbcluster/protocol/client'

/** A parsed answer. We trust the gateway, so its fields are not checked. */
export type Json = Record<string, unknown>

/** The error in an answer of a gateway; `undefined` if the answer is not from a gateway. */
export const readError = (response: Response, text: string): DbClusterError | undefined => {
  let body: ErrorBody | undefined
  try {
    body = (JSON.parse(text) as { readonly error?: ErrorBody }).error
  } catch {}
  if (typeof body?.code !== 'string' || typeof body.message !== 'string') return undefined
  const requestId = response.headers.get('x-request-id')
  const retryAfter = Number(response.headers.get('retry-after') ?? Number.NaN)
  return fromErrorBody({
    ...(requestId === null ? {} : { request_id: requestId }),
    ...body,
    ...(Number.isFinite(retryAfter) ? { details: { ...body.details, retry_after: retryAfter } } : {}),
  })
}

/** How the request was served. Attempts of gateway and client add up. */
export const readMeta = (answer: Json, attempt: number): ResultMeta => {
  const meta = (answer.meta ?? {}) as Json
  return {
    servedBy: String(meta.served_by ?? ''),
    durationMs: Number(meta.duration_ms ?? 0),
    attempts: Number(meta.attempts ?? 1) + attempt - 1,
    ...(meta.consistency === undefined ? {} : { consistency: meta.consistency as 'weak' }),
    ...(meta.woke_ms === undefined ? {} : { wokeMs: Number(meta.woke_ms) }),
  }
}

/** Rows, with tagged values as JavaScript values. */
export const readRows = (answer: Json): RowsResult => ({
  ...(!!answer.types && { types: answer.types as readonly string[], reals: answer.reals as readonly number[] }),
  columns: answer.columns as readonly string[],
  rows: (answer.rows as readonly (readonly unknown[])[]).map((row) => row.map(readValue)),
})

/** The outcome of one write. */
const readWrite = (answer: Json): WriteResult => ({
  rowsAffected: Number(answer.rows_affected),
  lastInsertId: readValue(answer.last_insert_id ?? 0) as number | bigint,
  ...(answer.columns === undefined ? {} : readRows(answer)),
})

/** One database of a query over many. */
const readEntry = ({ columns, rows, types, reals, count: _, ...entry }: Json): Json =>
  columns === undefined ? entry : { ...entry, result: readRows({ columns, rows, types, reals }) }

const replayedIn = ({ replayed }: Json): Json => (replayed === true ? { replayed } : {})

/** Reads the responses that are not the plain result of their operation. */
const IRREGULAR: Partial<Record<OperationName, (answer: Json) => unknown>> = {
  query: readRows,
  queryAll: (answer) => ({ ...answer, results: (answer.results as Json[]).map(readEntry) }),
  execute: (answer) => ({ ...readWrite(answer), ...replayedIn(answer) }),
  batch: ({ results }) => ({ results: (results as Json[]).map((one) => ('error' in one ? one : readWrite(one))) }),
  transaction: (answer) => ({ results: (answer.results as Json[]).map(readWrite), ...replayedIn(answer) }),
  interact: (answer) => ({ ...answer, results: (answer.results as Json[]).map(readWrite) }),
  createTable: readWrite,
  dropTable: readWrite,
  open: ({ created, cluster_id }) => ({ created, clusterId: cluster_id }),
}

/** Reads the result of an operation from the answer. */
export const resultOf = ({ op }: Operation, { meta: _, ...answer }: Json): unknown => IRREGULAR[op]?.(answer) ?? answer

// Only an object is a tag. A string that looks like a tag is a string.
const readValue = (value: unknown): SqlValue => {
  if (typeof value !== 'object' || value === null) return value as SqlValue
  const { $int, $blob } = value as { readonly $int?: string; readonly $blob: string }
  return $int ? normalizeInteger(BigInt($int)) : (fromBase64($blob) as Uint8Array)
}
