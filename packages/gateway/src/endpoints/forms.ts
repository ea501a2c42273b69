import type { FieldForm } from '@dbcluster/protocol'
import { checkDatabaseName, DbClusterError, LIMITS, parseLabelFilters } from '@dbcluster/protocol'
import { type TProperties, type TSchema, Type } from '@sinclair/typebox'
import { checkSql, type StatementInput, toStatement, toStatements } from '../request/statements.js'

/** How HTTP carries a value that an operation has in another form. */
export interface Form {
  /** The schema in HTTP, given that in the operation. @default the same */
  schema?(declared: TSchema): TSchema
  /** These fields replace the one field, and `read` gets the whole request. */
  readonly spreadsTo?: TProperties
  /** Returns the value for the operation, or undefined to leave the field out. @throws DbClusterError */
  read?(value: never, path: string): unknown
}

const STATEMENT = {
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

const assert = Type.Optional(
  Type.Boolean({ description: 'a read whose first value must be true, or everything is rolled back' }),
)

const types = Type.Optional(Type.Boolean({ description: 'whether the rows come with types and reals' }))

const statements = (fields: TProperties): Form => ({
  schema: (declared) => ({
    ...declared,
    items: Type.Union([Type.String(), Type.Object(fields, { additionalProperties: false })], {
      description: 'SQL text or an object {"sql","args"}',
    }),
  }),
  read: toStatements,
})

/** Replaces a declared schema, and keeps its description. */
const instead =
  (schema: TSchema) =>
  ({ description }: TSchema): TSchema =>
    description === undefined ? schema : { ...schema, description }

const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:\d\d)$/

/** Parses an RFC 3339 time to milliseconds since 1970. @throws DbClusterError `INVALID_VALUE` */
const readTime = (text: string, field: string): number => {
  const ms = TIME.test(text) ? Date.parse(text) : Number.NaN
  // Date.parse turns February 30 into a day of March.
  if (ms >= 0 && new Date(text.slice(0, 10)).toISOString().startsWith(text.slice(0, 10))) return ms
  throw new DbClusterError('INVALID_VALUE', `${field} is ${JSON.stringify(text.slice(0, 60))}`, {
    hint: 'send a time that exists, in the format of RFC 3339, such as 2030-01-31T00:00:00Z',
  })
}

// Names and SQL have no bounds here, because their own checks give better errors.
const Name = Type.String({ examples: ['users'] })

/** The forms that differ in HTTP, by the tag `@form`. */
export const FORMS: Partial<Record<FieldForm, Form>> = {
  name: { schema: instead(Name), read: checkDatabaseName },
  names: {
    schema: (declared) => ({ ...declared, items: Name }),
    read: (names: string[]) => names.map(checkDatabaseName),
  },
  table: { schema: (declared) => ({ ...declared, minLength: 1 }) },
  time: { schema: instead(Type.String({ maxLength: 40, title: 'RFC 3339' })), read: readTime },
  tokenLife: {
    schema: instead(
      Type.Integer({
        minimum: 1,
        maximum: LIMITS.tokenLifeMs / 1_000,
        default: LIMITS.tokenLifeDefaultMs / 1_000,
        title: 'seconds',
      }),
    ),
    read: (seconds: number) => seconds * 1_000,
  },
  labels: {
    schema: instead(Type.Array(Type.String({ maxLength: 256, title: 'KEY=VALUE' }), { maxItems: LIMITS.labels })),
    read: parseLabelFilters,
  },
  offset: {
    schema: instead(
      Type.String({ pattern: '^\\d{1,15}$', title: `the number of its first byte, a multiple of ${LIMITS.partBytes}` }),
    ),
    read: Number,
  },
  sql: { schema: instead(Type.String()), read: checkSql },
  statement: { spreadsTo: STATEMENT, read: ({ sql, args }: StatementInput) => toStatement({ sql, args }, '') },
  statements: statements({ ...STATEMENT, types }),
  statementsOrAssertions: statements({ ...STATEMENT, assert, types }),
  ifTrue: { read: (value: boolean) => value || undefined },
  ifFalse: { read: (value: boolean) => (value ? undefined : false) },
}
