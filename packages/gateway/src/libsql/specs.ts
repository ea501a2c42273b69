import { V1_SCHEMAS } from '@dbcluster/libsql'
import { type TSchema, Type } from '@sinclair/typebox'
import { type EndpointSpec, JSON_TYPE } from '../endpoints/endpoint.js'

const orNull = (schema: TSchema): TSchema => Type.Union([schema, Type.Null()])

const ErrorOutput = Type.Object({
  message: Type.String(),
  code: Type.String(),
  extended_code: Type.Optional(Type.String()),
  hint: Type.Optional(Type.String()),
})

const ValueOutput = Type.Object({
  type: Type.Union(['null', 'integer', 'float', 'text', 'blob'].map((type) => Type.Literal(type))),
  value: Type.Optional(Type.Union([Type.String(), Type.Number()])),
  base64: Type.Optional(Type.String()),
})

const ResultOutput = Type.Object({
  cols: Type.Array(Type.Object({ name: Type.String(), decltype: orNull(Type.String()) })),
  rows: Type.Array(Type.Array(ValueOutput)),
  affected_row_count: Type.Integer(),
  last_insert_rowid: orNull(Type.String()),
  query_duration_ms: Type.Number(),
})

const spec = (type: keyof typeof V1_SCHEMAS, what: string, result: TSchema): EndpointSpec => ({
  method: 'POST',
  path: `/v1/${type}`,
  operationId: `libsql${type === 'execute' ? 'Execute' : 'Batch'}`,
  summary: `For libSQL clients: ${what}. If the credential is for several databases, put /db/NAME before the path.`,
  source: 'body',
  takesFile: false,
  input: V1_SCHEMAS[type],
  output: Type.Object({ result }),
  errorOutput: ErrorOutput,
  responseTypes: [JSON_TYPE],
})

/** Describes the routes for libSQL clients that share `/v1` with the API. */
export const LIBSQL_SPECS: readonly EndpointSpec[] = [
  spec('execute', 'runs one statement', ResultOutput),
  spec(
    'batch',
    'runs statements in order, each if its condition holds',
    Type.Object({ step_results: Type.Array(orNull(ResultOutput)), step_errors: Type.Array(orNull(ErrorOutput)) }),
  ),
]
