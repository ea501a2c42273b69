import { SETTINGS_FIELDS } from '@dbcluster/protocol/internal'
import { Type } from '@sinclair/typebox'
import { deletionEndpoints } from './deletion.js'
import { defineEndpoint, type Endpoint } from './endpoint.js'
import {
  DatabaseField,
  LIST_FIELDS,
  listRequest,
  NextCursorField,
  nullable,
  nullableTime,
  oneOf,
  PeekField,
} from './fields.js'

const MoveOutput = Type.Object({
  from: Type.String({ description: 'peer id of the node that the replica leaves' }),
  to: Type.String({ description: 'peer id of the node that gets it' }),
})

const nodeField = (description: string) => Type.String({ minLength: 1, maxLength: 128, description, examples: ['db4'] })

const StatusOutput = Type.Object({
  database: Type.String(),
  status: oneOf(['creating', 'active', 'hibernating', 'waking', 'unavailable']),
  summary: Type.String({ description: 'for people', examples: ['1 of 3 replicas up'] }),
  replicas_up: Type.Integer(),
  replicas_missing: Type.Integer({ description: 'lost, failed or out of reach' }),
  cluster_id: Type.String(),
  replication_factor: Type.Integer({ description: 'how many replicas it should have' }),
  awake_because: nullable('string', { description: 'null when it sleeps' }),
  replicas: Type.Array(
    Type.Object({
      peer_id: Type.String(),
      status: Type.String(),
      http_port: Type.Integer(),
      raft_port: Type.Integer(),
      leader: Type.Boolean(),
      last_query: nullableTime('null when none was served since the start of the node'),
      last_operation: nullable('string', { examples: ['execute'] }),
      in_flight: nullable('integer', { description: 'operations under way' }),
      size_bytes: nullable('integer', { description: 'on disk' }),
      awake_because: nullable('string', { description: 'null when it would sleep' }),
      write_stuck: Type.Optional(
        Type.Boolean({ description: 'true while it has been applying one write for over 30 s' }),
      ),
    }),
  ),
  rqlite_version: Type.String(),
  moving: Type.Optional(MoveOutput),
  settings: Type.Optional(Type.Object(SETTINGS_FIELDS)),
  size_limit_bytes: Type.Optional(
    nullable('integer', { description: 'the max_size that applies; null without a limit' }),
  ),
})

const schema = defineEndpoint('schema', {
  summary: 'Tables and views with their columns',
  input: { database: DatabaseField, peek: PeekField },
  operation: ({ database, peek }) => ({ database, ...(peek && { peek }) }),
  output: Type.Object({
    tables: Type.Array(
      Type.Object({
        name: Type.String(),
        columns: Type.Array(Type.String()),
        sql: Type.String(),
        type: oneOf(['table', 'view']),
      }),
    ),
  }),
  respond: ({ tables }) => ({ tables: tables.map(({ name, columns, sql, type }) => ({ name, columns, sql, type })) }),
})

/** Endpoints that manage databases and report the state of the network. */
export const databaseEndpoints: readonly Endpoint[] = [
  { ...schema, method: 'GET', source: 'query' },
  { ...schema, operationId: 'postSchema' },
  defineEndpoint('list', {
    summary: "Names of this app's databases: all, or a page of them",
    input: LIST_FIELDS,
    operation: listRequest,
    output: Type.Object({ databases: Type.Array(Type.String()), next_cursor: NextCursorField }),
  }),
  defineEndpoint('open', {
    summary: 'Create a database unless it is there',
    input: { database: DatabaseField },
    output: Type.Object({ created: Type.Boolean(), cluster_id: Type.String() }),
    respond: ({ created, clusterId }) => ({ created, cluster_id: clusterId }),
  }),
  defineEndpoint('status', {
    summary: 'Where the replicas of a database are and how they do',
    input: { database: DatabaseField },
    output: StatusOutput,
  }),
  defineEndpoint('hibernate', {
    summary: 'Send a database to sleep; the next query wakes it',
    input: { database: DatabaseField },
    output: StatusOutput,
  }),
  defineEndpoint('wake', {
    summary: 'Wake a database ahead of the query that would',
    input: { database: DatabaseField },
    output: StatusOutput,
  }),
  defineEndpoint('moveReplica', {
    summary: 'Begin to move one replica to another node; for operators',
    input: {
      database: DatabaseField,
      to: nodeField('name or peer id of the node that gets the replica'),
      from: Type.Optional(
        nodeField('the node that gives it up; by default that in the most crowded zone, or the fullest'),
      ),
    },
    output: MoveOutput,
  }),
  ...deletionEndpoints,
  defineEndpoint('networkStatus', {
    summary: 'The nodes of the network',
    output: Type.Object({
      nodes: Type.Array(
        Type.Object({
          peer_id: Type.String(),
          name: Type.String({ description: 'node.name of its configuration; by default its host name' }),
          address: Type.String({ description: 'host name or IP address by which the other nodes reach it' }),
          health: oneOf(['healthy', 'suspect', 'unhealthy']),
          last_seen: nullableTime('null when it was not seen since the start of the node that was asked'),
          databases: Type.Integer(),
          max_databases: Type.Integer(),
          awake: Type.Optional(Type.Integer({ description: 'replicas that are awake there' })),
          max_awake: Type.Optional(Type.Integer({ description: 'its limit of awake replicas' })),
          rqlite_version: Type.String(),
          version: Type.Optional(Type.String({ description: 'its release of dbcluster' })),
          level: Type.Optional(Type.Integer({ description: 'the newest level that this release knows' })),
          draining: Type.Optional(Type.Boolean()),
          zone: Type.Optional(Type.String({ description: 'node.zone of its configuration' })),
          disk_low: Type.Optional(Type.Boolean({ description: 'its disk is nearly full: it takes no new replicas' })),
          balancer: Type.Optional(
            oneOf(['off', 'waiting', 'moving'], { description: 'absent: it has nothing to move' }),
          ),
        }),
      ),
      repairs: Type.Optional(
        Type.Object(
          {
            waiting: Type.Integer(),
            running: Type.Integer(),
            stuck: Type.Integer(),
            done: Type.Integer(),
            reason: Type.Optional(Type.String({ description: 'why one is stuck' })),
          },
          { description: 'databases that lack a replica, or have one on a node that is being drained' },
        ),
      ),
      level: Type.Optional(Type.Integer({ description: 'the level in use; it rises when all nodes are upgraded' })),
    }),
  }),
]
