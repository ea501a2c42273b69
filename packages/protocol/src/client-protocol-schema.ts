import { type Static, type TSchema, Type } from '@sinclair/typebox'
import { WishSchema } from './capacity-schema.js'
import type { ClientRequest, Operation } from './client-protocol.js'
import { CONSISTENCIES } from './consistency.js'
import { JOB_ID_PATTERN, JOB_STATES } from './jobs.js'
import { TimestampSchema } from './key-record.js'
import { KEYS_OPERATIONS } from './keys-schema.js'
import { LIMITS } from './limits.js'
import { LISTED_STATUSES } from './lists.js'
import { NODES_OPERATIONS } from './nodes-schema.js'
import { SETTINGS_CHANGE_FIELDS } from './settings-schema.js'
import { FirstLabelsSchema, SIGN_UP_FIELDS } from './sign-up-schema.js'
import { DATABASE_FILTERS, DATABASE_SORTS, STATEMENT_SORTS } from './usage.js'
import { WATCH_FIELDS } from './watch-schema.js'

const closed = { additionalProperties: false } as const
const optionalOf = <T extends string>(all: readonly T[]) =>
  Type.Optional(Type.Union(all.map((one) => Type.Literal(one))))

/** `checkSqlValue` checks the values, because a JSON schema cannot tell bytes and bigints. `checkArgumentCount` checks their number. */
const Args = Type.Union([Type.Array(Type.Unknown()), Type.Record(Type.String(), Type.Unknown())])

/** Checks one statement. */
export const StatementSchema = Type.Object(
  {
    sql: Type.String({ maxLength: LIMITS.sqlBytes }),
    args: Type.Optional(Args),
    assert: Type.Optional(Type.Boolean()),
    types: Type.Optional(Type.Boolean()),
  },
  closed,
)

const ConsistencySchema = Type.Union(CONSISTENCIES.map((level) => Type.Literal(level)))
/** The name or the peer id of a node. */
const NodeSchema = Type.String({ minLength: 1, maxLength: 128 })
const database = { database: Type.String({ maxLength: 256 }) }
/** A peer id, and what `transferId` puts behind it. */
const transfer = { transfer: Type.String({ pattern: '^[A-Za-z0-9]{4,80}-[0-9a-f]{32}$' }) }
const job = Type.Optional(Type.String({ pattern: JOB_ID_PATTERN }))
const jobRequest = { job, repeated: Type.Optional(Type.Boolean()), digest: job }
const app = Type.Optional(Type.String({ maxLength: LIMITS.appNameChars }))
const network = Type.Optional(Type.String({ pattern: '^[0-9a-f]{32}$' }))
const idempotencyKey = Type.Optional(Type.String({ minLength: 1, maxLength: LIMITS.idempotencyKeyChars }))
const peek = Type.Optional(Type.Boolean())
const as = Type.String({ maxLength: 256 })
const reservable = { maxItems: LIMITS.reservedNames }
const reservation = Type.Object({ name: as, generation: Type.Integer({ minimum: 0 }) }, closed)
const reserve = Type.Optional(Type.Array(reservation, reservable))
const release = Type.Optional(Type.Union([Type.Literal('all'), Type.Array(as, reservable)]))
const time = Type.Optional(TimestampSchema)
const generation = Type.Optional(Type.Integer({ minimum: 1, maximum: Number.MAX_SAFE_INTEGER }))
const position = Type.Optional(Type.String({ maxLength: 64 }))
const statements = Type.Array(StatementSchema, { minItems: 1 })

const filterText = Type.String({ maxLength: 256 })
const patterns = Type.Optional(
  Type.Unsafe<readonly string[]>(Type.Array(filterText, { maxItems: LIMITS.listPatterns })),
)
/** The fields of a `ListRequest`. */
const selection = {
  prefix: Type.Optional(filterText),
  pattern: Type.Optional(filterText),
  match: patterns,
  exclude: patterns,
  copies: Type.Optional(Type.Boolean()),
  search: Type.Optional(filterText),
  labels: Type.Optional(Type.Record(Type.String(), filterText, { maxProperties: LIMITS.labels })),
  status: Type.Optional(Type.Union(LISTED_STATUSES.map((status) => Type.Literal(status)))),
  limit: Type.Optional(Type.Integer({ minimum: 1, maximum: LIMITS.databasesPerPage })),
  cursor: Type.Optional(filterText),
}
const names = Type.Optional(Type.Array(filterText, { maxItems: LIMITS.databasesPerPage }))

