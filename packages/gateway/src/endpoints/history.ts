import { checkDatabaseName, FirstLabelsSchema, LIMITS, WRITE_OUTCOMES } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import { defineEndpoint, type Endpoint } from './endpoint.js'
import { DatabaseField, nullable, oneOf, readTime } from './fields.js'
import { GapsField, JOB_FIELDS, MOMENT_FIELDS, momentOf, TransferOutput } from './transfers.js'

const time = (description: string) => Type.Optional(Type.String({ maxLength: 40, description }))
const position = (description: string) => Type.Optional(Type.String({ maxLength: 64, description }))

const Entry = Type.Object({
  position: Type.String({ description: 'generation.recovery.index; writes that were committed together share it' }),
  time: Type.String({ description: 'RFC 3339' }),
  caller: nullable('string', { description: 'the credential, as in the audit log; null if it is not known' }),
  sql: Type.String({ description: 'without values, it has ? in place of each literal' }),
  args: Type.Optional(
    Type.Union([Type.Array(Type.String()), Type.Record(Type.String(), Type.String())], {
      description: 'with values: the arguments, each as a SQL literal',
    }),
  ),
  outcome: oneOf(WRITE_OUTCOMES),
  rows: nullable('integer', { description: 'rows that it changed' }),
  error: Type.Optional(Type.String({ description: 'the code of its error' })),
})

/** Endpoints for the history of a database, and for branches. */
export const historyEndpoints: readonly Endpoint[] = [
  defineEndpoint('history', {
    summary: 'A page of the writes of a database, the newest first',
    input: {
      database: DatabaseField,
      since: time('RFC 3339'),
      until: time('RFC 3339'),
      match: Type.Optional(Type.String({ maxLength: 256, description: 'a part of the statement, in any case' })),
      min_rows: Type.Optional(
        Type.Integer({ minimum: 0, description: 'only writes that changed this many rows, or more' }),
      ),
      values: Type.Optional(Type.Boolean({ description: 'show literals and arguments' })),
      limit: Type.Optional(
        Type.Integer({ minimum: 1, maximum: LIMITS.historyPage, description: 'writes on the page' }),
      ),
      cursor: position('cursor of the page before'),
      after: position('only writes after this position'),
    },
    operation: ({ since, until, min_rows, ...rest }) => ({
      ...rest,
      ...(min_rows !== undefined && { minRows: min_rows }),
      ...(since !== undefined && { sinceMs: readTime('since', since) }),
      ...(until !== undefined && { untilMs: readTime('until', until) }),
    }),
    output: Type.Object({
      entries: Type.Array(Entry),
      gaps: GapsField,
      cursor: nullable('string', { description: 'leads to older writes, also from an empty page; null on the last' }),
    }),
  }),
  defineEndpoint('purgeHistory', {
    summary: 'Begin to make an image of a database, and to delete all backups and all history before it',
    input: { database: DatabaseField, ...JOB_FIELDS },
    output: TransferOutput,
  }),
  defineEndpoint('branch', {
    summary: 'Begin to make a database from what another one holds now, or held at a moment',
    input: {
      database: DatabaseField,
      ...JOB_FIELDS,
      as: Type.String({ ...DatabaseField, description: 'name of the branch' }),
      ...MOMENT_FIELDS,
      expires_at: time('RFC 3339; the branch is deleted then'),
      labels: FirstLabelsSchema,
    },
    operation: ({ as, at, before, expires_at, ...rest }) => ({
      ...rest,
      as: checkDatabaseName(as),
      ...momentOf({ at, before }),
      ...(expires_at !== undefined && { expiresAtMs: readTime('expires_at', expires_at) }),
    }),
    output: TransferOutput,
  }),
  defineEndpoint('diff', {
    summary: 'How the schema of a database differs from that of another one',
    input: {
      database: DatabaseField,
      from: Type.String({ ...DatabaseField, description: 'the database to compare it with, such as its source' }),
    },
    operation: ({ database, from }) => ({ database, from: checkDatabaseName(from) }),
    output: Type.Object({
      changes: Type.Array(
        Type.Object({
          type: oneOf(['table', 'index', 'view', 'trigger']),
          name: Type.String(),
          change: oneOf(['added', 'removed', 'changed']),
          lines: Type.Array(Type.String(), { description: 'each begins with +, - or a space' }),
        }),
      ),
    }),
  }),
  defineEndpoint('promote', {
    summary: 'Begin to replace a database with what another one holds now',
    input: {
      database: DatabaseField,
      ...JOB_FIELDS,
      as: Type.String({ ...DatabaseField, description: 'the database that is replaced' }),
    },
    operation: ({ as, ...rest }) => ({ ...rest, as: checkDatabaseName(as) }),
    output: TransferOutput,
  }),
]
