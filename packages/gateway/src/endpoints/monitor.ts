import { DATABASE_FILTERS, DATABASE_SORTS, LIMITS, STATEMENT_SORTS } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import { defineEndpoint, type Endpoint } from './endpoint.js'
import { DatabaseField, LIST_FIELDS, listRequest, NextCursorField, nullable, nullableTime, oneOf } from './fields.js'

const app = Type.Optional(
  Type.String({ maxLength: LIMITS.appNameChars, description: 'for operators, who otherwise get all apps' }),
)
const time = (description: string) => Type.String({ format: 'date-time', description })
const silent_nodes = Type.Array(Type.String(), { description: 'peer ids of nodes whose counts are missing' })

const counts = {
  reads: Type.Integer({ description: 'statements' }),
  writes: Type.Integer({ description: 'statements' }),
  errors: Type.Integer({ description: 'statements that failed' }),
  rows_returned: Type.Integer(),
  rows_changed: Type.Integer(),
  time_ms: Type.Number({ description: 'inside the nodes' }),
  seconds_awake: Type.Number(),
  wakes: Type.Integer(),
}

const Statement = Type.Object({
  fingerprint: Type.String({ description: 'the SQL with ? in place of each value' }),
  count: Type.Integer(),
  errors: Type.Integer(),
  rows: Type.Integer({ description: 'returned or changed' }),
  own_ms: Type.Optional(Type.Number({ description: 'in SQLite, without waits' })),
  total_ms: Type.Number({ description: 'inside the nodes, with waits' }),
  p99_ms: Type.Number(),
  full_scan: nullable('boolean', { description: 'whether the plan reads a whole table; null: not known' }),
  plan: Type.Optional(
    Type.Union([Type.Array(Type.String()), Type.Null()], { description: 'its steps, indented by their level' }),
  ),
})

const Database = Type.Object({
  app: Type.String(),
  database: Type.String(),
  status: oneOf(['creating', 'active', 'hibernating', 'waking', 'unavailable']),
  summary: Type.String({ description: 'for people' }),
  replicas_up: Type.Integer(),
  replication_factor: Type.Integer(),
  awake_because: nullable('string', { description: 'null when it sleeps' }),
  data_bytes: nullable('integer', { description: 'the SQLite file of the largest replica' }),
  log_bytes: nullable('integer', { description: 'the log and the snapshots of that replica' }),
  last_query: nullableTime('null when none was served since the nodes started'),
  labels: Type.Optional(Type.Object({}, { additionalProperties: Type.String(), description: 'absent if it has none' })),
  ...counts,
})

const Point = Type.Object({
  at: time('the beginning of the step'),
  seconds: Type.Number({ description: 'that the point covers; 0 before the nodes started' }),
  requests: Type.Integer(),
  errors: Type.Integer(),
  p50_ms: nullable('number'),
  p99_ms: nullable('number'),
  awake: Type.Integer({ description: 'the most databases that were awake at one time' }),
  wakes: Type.Integer(),
  wake_ms: nullable('number', { description: 'the mean time of these wakes' }),
})

const Problem = Type.Object({
  condition: Type.String({ description: 'the name of its Prometheus alert' }),
  severity: oneOf(['critical', 'warning']),
  summary: Type.String(),
  next_step: Type.String(),
  since: time('since when the node that answers has seen it'),
  node: Type.Optional(Type.String({ description: 'peer id' })),
})

const Event = Type.Object({
  at: time('by the clock of the node that saw it'),
  kind: Type.String({ examples: ['woke'] }),
  text: Type.String({ description: 'for people' }),
  app: Type.Optional(Type.String()),
  database: Type.Optional(Type.String()),
  node: Type.Optional(Type.String({ description: 'peer id' })),
})

/** Endpoints for usage and health. None of them wakes a database or keeps one awake. */
export const monitorEndpoints: readonly Endpoint[] = [
  defineEndpoint('usage', {
    summary: 'What the nodes have counted for a database, and its top statements',
    input: {
      database: DatabaseField,
      sort: Type.Optional(oneOf(STATEMENT_SORTS, { description: 'of the statements; by default own' })),
    },
    output: Type.Object({
      database: Type.String(),
      ...counts,
      since: time('the counts are complete from then on'),
      statements: Type.Array(Statement, { description: 'the largest first' }),
      silent_nodes,
    }),
  }),
  defineEndpoint('databases', {
    summary: "One page of this app's databases, with health, size and usage",
    input: {
      app,
      ...LIST_FIELDS,
      filter: Type.Optional(oneOf(DATABASE_FILTERS)),
      sort: Type.Optional(oneOf(DATABASE_SORTS, { default: 'name' })),
      limit: Type.Optional(Type.Integer({ minimum: 1, maximum: LIMITS.databasesPerPage, default: 100 })),
      offset: Type.Optional(Type.Integer({ minimum: 0, default: 0 })),
    },
    operation: listRequest,
    output: Type.Object({
      databases: Type.Array(Database),
      total: Type.Integer({ description: 'databases that match, on all pages' }),
      next_cursor: NextCursorField,
      silent_nodes,
    }),
  }),
  defineEndpoint('activity', {
    summary: 'Requests, errors, latency and wakes of this app in the last hour or day',
    input: { period: Type.Optional(oneOf(['hour', 'day'], { default: 'hour' })), app },
    output: Type.Object({ step_seconds: Type.Integer(), points: Type.Array(Point), silent_nodes }),
    operation: (input) => ({ period: 'hour' as const, ...input }),
  }),
  defineEndpoint('overview', {
    summary: "Whether this app's databases are well: counts, problems and recent events",
    input: { app },
    output: Type.Object({
      summary: Type.String({ examples: ['214 databases are healthy, 12 are awake'] }),
      databases: Type.Object({
        total: Type.Integer(),
        healthy: Type.Integer(),
        awake: Type.Integer(),
        degraded: Type.Integer({ description: 'they work, and lack a replica' }),
        unavailable: Type.Integer({ description: 'they lack a majority of their replicas' }),
      }),
      nodes: Type.Object({ total: Type.Integer(), up: Type.Integer() }),
      problems: Type.Array(Problem, { description: 'the worst first' }),
      warnings: Type.Optional(
        Type.Array(Type.String(), { description: 'risky settings of nodes; only for operators' }),
      ),
      events: Type.Array(Event, { description: 'the newest first' }),
    }),
  }),
  defineEndpoint('replicaMap', {
    summary: "Where the replicas of this app's databases are",
    input: { app, ...LIST_FIELDS },
    operation: listRequest,
    output: Type.Object({
      next_cursor: NextCursorField,
      databases: Type.Array(Type.String(), { description: 'full names: myapp_users' }),
      nodes: Type.Array(
        Type.Object({
          peer_id: Type.String(),
          databases: Type.Array(Type.Integer(), { description: 'an index into databases for each replica' }),
          states: Type.String({
            description: 'a letter for each replica: L leads, a awake, s asleep, w starting, x failed or out of reach',
          }),
        }),
      ),
    }),
  }),
]
