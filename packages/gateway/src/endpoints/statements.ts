import { CONSISTENCIES, LIMITS } from '@dbcluster/protocol'
import { type TProperties, Type } from '@sinclair/typebox'
import { checkSql, toStatement, toStatements } from '../request/statements.js'
import { queryFields, resultList, writeResultFields } from '../response/results.js'
import { defineEndpoint, type Endpoint } from './endpoint.js'
import { DatabaseField, oneOf, PeekField } from './fields.js'

const statement = {
  sql: Type.String({ description: `one SQL statement, at most ${LIMITS.sqlBytes} bytes` }),
  args: Type.Optional(
    Type.Union(
      [
        Type.Array(Type.Unknown(), { description: `at most ${LIMITS.parameters}` }),
        Type.Object({}, { additionalProperties: true, description: 'named values, without the sigil' }),
      ],
      { description: 'an array of values or an object of named values' },
    ),
  ),
}

const textOrStatement = (fields: TProperties, description?: string) =>
  Type.Unsafe<Parameters<typeof toStatements>[0][number]>(
    Type.Union(
      [Type.String(), Type.Object(fields, { additionalProperties: false })],
      description === undefined ? {} : { description },
    ),
  )

const queries = (fields: TProperties) =>
  Type.Array(textOrStatement(fields, 'SQL text or an object {"sql","args"}'), { minItems: 1 })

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

const IdempotencyKeyField = Type.Optional(
  Type.String({
    minLength: 1,
    maxLength: LIMITS.idempotencyKeyChars,
    description: 'requests with this key are applied once within an hour, so they can be repeated after any error',
  }),
)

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

const DefinitionOutput = Type.Pick(WriteOutput, ['rows_affected'])

/** The response is JSON, so the nodes may send the rows as JSON text that the gateway copies without parsing. */
const JSON_ROWS_BY_FORMAT = { plain: 'arraysAndObjects', tagged: 'arrays' } as const

/** The body of a query. */
export const QUERY_FIELDS = {
  database: DatabaseField,
  ...statement,
  consistency: Type.Optional(oneOf(CONSISTENCIES, { default: 'weak' })),
  peek: PeekField,
}

/** Endpoints that run SQL. */
export const statementEndpoints: readonly Endpoint[] = [
  defineEndpoint('execute', {
    summary: 'Run one statement that changes something',
    input: { database: DatabaseField, ...statement, idempotency_key: IdempotencyKeyField },
    output: Type.Object({ ...WriteOutput.properties, replayed }),
    operation: ({ database, sql, args, idempotency_key }) => ({
      database,
      statement: toStatement({ sql, args }, ''),
      ...(idempotency_key !== undefined && { idempotencyKey: idempotency_key }),
    }),
    respond: (result, format) => ({ replayed: result.replayed, ...writeResultFields(result, format) }),
  }),
  defineEndpoint('query', {
    summary: 'Run one read',
    input: QUERY_FIELDS,
    output: Type.Object({ ...rows, count: Type.Integer() }),
    operation: ({ database, consistency, peek, sql, args }, format) => ({
      database,
      statement: toStatement({ sql, args }, ''),
      json: JSON_ROWS_BY_FORMAT[format],
      ...(consistency && { consistency }),
      ...(peek && { peek }),
    }),
    respond: queryFields,
  }),
  defineEndpoint('batch', {
    summary: 'Run statements in order, each succeeding or failing alone',
    input: { database: DatabaseField, queries: queries(statement) },
    output: Type.Object({ results: Type.Array(Type.Union([WriteOutput, Type.Object({ error: StatementError })])) }),
    operation: ({ database, queries }) => ({ database, statements: toStatements(queries) }),
    respond: ({ results }, format) => ({ results: resultList(results, format) }),
  }),
  defineEndpoint('transaction', {
    summary: 'Run statements all or nothing',
    input: {
      database: DatabaseField,
      queries: queries({
        ...statement,
        assert: Type.Optional(
          Type.Boolean({ description: 'a read whose first value must be true, or everything is rolled back' }),
        ),
      }),
      foreign_keys: Type.Optional(
        Type.Boolean({
          description:
            'false: foreign keys are off, as the rebuild of a table needs it; no statement may then return rows',
        }),
      ),
      idempotency_key: IdempotencyKeyField,
    },
    output: Type.Object({ success: Type.Literal(true), results: Type.Array(WriteOutput), replayed }),
    operation: ({ database, queries, foreign_keys, idempotency_key }) => ({
      database,
      statements: toStatements(queries),
      ...(foreign_keys === false && { foreignKeys: false }),
      ...(idempotency_key !== undefined && { idempotencyKey: idempotency_key }),
    }),
    respond: ({ results, replayed }, format) => ({ success: true, results: resultList(results, format), replayed }),
  }),
  defineEndpoint('interact', {
    summary: 'Run statements in a transaction that stays open',
    input: {
      database: DatabaseField,
      transaction: Type.Optional(
        Type.String({ description: 'what the last answer named the transaction; without it, a new one begins' }),
      ),
      immediate: Type.Optional(
        Type.Boolean({
          description: 'a new transaction keeps others from writing from the start, as BEGIN IMMEDIATE does',
        }),
      ),
      queries: Type.Array(textOrStatement(statement)),
      end: Type.Optional(
        oneOf(['commit', 'rollback'], {
          description: 'what to do if no statement fails; without it, the transaction stays open',
        }),
      ),
    },
    output: Type.Object({
      transaction: Type.Optional(
        Type.String({ description: 'for the next request; left out when the transaction has ended' }),
      ),
      results: Type.Array(WriteOutput, { description: 'of the statements that succeeded' }),
      failure: Type.Optional(StatementError),
    }),
    // Between nodes, `immediate: false` has another meaning in a later request.
    operation: ({ queries, immediate, ...rest }) => ({
      statements: toStatements(queries),
      ...(immediate === true && { immediate }),
      ...rest,
    }),
    respond: ({ transaction, results, failure }, format) => ({
      transaction,
      results: resultList(results, format),
      failure,
    }),
  }),
  defineEndpoint('outcome', {
    summary: 'Whether a transaction that stayed open has committed. It changes nothing',
    input: {
      database: DatabaseField,
      transaction: Type.String({ maxLength: 64, description: 'any name that the transaction has had' }),
    },
    output: Type.Object({
      outcome: oneOf(['committed', 'rolled_back', 'open', 'unknown'], {
        description: 'open: no commit has arrived, but one may be on its way. unknown: only the data can show it',
      }),
    }),
  }),
  defineEndpoint('createTable', {
    summary: 'Create a table',
    input: {
      database: DatabaseField,
      schema: Type.String({ description: 'a CREATE TABLE or CREATE VIRTUAL TABLE statement' }),
    },
    output: DefinitionOutput,
    operation: ({ database, schema }) => ({ database, schema: checkSql(schema, 'schema') }),
    respond: ({ rowsAffected }) => ({ rows_affected: rowsAffected }),
  }),
  defineEndpoint('dropTable', {
    summary: 'Drop a table',
    input: { database: DatabaseField, table_name: Type.String({ minLength: 1, maxLength: 1_024 }) },
    output: DefinitionOutput,
    operation: ({ database, table_name }) => ({ database, table: table_name }),
    respond: ({ rowsAffected }) => ({ rows_affected: rowsAffected }),
  }),
]