/** Accepts each operation. */
export const operations = Type.Union([
  Type.Object({ op: Type.Literal('open'), ...database }, closed),
  Type.Object({ op: Type.Literal('create'), ...database, ...SIGN_UP_FIELDS }, closed),
  Type.Object(
    {
      op: Type.Literal('query'),
      ...database,
      statement: StatementSchema,
      consistency: Type.Optional(ConsistencySchema),
      json: Type.Optional(Type.Union([Type.Literal('arrays'), Type.Literal('arraysAndObjects')])),
      peek,
    },
    closed,
  ),
  Type.Object({ op: Type.Literal('execute'), ...database, statement: StatementSchema, idempotencyKey }, closed),
  Type.Object({ op: Type.Literal('batch'), ...database, statements }, closed),
  Type.Object(
    {
      op: Type.Literal('transaction'),
      ...database,
      statements,
      reportsFailure: Type.Optional(Type.Boolean()),
      foreignKeys: Type.Optional(Type.Boolean()),
      idempotencyKey,
    },
    closed,
  ),
  Type.Object(
    {
      op: Type.Literal('interact'),
      ...database,
      transaction: Type.Optional(Type.String({ maxLength: 64 })),
      immediate: Type.Optional(Type.Boolean()),
      foreignKeys: Type.Optional(Type.Boolean()),
      statements: Type.Array(StatementSchema),
      end: Type.Optional(Type.Union([Type.Literal('commit'), Type.Literal('rollback')])),
    },
    closed,
  ),
  Type.Object({ op: Type.Literal('outcome'), ...database, transaction: Type.String({ maxLength: 64 }) }, closed),
  Type.Object({ op: Type.Literal('watch'), ...database, statement: StatementSchema, ...WATCH_FIELDS }, closed),
  Type.Object({ op: Type.Literal('schema'), ...database, peek }, closed),
  Type.Object({ op: Type.Literal('diff'), ...database, from: database.database }, closed),
  Type.Object(
    { op: Type.Literal('createTable'), ...database, schema: Type.String({ maxLength: LIMITS.sqlBytes }) },
    closed,
  ),
  Type.Object({ op: Type.Literal('dropTable'), ...database, table: Type.String({ maxLength: 1_024 }) }, closed),
  Type.Object({ op: Type.Literal('list'), ...selection }, closed),
  Type.Object({ op: Type.Literal('status'), ...database }, closed),
  Type.Object({ op: Type.Literal('hibernate'), ...database }, closed),
  Type.Object({ op: Type.Literal('wake'), ...database }, closed),
  Type.Object({ op: Type.Literal('delete'), ...database }, closed),
  Type.Object({ op: Type.Literal('erase'), ...database, ...jobRequest }, closed),
  Type.Object({ op: Type.Literal('settings'), ...database }, closed),
  Type.Object({ op: Type.Literal('changeSettings'), ...database, ...SETTINGS_CHANGE_FIELDS }, closed),
  Type.Object({ op: Type.Literal('networkStatus') }, closed),
  Type.Object({ op: Type.Literal('inventory'), app, names, ...selection }, closed),
  Type.Object({ op: Type.Literal('locate'), ...database }, closed),
  Type.Object(
    {
      op: Type.Literal('setReplication'),
      ...database,
      replicationFactor: Type.Integer({ minimum: 1, maximum: LIMITS.replicationFactor }),
    },
    closed,
  ),
  Type.Object(
    { op: Type.Literal('recover'), ...database, confirm: Type.Optional(Type.String({ maxLength: 256 })) },
    closed,
  ),
  Type.Object({ op: Type.Literal('backup'), ...database, ...jobRequest }, closed),
  Type.Object(
    {
      op: Type.Literal('restore'),
      ...database,
      ...jobRequest,
      as,
      atMs: time,
      before: position,
      replace: Type.Optional(Type.Boolean()),
      network,
    },
    closed,
  ),
  Type.Object({ op: Type.Literal('previewRestore'), ...database, atMs: time, network }, closed),
  Type.Object({ op: Type.Literal('promote'), ...database, ...jobRequest, as }, closed),
  Type.Object({ op: Type.Literal('restoreNetwork'), network }, closed),
  Type.Object({ op: Type.Literal('reservations'), reserve, release }, closed),
  Type.Object({ op: Type.Literal('backups'), app, exists: Type.Optional(Type.Boolean()), ...selection }, closed),
  Type.Object({ op: Type.Literal('backupsOf'), ...database }, closed),
  Type.Object({ op: Type.Literal('checkBackups'), ...database, ...jobRequest }, closed),
  Type.Object(
    {
      op: Type.Literal('history'),
      ...database,
      sinceMs: time,
      untilMs: time,
      match: Type.Optional(filterText),
      minRows: Type.Optional(Type.Integer({ minimum: 0 })),
      values: Type.Optional(Type.Boolean()),
      limit: Type.Optional(Type.Integer({ minimum: 1, maximum: LIMITS.historyPage })),
      cursor: position,
      after: position,
    },
    closed,
  ),
  Type.Object({ op: Type.Literal('purgeHistory'), ...database, ...jobRequest }, closed),
  Type.Object({ op: Type.Literal('shipHistory'), ...database, generation }, closed),
  Type.Object(
    {
      op: Type.Literal('branch'),
      ...database,
      ...jobRequest,
      as,
      atMs: time,
      before: position,
      expiresAtMs: time,
      labels: FirstLabelsSchema,
    },
    closed,
  ),
  Type.Object(
    { op: Type.Literal('moveReplica'), ...database, to: NodeSchema, from: Type.Optional(NodeSchema) },
    closed,
  ),
  ...NODES_OPERATIONS,
  Type.Object(
    {
      op: Type.Literal('export'),
      ...database,
      ...jobRequest,
      format: Type.Union([Type.Literal('sqlite'), Type.Literal('sql'), Type.Literal('csv')]),
      table: Type.Optional(Type.String({ maxLength: 1_024 })),
      spreadsheet: Type.Optional(Type.Boolean()),
    },
    closed,
  ),
  Type.Object(
    {
      op: Type.Literal('import'),
      ...database,
      ...jobRequest,
      replace: Type.Optional(Type.Boolean()),
      bytes: Type.Optional(Type.Integer({ minimum: 0 })),
      format: Type.Optional(Type.Union([Type.Literal('sql'), Type.Literal('csv')])),
      encoding: Type.Optional(Type.String({ maxLength: 64 })),
      table: Type.Optional(Type.String({ minLength: 1, maxLength: 1_024 })),
      separator: Type.Optional(Type.String({ maxLength: 64 })),
      skip: Type.Optional(Type.Integer({ minimum: 0 })),
      decimal: Type.Optional(Type.Union([Type.Literal('.'), Type.Literal(',')])),
    },
    closed,
  ),
  Type.Object(
    {
      op: Type.Literal('jobs'),
      app,
      job,
      state: Type.Optional(Type.Union(JOB_STATES.map((state) => Type.Literal(state)))),
      limit: Type.Optional(Type.Integer({ minimum: 1, maximum: LIMITS.jobsListed })),
    },
    closed,
  ),
  Type.Object({ op: Type.Literal('transfer'), ...transfer }, closed),
  Type.Object({ op: Type.Literal('readPart'), ...transfer, at: Type.Integer({ minimum: 0 }) }, closed),
  Type.Object(
    {
      op: Type.Literal('writePart'),
      ...transfer,
      at: Type.Integer({ minimum: 0 }),
      // A schema cannot tell bytes: whoever writes them does.
      bytes: Type.Unsafe<Uint8Array>({}),
    },
    closed,
  ),
  Type.Object({ op: Type.Literal('endTransfer'), ...transfer }, closed),
  Type.Object({ op: Type.Literal('usage'), ...database, sort: optionalOf(STATEMENT_SORTS) }, closed),
  Type.Object(
    {
      op: Type.Literal('databases'),
      app,
      ...selection,
      filter: optionalOf(DATABASE_FILTERS),
      sort: optionalOf(DATABASE_SORTS),
      offset: Type.Optional(Type.Integer({ minimum: 0 })),
    },
    closed,
  ),
  Type.Object(
    { op: Type.Literal('activity'), period: Type.Union([Type.Literal('hour'), Type.Literal('day')]), app },
    closed,
  ),
  Type.Object({ op: Type.Literal('overview'), app }, closed),
  Type.Object({ op: Type.Literal('replicaMap'), app, ...selection }, closed),
  Type.Object({ op: Type.Literal('capacity'), wish: Type.Optional(WishSchema) }, closed),
  Type.Object({ op: Type.Literal('whoami') }, closed),
  ...KEYS_OPERATIONS,
]) satisfies TSchema & { readonly static: Operation }

/** Checks an {@link Operation} by the one schema that its `op` names: to try them all takes ten times as long. */
const OperationSchema = Type.Unsafe<Static<typeof operations>>({
  type: 'object',
  discriminator: { propertyName: 'op' },
  required: ['op'],
  oneOf: operations.anyOf,
})

/** Checks a {@link ClientRequest} where it arrives. */
export const ClientRequestSchema = Type.Object(
  {
    credential: Type.Optional(Type.String({ maxLength: 8_192 })),
    requestId: Type.String({ minLength: 1, maxLength: 128 }),
    timeoutMs: Type.Integer({ minimum: 1, maximum: 600_000 }),
    operation: OperationSchema,
  },
  closed,
) satisfies TSchema & { readonly static: ClientRequest }
