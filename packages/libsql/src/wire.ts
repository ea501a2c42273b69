import { type Static, type TObject, type TSchema, Type } from '@sinclair/typebox'

/** Clients send null for what they leave out, or leave it out. */
const nullable = <S extends TSchema>(schema: S) => Type.Optional(Type.Union([schema, Type.Null()]))

/** A union of objects that differ in `type`. The validator tries only one of them: each failed try would create its errors. */
const byType = <const S extends readonly TObject[]>(oneOf: S) =>
  Type.Unsafe<Static<S[number]>>({ type: 'object', discriminator: { propertyName: 'type' }, required: ['type'], oneOf })

/**
 * What libSQL clients send. Fields that are not listed are ignored: clients of several ages send more of them.
 * @see https://github.com/tursodatabase/turso/blob/main/serverless/PROTOCOL.md
 */

const ValueSchema = byType([
  Type.Object({ type: Type.Literal('null') }),
  Type.Object({ type: Type.Literal('integer'), value: Type.String({ pattern: '^-?\\d{1,20}$' }) }),
  Type.Object({ type: Type.Literal('float'), value: Type.Number() }),
  Type.Object({ type: Type.Literal('text'), value: Type.String() }),
  Type.Object({ type: Type.Literal('blob'), base64: Type.String() }),
])

/** Either the text itself or the number of a text that was stored on the stream. */
const sqlText = { sql: nullable(Type.String()), sql_id: nullable(Type.Integer()) }

const StatementSchema = Type.Object({
  ...sqlText,
  args: nullable(Type.Array(ValueSchema)),
  named_args: nullable(Type.Array(Type.Object({ name: Type.String(), value: ValueSchema }))),
  want_rows: nullable(Type.Boolean()),
})

const ConditionSchema = Type.Recursive(
  (Condition) =>
    Type.Union([
      Type.Object({ type: Type.Literal('ok'), step: Type.Integer({ minimum: 0 }) }),
      Type.Object({ type: Type.Literal('error'), step: Type.Integer({ minimum: 0 }) }),
      Type.Object({ type: Type.Literal('not'), cond: Condition }),
      Type.Object({ type: Type.Literal('and'), conds: Type.Array(Condition) }),
      Type.Object({ type: Type.Literal('or'), conds: Type.Array(Condition) }),
      Type.Object({ type: Type.Literal('is_autocommit') }),
    ]),
  { $id: 'LibsqlCondition' },
)

const BatchSchema = Type.Object({
  steps: Type.Array(Type.Object({ condition: nullable(ConditionSchema), stmt: StatementSchema })),
})

/** One request on a stream. */
export const RequestSchema = byType([
  Type.Object({ type: Type.Literal('execute'), stmt: StatementSchema }),
  Type.Object({ type: Type.Literal('close') }),
  Type.Object({ type: Type.Literal('batch'), batch: BatchSchema }),
  Type.Object({ type: Type.Literal('sequence'), ...sqlText }),
  Type.Object({ type: Type.Literal('describe'), ...sqlText }),
  Type.Object({ type: Type.Literal('store_sql'), sql_id: Type.Integer(), sql: Type.String() }),
  Type.Object({ type: Type.Literal('close_sql'), sql_id: Type.Integer() }),
  Type.Object({ type: Type.Literal('get_autocommit') }),
])

/** Body of `POST /v2/pipeline` and `POST /v3/pipeline`. */
export const PipelineSchema = Type.Object({
  baton: nullable(Type.String()),
  requests: Type.Array(RequestSchema),
})

/** Body of `POST /v3/cursor`. */
export const CursorSchema = Type.Object({ baton: nullable(Type.String()), batch: BatchSchema })

/** Bodies of `POST /v1/execute` and `POST /v1/batch`. */
export const V1_SCHEMAS = {
  execute: Type.Object({ stmt: StatementSchema }),
  batch: Type.Object({ batch: BatchSchema }),
} as const

const SocketRequestSchema = Type.Object({
  type: Type.String({ maxLength: 32 }),
  stream_id: Type.Optional(Type.Integer()),
  cursor_id: Type.Optional(Type.Integer()),
  max_count: Type.Optional(Type.Integer({ minimum: 1 })),
  ...sqlText,
})

/** A message over a WebSocket. A request on a stream is a {@link RequestSchema} besides. */
export const SocketMessageSchema = Type.Union([
  Type.Object({ type: Type.Literal('hello'), jwt: nullable(Type.String()) }),
  Type.Object({ type: Type.Literal('request'), request_id: Type.Integer(), request: SocketRequestSchema }),
])

export type SocketRequest = Static<typeof SocketRequestSchema>
export type WirePipeline = Static<typeof PipelineSchema>
export type WireValue = Static<typeof ValueSchema>
export type WireStatement = Static<typeof StatementSchema>
export type WireCondition = Static<typeof ConditionSchema>
export type WireBatch = Static<typeof BatchSchema>
export type WireRequest = Static<typeof RequestSchema>
