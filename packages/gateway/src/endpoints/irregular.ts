import type { OperationsWith, WriteResult } from '@dbcluster/protocol'
import { type TProperties, type TSchema, Type } from '@sinclair/typebox'
import type { Irregular } from '../../generated/operations.js'
import type { Fields } from '../response/body.js'
import { EVENTS_TYPE } from '../response/event-stream.js'
import { pageFields, queryFields, statementFields, writeResultFields } from '../response/results.js'
import { BYTES_TYPE, type EndpointInit } from './endpoint.js'

const Value = Type.Unknown({
  description:
    'null, a number, a text, {"$blob":"<base64>"} or {"$real":"Infinity"}; integers of any size are exact numbers, and {"$int":"…"} when application/vnd.dbcluster+json is accepted',
})

const rows = {
  items: Type.Array(Type.Record(Type.String(), Value), {
    description:
      'rows as objects; of columns with the same name, the last one. Left out with Accept: application/vnd.dbcluster+json',
  }),
  columns: Type.Array(Type.String()),
  rows: Type.Array(Type.Array(Value), { description: 'the same rows as arrays' }),
}

const WriteOutput = Type.Object({
  rows_affected: Type.Integer({ description: '0 for DDL' }),
  last_insert_id: Type.Integer({ description: 'exact, of up to 64 bits' }),
  ...Type.Partial(Type.Object(rows)).properties,
})

const typesOfRows = {
  types: Type.Array(Type.Union([Type.String(), Type.Null()]), {
    description: 'declared types; null for an expression',
  }),
  reals: Type.Array(Type.Integer(), { description: 'the whole numbers that are REALs, as row * columns + column' }),
}

/** One statement of a list, which may ask for types. */
const StatementOutput = Type.Object({ ...WriteOutput.properties, ...Type.Partial(Type.Object(typesOfRows)).properties })

const replayed = Type.Optional(
  Type.Literal(true, { description: 'an earlier request with this idempotency_key has applied the write' }),
)

/** The body of an error response. */
export const ErrorOutput = Type.Object({
  error: Type.Object({
    code: Type.String({ examples: ['SQL_ERROR'] }),
    message: Type.String(),
    hint: Type.Optional(Type.String()),
    request_id: Type.String(),
    statement_index: Type.Optional(Type.Integer()),
    details: Type.Optional(Type.Object({}, { additionalProperties: true })),
  }),
})

/** The failure of one statement, in a response with the status 200. */
const StatementError = Type.Omit(ErrorOutput.properties.error, ['request_id'])

/** The row layout that the gateway requests for each response format. The node builds the final JSON, so the gateway need not parse the rows. */
const JSON_ROWS_BY_FORMAT = { plain: 'arraysAndObjects', tagged: 'arrays' } as const

/** A response that is a file or a part of a file. */
export const BytesOutput = Type.Unsafe<Uint8Array>({ type: 'string', format: 'binary' })

const definition = {
  output: Type.Pick(WriteOutput, ['rows_affected']),
  respond: ({ rowsAffected }: WriteResult): Fields => ({ rows_affected: rowsAffected }),
}

/** The schema of a page of many databases. @param fields what an entry has beside its change */
const pageOf = (fields: TProperties): TSchema =>
  Type.Object({
    results: Type.Array(
      Type.Object({
        database: Type.String(),
        change: Type.Optional(
          Type.Unsafe({
            enum: ['created', 'changed', 'replaced', 'deleted'],
            description: 'deleted also means that it has left the selection. A query has this field only with since',
          }),
        ),
        position: Type.Optional(Type.String({ description: 'for since; keep the last one of each database' })),
        ...fields,
        error: Type.Optional(StatementError),
      }),
      { description: 'in the order of the names. An entry with nothing but a position is unchanged' },
    ),
    count: Type.Integer({ description: 'how many databases the page covers, including the unchanged ones' }),
    total: Type.Optional(Type.Integer({ description: 'how many are selected; only for a request without after' })),
    continue_after: Type.Union([Type.String(), Type.Null()], {
      description: 'after, for the next page; null at the end',
    }),
  })

const typedRows = Type.Object({ ...rows, count: Type.Integer(), ...typesOfRows })

/** The endpoints that do not simply send the operation's result as JSON. Most return SQL values, which must be encoded in the requested format. */
export const IRREGULAR: { readonly [O in OperationsWith<'http'>]?: EndpointInit<O> } = {
  execute: {
    output: Type.Object({ ...WriteOutput.properties, replayed }),
    respond: (result, format) => ({ replayed: result.replayed, ...writeResultFields(result, format) }),
  },
  query: {
    adjust: (operation, _, format) => Object.assign(operation, { json: JSON_ROWS_BY_FORMAT[format] }),
    output: Type.Object({ ...rows, count: Type.Integer() }),
    respond: queryFields,
  },
  queryAll: { output: pageOf(Type.Partial(typedRows).properties), respond: pageFields },
  changes: { output: pageOf({}), respond: pageFields },
  batch: {
    output: Type.Object({ results: Type.Array(Type.Union([StatementOutput, Type.Object({ error: StatementError })])) }),
    respond: ({ results }, format) => ({ results: statementFields(results, format) }),
  },
  transaction: {
    output: Type.Object({ success: Type.Literal(true), results: Type.Array(StatementOutput), replayed }),
    respond: ({ results, replayed }, format) => ({
      success: true,
      results: statementFields(results, format),
      replayed,
    }),
  },
  interact: {
    output: Type.Object({
      transaction: Type.Optional(
        Type.String({ description: 'for the next request; left out when the transaction has ended' }),
      ),
      results: Type.Array(StatementOutput, { description: 'of the statements that succeeded' }),
      failure: Type.Optional(StatementError),
    }),
    respond: ({ transaction, results, failure }, format) => ({
      transaction,
      results: statementFields(results, format),
      failure,
    }),
  },
  // This endpoint has no `respond` function, because `serveWatch` writes its stream of events.
  watch: {
    moreFields: { peek: Type.Optional(Type.Boolean({ description: 'without effect: a live query always peeks' })) },
    output: Type.String({
      description:
        'server-sent events. A message has an id for the header Last-Event-ID, and the response of a query as its data. An event "error" has the body of an error response, and ends the stream',
    }),
    responseTypes: [EVENTS_TYPE],
  },
  // Restore the documented order of the JSON keys. The node's response arrives as CBOR, and that encoding sorts the keys.
  schema: {
    respond: ({ tables }) => ({ tables: tables.map(({ name, columns, sql, type }) => ({ name, columns, sql, type })) }),
  },
  createTable: definition,
  dropTable: definition,
  open: {
    output: Type.Object({ created: Type.Boolean(), cluster_id: Type.String() }),
    respond: ({ created, clusterId }) => ({ created, cluster_id: clusterId }),
  },
  readPart: { output: BytesOutput, responseTypes: [BYTES_TYPE], respond: ({ bytes }) => bytes },
} satisfies { [O in Irregular]: EndpointInit<O> & { output: TSchema } } & { schema: EndpointInit<'schema'> }
