import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import { type SchemaOptions, Type } from '@sinclair/typebox'

/** The name of a database, without the app's prefix. */
export const DatabaseField = Type.String({
  description: `lower-case letters, digits, "-" and "_", starting with a letter, at most ${LIMITS.databaseNameChars} characters`,
  examples: ['users'],
})

/** Makes a read free of side effects. */
export const PeekField = Type.Optional(
  Type.Boolean({
    description: 'only look: create no database, wake none, keep none awake, and do not count as usage',
  }),
)

/** A string enum. */
export const oneOf = <const T extends string>(values: readonly T[], options: SchemaOptions = {}) =>
  Type.Unsafe<T>({ type: 'string', enum: values, ...options })

/** A response field that may be null. */
export const nullable = (type: 'string' | 'integer' | 'number' | 'boolean' | 'array', options: SchemaOptions = {}) =>
  Type.Unsafe<unknown>({ type: [type, 'null'], ...options })

/** A timestamp in a response that may be null. */
export const nullableTime = (description: string) => nullable('string', { format: 'date-time', description })

const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:\d\d)$/

/** Parses an RFC 3339 time to milliseconds since 1970. @throws DbClusterError `INVALID_VALUE` */
export const readTime = (field: string, text: string): number => {
  const ms = TIME.test(text) ? Date.parse(text) : Number.NaN
  if (Number.isFinite(ms) && ms >= 0) return ms
  throw new DbClusterError('INVALID_VALUE', `${field} is ${JSON.stringify(text.slice(0, 60))}`, {
    hint: 'send a time in the format of RFC 3339, such as 2030-01-31T00:00:00Z',
  })
}
