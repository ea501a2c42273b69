import {
  DbClusterError,
  type FieldForm,
  type FieldTable,
  OPERATION_FIELDS,
  OPERATIONS,
  type Operation,
  writeJson,
} from '@dbcluster/protocol/client'
import type { WireStatement } from '../transport.js'
import type { Json } from './read.js'

/** One HTTP request to the gateway. */
export interface HttpCall {
  readonly method: string
  readonly path: string
  /** Text is JSON. */
  readonly body?: string | Uint8Array<ArrayBuffer>
}

const plain = ({ sql, args, assert, types }: WireStatement): Partial<WireStatement> => ({
  sql,
  ...(args === undefined ? {} : { args }),
  ...(assert === undefined ? {} : { assert }),
  ...(types && { types }),
})

const plainList = (statements: readonly WireStatement[]): unknown => statements.map(plain)

/** Converts the value of a field for HTTP, by the tag `@form`. Undefined leaves the field out. */
const FORMS: Partial<Record<FieldForm, (value: never) => unknown>> = {
  time: (timeMs: number) => new Date(timeMs).toISOString(),
  tokenLife: (lifeMs: number) => lifeMs / 1_000,
  labels: (labels: Json) => Object.entries(labels).map(([key, value]) => `${key}=${value}`),
  statements: plainList,
  statementsOrAssertions: plainList,
  unsent: () => undefined,
}

/** The fields of an operation with their names and forms in HTTP. An unknown field stays, so the gateway refuses it. */
const toHttp = (table: FieldTable, input: Json): Json => {
  const sent: Json = {}
  for (const name of Object.keys(input)) {
    const value = input[name]
    if (name === 'op' || value === undefined) continue
    const { http = name, form, fields } = table[name] ?? {}
    const convert = form && FORMS[form]
    if (form === 'statement') Object.assign(sent, plain(value as WireStatement))
    else if (fields && value && typeof value === 'object' && !Array.isArray(value))
      sent[http] = toHttp(fields, value as Json)
    else sent[http] = convert ? convert(value as never) : value
  }
  return sent
}

/** A `WholeReal` as JSON. The HTTP API wants its digits in quotes. Within a text, the quotes of this form have backslashes. */
const WHOLE_REAL = /\{"\$real":(-?\d+)\}/g

/** The request that asks for an operation. @throws DbClusterError `INVALID_REQUEST` for an operation that HTTP does not have */
export const requestOf = (operation: Operation): HttpCall => {
  const { http } = OPERATIONS[operation.op]
  if (http === undefined) {
    throw new DbClusterError('INVALID_REQUEST', `${operation.op} is not part of the HTTP API`, {
      hint: 'use the command `dbcluster` on the machine of a node, or a client over libp2p',
    })
  }
  const [method = '', template = ''] = http.split(' ')
  const fields = toHttp(OPERATION_FIELDS[operation.op], operation)
  // Without this field, the response would be an endless stream.
  if (operation.op === 'watch') fields.wait_ms ??= 0
  const path = template.replace(/\{(\w+)\}/g, (_, name: string) => {
    const value = encodeURIComponent(String(fields[name]))
    delete fields[name]
    return value
  })
  if (fields.bytes instanceof Uint8Array) return { method, path, body: fields.bytes as Uint8Array<ArrayBuffer> }
  if (method === 'POST') {
    const body = writeJson(fields, { bigIntegers: 'tagged', infinities: 'tagged' })
    return { method, path, body: body.replace(WHOLE_REAL, '{"$$real":"$1"}') }
  }
  const query = Object.entries(fields).flatMap(([name, value]) =>
    value === undefined ? [] : [value].flat().map((one) => [name, one]),
  )
  return { method, path: query.length === 0 ? path : `${path}?${new URLSearchParams(query as [string, string][])}` }
}
