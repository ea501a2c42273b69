import { DbClusterError, OPERATIONS, type Operation, type OperationsWith, writeJson } from '@dbcluster/protocol/client'
import type { OperationOf, WireStatement } from '../transport.js'
import { type Json, readRows, readWrite } from './read.js'

/** One HTTP request to the gateway. */
export interface HttpCall {
  readonly method: string
  readonly path: string
  /** Text is JSON. */
  readonly body?: string | Uint8Array<ArrayBuffer>
}

/** How an operation and its result look over HTTP; method and path are in the table of operations. */
interface Shape<O extends Operation> {
  /**
   * Fields of the request. Those that the path names go there, the others into the body, or into the query of a GET.
   * @default those of the operation
   */
  fields?(operation: O): Json
  /** @default the answer */
  result?(answer: Json): unknown
}

const plain = ({ sql, args, assert }: WireStatement): Partial<WireStatement> => ({
  sql,
  ...(args === undefined ? {} : { args }),
  ...(assert === undefined ? {} : { assert }),
})

const replayedIn = ({ replayed }: Json): Json => (replayed === true ? { replayed } : {})

const timeText = (timeMs: number | undefined): string | undefined =>
  timeMs === undefined ? undefined : new Date(timeMs).toISOString()

/** The operations that look different over HTTP. */
const SHAPES: { readonly [O in OperationsWith<'http'>]?: Shape<OperationOf<O>> } = {
  open: { result: ({ created, cluster_id }) => ({ created, clusterId: cluster_id }) },
  create: {
    fields: ({ op: _, key, ...rest }) => ({
      ...rest,
      key: key && { ...key, expiresAtMs: undefined, expires_at: timeText(key.expiresAtMs) },
    }),
  },
  query: {
    fields: ({ database, statement, consistency, peek }) => ({ database, ...plain(statement), consistency, peek }),
    result: readRows,
  },
  watch: {
    fields: ({ database, statement, consistency, cursor, waitMs = 0 }) => ({
      database,
      ...plain(statement),
      consistency,
      cursor,
      wait_ms: waitMs,
    }),
  },
  execute: {
    fields: ({ database, statement, idempotencyKey }) => ({
      database,
      idempotency_key: idempotencyKey,
      ...plain(statement),
    }),
    result: (answer) => ({ ...readWrite(answer), ...replayedIn(answer) }),
  },
  batch: {
    fields: ({ database, statements }) => ({ database, queries: statements.map(plain) }),
    result: ({ results }) => ({
      results: (results as readonly Json[]).map((one) => ('error' in one ? one : readWrite(one))),
    }),
  },
  transaction: {
    fields: ({ database, statements, foreignKeys, idempotencyKey }) => ({
      database,
      queries: statements.map(plain),
      foreign_keys: foreignKeys,
      idempotency_key: idempotencyKey,
    }),
    result: (answer) => ({ results: (answer.results as readonly Json[]).map(readWrite), ...replayedIn(answer) }),
  },
  interact: {
    fields: ({ op: _, statements, ...rest }) => ({ ...rest, queries: statements.map(plain) }),
    result: ({ transaction, results, failure }) => ({
      ...(transaction === undefined ? {} : { transaction }),
      results: (results as readonly Json[]).map(readWrite),
      ...(failure === undefined ? {} : { failure }),
    }),
  },
  createTable: { result: readWrite },
  dropTable: { fields: ({ database, table }) => ({ database, table_name: table }), result: readWrite },
  delete: { fields: ({ database }) => ({ name: database }) },
  createKey: {
    fields: ({ op: _, mayCreate, expiresAtMs, endsWith, ...rest }) => ({
      ...rest,
      database: endsWith,
      may_create: mayCreate,
      expires_at: timeText(expiresAtMs),
    }),
  },
  createToken: { fields: ({ op: _, lifeMs, ...rest }) => ({ ...rest, expires_in: lifeMs && lifeMs / 1_000 }) },
  listKeys: { fields: ({ app, opening }) => ({ app, database: opening }) },
  import: { fields: ({ op: _, bytes: __, ...rest }) => rest },
  restore: { fields: ({ op: _, atMs, ...rest }) => ({ ...rest, at: timeText(atMs) }) },
  previewRestore: { fields: ({ op: _, atMs, ...rest }) => ({ ...rest, at: timeText(atMs) }) },
  branch: {
    fields: ({ op: _, atMs, expiresAtMs, ...rest }) => ({
      ...rest,
      at: timeText(atMs),
      expires_at: timeText(expiresAtMs),
    }),
  },
  history: {
    fields: ({ op: _, sinceMs, untilMs, minRows, ...rest }) => ({
      ...rest,
      min_rows: minRows,
      since: timeText(sinceMs),
      until: timeText(untilMs),
    }),
  },
}

const shapeOf = ({ op }: Operation): Shape<Operation> =>
  (SHAPES as Partial<Record<Operation['op'], Shape<never>>>)[op] ?? {}

/** The request that asks for an operation. @throws DbClusterError `INVALID_REQUEST` for an operation that HTTP does not have */
export const requestOf = (operation: Operation): HttpCall => {
  const { http } = OPERATIONS[operation.op]
  if (http === undefined) {
    throw new DbClusterError('INVALID_REQUEST', `${operation.op} is not part of the HTTP API`, {
      hint: 'use the command `dbcluster` on the machine of a node, or a client over libp2p',
    })
  }
  const [method = '', template = ''] = http.split(' ')
  const { op: _, ...given } = operation
  const fields: Json = { ...(shapeOf(operation).fields?.(operation) ?? given) }
  const path = template.replace(/\{(\w+)\}/g, (_, name: string) => {
    const value = encodeURIComponent(String(fields[name]))
    delete fields[name]
    return value
  })
  if (fields.bytes instanceof Uint8Array) return { method, path, body: fields.bytes as Uint8Array<ArrayBuffer> }
  if (method === 'POST')
    return { method, path, body: writeJson(fields, { bigIntegers: 'tagged', infinities: 'tagged' }) }
  const { labels = {}, ...others } = fields
  const query = [
    ...Object.entries(others).flatMap(([name, value]) =>
      value === undefined ? [] : [value].flat().map((one) => [name, one]),
    ),
    ...Object.entries(labels as Json).map(([key, value]) => ['label', `${key}=${value}`]),
  ]
  return { method, path: query.length === 0 ? path : `${path}?${new URLSearchParams(query as [string, string][])}` }
}

/** Reads the result of an operation from the answer. */
export const resultOf = (operation: Operation, { meta: _, ...answer }: Json): unknown => {
  const { result } = shapeOf(operation)
  return result === undefined ? answer : result(answer)
}
