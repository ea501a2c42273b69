import { DbClusterError, LIMITS, LISTED_STATUSES, parseLabelFilters } from '@dbcluster/protocol'
import { type SchemaOptions, Type } from '@sinclair/typebox'

/** The name of a database, without the app's prefix. */
export const DatabaseField = Type.String({
  description: `lower-case letters, digits, "-" and "_", starting with a letter or digit, at most ${LIMITS.databaseNameChars} characters`,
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

const filterText = (description: string) => Type.Optional(Type.String({ maxLength: 256, description }))

const patterns = (description: string) =>
  Type.Optional(Type.Array(Type.String({ maxLength: 256 }), { maxItems: LIMITS.listPatterns, description }))

/** The filters of a list, and the fields that choose its page. */
export const LIST_FIELDS = {
  prefix: filterText('the beginning of the name'),
  pattern: filterText('the whole name, with * for any characters and ? for one: tenant-*'),
  match: patterns(
    'a name or a pattern; may be repeated, and one must match. A pattern leaves out restored copies, unless it matches only those',
  ),
  exclude: patterns('a name or a pattern that must not match; may be repeated'),
  copies: Type.Optional(Type.Boolean({ description: 'true: the patterns of match select restored copies too' })),
  search: filterText('a part of the name'),
  label: Type.Optional(
    Type.Array(Type.String({ maxLength: 256 }), { maxItems: LIMITS.labels, description: 'KEY=VALUE; may be repeated' }),
  ),
  status: Type.Optional(oneOf(LISTED_STATUSES)),
  limit: Type.Optional(
    Type.Integer({ minimum: 1, maximum: LIMITS.databasesPerPage, description: 'most databases on the page' }),
  ),
  cursor: filterText('next_cursor of the page before'),
}

/** Converts input with {@link LIST_FIELDS} to the fields of its operation. @throws DbClusterError `INVALID_VALUE` */
export const listRequest = <T extends { readonly label?: string[] }>({ label, ...rest }: T) => ({
  ...rest,
  ...(label && { labels: parseLabelFilters(label) }),
})

/** Leads to the next page of a list. */
export const NextCursorField = Type.Optional(
  nullable('string', {
    description: 'the cursor of the next page; null on the last; absent without filter, limit and cursor',
  }),
)

/** A timestamp in a response that may be null. */
export const nullableTime = (description: string) => nullable('string', { format: 'date-time', description })

const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:\d\d)$/

/** Parses an RFC 3339 time to milliseconds since 1970. @throws DbClusterError `INVALID_VALUE` */
export const readTime = (field: string, text: string): number => {
  const ms = TIME.test(text) ? Date.parse(text) : Number.NaN
  // Date.parse turns February 30 into a day of March.
  if (ms >= 0 && new Date(text.slice(0, 10)).toISOString().startsWith(text.slice(0, 10))) return ms
  throw new DbClusterError('INVALID_VALUE', `${field} is ${JSON.stringify(text.slice(0, 60))}`, {
    hint: 'send a time that exists, in the format of RFC 3339, such as 2030-01-31T00:00:00Z',
  })
}
