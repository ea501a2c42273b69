import { type Static, Type } from '@sinclair/typebox'
import { LIMITS } from '../limits.js'
import { NODE_NAME_PATTERN } from '../names.js'
import { BallotSchema, PeerIdSchema } from './ballot.js'
import { type VectorClock, VectorClockSchema } from './clock-schema.js'
import { AncestorSchema, BRANCH_POINTS_MAX, BranchPointSchema } from './copy-sources.js'
import { InternalNameSchema } from './internal-name-schema.js'
import { KeyRecordSchema, TimestampSchema } from './key-record.js'
import { RepairProgressSchema, ReplicaMoveSchema } from './placement-records.js'
import { replicaFindings } from './replica-findings.js'
import { StampRecordSchema, StampSchema } from './schema-stamp.js'
import { SettingsRecordSchema, SettingValuesSchema } from './settings-record.js'
import { SyncClaimSchema } from './sync.js'

const closed = { additionalProperties: false } as const
/** From level 5, a replica that has never run may have 0 for both ports. */
const Port = Type.Integer({ minimum: 0, maximum: 65_535 })
const Hex128 = Type.String({ pattern: '^[0-9a-f]{32}$' })

/** Ids of seeds: the names of files that databases begin from. */
const SEED_PATTERN = '^[0-9a-f]{32}$'

/** Where one replica of a database lives. */
export const ReplicaAssignmentSchema = Type.Object(
  {
    peerId: PeerIdSchema,
    /** rqlite's `-node-id`: peer id and placement incarnation, never an address. */
    raftId: Type.String({ minLength: 1, maxLength: 128 }),
    /** Host under which the other replicas reach `raftPort`. */
    host: Type.String({ minLength: 1, maxLength: 253 }),
    httpPort: Port,
    raftPort: Port,
  },
  closed,
)
export type ReplicaAssignment = Static<typeof ReplicaAssignmentSchema>

/** What a creation decides for one name and generation: a cluster of its own, never two. */
export const DecreeSchema = Type.Object(
  {
    /** 1 for the first database of a name. Each deletion or replacement ends a generation. */
    generation: Type.Integer({ minimum: 1 }),
    /** The ballot under which this cluster id was first proposed. */
    ballot: BallotSchema,
    clusterId: Type.String({ pattern: '^[0-9a-f]{32}$' }),
    replicationFactor: Type.Integer({ minimum: 1, maximum: LIMITS.replicationFactor }),
    foreignKeys: Type.Boolean(),
    rqliteMajor: Type.Integer({ minimum: 1 }),
    /** The first has the seed. They may be only a majority of `replicationFactor`. */
    replicas: Type.Array(ReplicaAssignmentSchema, { minItems: 1, maxItems: LIMITS.replicationFactor }),
    /** Level 5. Each node writes the files of its replica, which then sleeps. Absent: the first replica bootstraps, and the others join it. */
    byFiles: Type.Optional(Type.Literal(true)),
    /** The SQLite file, on the node of the first replica, that the database begins from. Absent: it begins empty. */
    seed: Type.Optional(Type.String({ pattern: SEED_PATTERN })),
    /** The generation whose settings this one inherits, because it replaces a database. Absent: its own. */
    origin: Type.Optional(Type.Integer({ minimum: 1 })),
    /** Level 6. The cluster id of the generation `origin`. */
    originId: Type.Optional(Hex128),
    /** Level 7, of a restore from another network. When the last earlier life of the name has ended there. */
    earlierEndMs: Type.Optional(TimestampSchema),
    /** The settings that the database has from its first moment. */
    settings: Type.Optional(SettingValuesSchema),
    /** The generation that lived when this one was proposed. */
    replaces: Type.Optional(Type.Integer({ minimum: 1 })),
    /** It replaces that generation only if it has no tables, so `protected` does not forbid it. */
    ifEmpty: Type.Optional(Type.Literal(true)),
    /** The databases that earlier generations of this name were copied from, each with the last such generation. */
    earlierSources: Type.Optional(
      Type.Array(
        Type.Object({ database: Type.String({ maxLength: 256 }), generation: Type.Integer({ minimum: 1 }) }, closed),
        { minItems: 1, maxItems: LIMITS.earlierSources },
      ),
    ),
    /** Level 5. The stamp of the seed's schema, and the template of the database that it copies or replaces. */
    stamp: Type.Optional(StampSchema),
    template: Type.Optional(Type.String({ maxLength: 256 })),
    /** Level 6. A generation that the template had, which shows its life. */
    templateGeneration: Type.Optional(Type.Integer({ minimum: 1 })),
    /** Level 6, of a copy. The states in which its present data has left other databases, the most distant first. */
    branchPoints: Type.Optional(Type.Array(BranchPointSchema, { maxItems: BRANCH_POINTS_MAX })),
    /** Of a branch that was made at level 5: the generation and the data version that its source had. */
    branchPoint: Type.Optional(
      Type.Object({ generation: Type.Integer({ minimum: 1 }), dataVersion: Type.Integer() }, closed),
    ),
    /** Of a copy that was made at level 5: the names of the `ancestors` that all its data has come from. */
    owners: Type.Optional(Type.Array(Type.String({ maxLength: 256 }), { maxItems: LIMITS.earlierSources })),
    /** Level 6, of a copy. The databases from which the unerased data of this name has come, the most distant first. */
    ancestors: Type.Optional(Type.Array(AncestorSchema, { maxItems: LIMITS.earlierSources })),
    /** The sign-up that made it: a hash of its arguments, and the id of its call. */
    signUp: Type.Optional(Type.Object({ digest: Hex128, call: Hex128 }, closed)),
  },
  closed,
)
export type Decree = Static<typeof DecreeSchema>

/** Placement as Raft's configuration has it. */
export const PlacementSchema = Type.Object(
  {
    /** Times an operator recovered this cluster after the loss of its quorum; each begins a new lineage. Absent: 0. */
    recovery: Type.Optional(Type.Integer({ minimum: 0 })),
    /** Raft's commit index, within this recovery, at which its configuration was read; more where a later look came lower. */
    epoch: Type.Integer({ minimum: 1 }),
    /** Level 5. The Raft term of the last copy of a sleeping replica. A copy adds nothing to the log, so this orders placements of one epoch. */
    copyTerm: Type.Optional(Type.Integer({ minimum: 1 })),
    /** Replicas wanted, where an operator changed it. Absent: the decree's. */
    replicationFactor: Type.Optional(Type.Integer({ minimum: 1, maximum: LIMITS.replicationFactor })),
    replicas: Type.Array(ReplicaAssignmentSchema, { minItems: 1, maxItems: LIMITS.replicationFactor + 1 }),
  },
  closed,
)
export type Placement = Static<typeof PlacementSchema>

/** Where a replica is now, and as which of Raft's servers. */
export const ReplicaAddressSchema = Type.Object(
  {
    raftId: Type.String({ minLength: 1, maxLength: 128 }),
    host: Type.String({ minLength: 1, maxLength: 253 }),
    httpPort: Port,
    raftPort: Port,
  },
  closed,
)

const raftEndpoint = { host: Type.String({ minLength: 1, maxLength: 253 }), raftPort: Port }

/** How one node's replica is doing; written by that node alone. */
export const ReplicaStateSchema = Type.Object(
  {
    clusterId: Type.String({ pattern: '^[0-9a-f]{32}$' }),
    status: Type.Union([
      Type.Literal('starting'),
      Type.Literal('active'),
      /** Asleep, by plan, since the end of `run`. */
      Type.Literal('stopped'),
      Type.Literal('failed'),
      /** Its directory is missing, emptied, or older than it should be: it counts as dead and is never started again. */
      Type.Literal('lost'),
    ]),
    /** With `starting`, of a new database or after a restart of its node: it waits for a place or a turn there. */
    waits: Type.Optional(Type.Literal(true)),
    /** The awake period that this is about; absent: the first. 0 (level 5): it has never been awake. */
    run: Type.Optional(Type.Integer({ minimum: 0 })),
    /** Where Raft's configuration has it, where placement and decree don't say so (yet). */
    address: Type.Optional(ReplicaAddressSchema),
    /**
     * Level 3. Raft addresses at which other replicas may still expect a replica of this node, the oldest first. An entry without
     * `raftId` belongs to the present replica.
     */
    former: Type.Optional(
      Type.Array(
        Type.Object({ ...raftEndpoint, raftId: Type.Optional(Type.String({ minLength: 1, maxLength: 128 })) }, closed),
        { maxItems: LIMITS.formerAddresses },
      ),
    ),
    /** Level 3. A Raft address that the replica wants, and that no Raft configuration names yet. */
    claim: Type.Optional(Type.Object(raftEndpoint, closed)),
    /** Level 3. Its log has committed the placement of this epoch, so it has forgotten all voters that left before. */
    seenEpoch: Type.Optional(Type.Integer({ minimum: 1 })),
    /** The latest recovery of its cluster that an operator ordered of this replica. @default 0 */
    recovery: Type.Optional(Type.Integer({ minimum: 1 })),
    /** Earlier versions told it, and stores may still have it: nobody reads it. */
    left: Type.Optional(Type.Array(Type.String({ minLength: 1, maxLength: 128 }), { maxItems: 8 })),
    /** Stored below level 5: the voters that a new cluster had gathered. Nobody reads it. */
    voters: Type.Optional(Type.Integer({ minimum: 0, maximum: LIMITS.replicationFactor + 1 })),
    ...replicaFindings,
    /** It moves to another node; with the status `lost`, it has moved. */
    move: Type.Optional(ReplicaMoveSchema),
    /** rqlited's own last words when `failed`. */
    error: Type.Optional(Type.String({ maxLength: 2_000 })),
  },
  closed,
)
export type ReplicaState = Static<typeof ReplicaStateSchema>

/** A node's description of itself; written by that node alone. */
export const NodeInfoSchema = Type.Object(
  {
    /** What its operator calls it. Two nodes may have the same name. Absent: a node of an older version. */
    name: Type.Optional(Type.String({ pattern: NODE_NAME_PATTERN })),
    /** Host name or IP address by which the other nodes reach it. Absent: a node of an older version. */
    address: Type.Optional(Type.String({ minLength: 1, maxLength: 253 })),
    multiaddrs: Type.Array(Type.String({ maxLength: 512 }), { maxItems: 16 }),
    maxDatabases: Type.Integer({ minimum: 0 }),
    /** Its places for awake replicas, `database.max_awake`. Absent: the node is dormant. */
    maxAwake: Type.Optional(Type.Integer({ minimum: 1 })),
    /** Replicas that are awake here, about a second ago at most. Absent: the node is dormant. */
    awake: Type.Optional(Type.Integer({ minimum: 0 })),
    /** Replicas placed here, asleep ones and reservations included. */
    databases: Type.Integer({ minimum: 0 }),
    /** With the optional functions of its SQLite, if it has any: `8.43.4+math`. See `readBuild` of `@dbcluster/sql`. */
    rqliteVersion: Type.String({ maxLength: 64 }),
    rqliteMajor: Type.Integer({ minimum: 0 }),
    /** Version of the SQLite in its rqlited. Absent: it does not say. */
    sqliteVersion: Type.Optional(Type.String({ pattern: '^[0-9.]{1,32}$' })),
    /** Its release and the newest level that it knows: `0.2.0+2`. See `readVersion`. */
    version: Type.String({ maxLength: 64 }),
    /** An operator wants its replicas elsewhere: nothing new is placed here. Absent: no. */
    draining: Type.Optional(Type.Boolean()),
    /** It goes down in order, and may come back soon. Absent: no. */
    stopping: Type.Optional(Type.Boolean()),
    /** Level 6. It has `discovery.founders`: once it is dead, an empty node of its name replaces it. Absent: no. */
    replaceable: Type.Optional(Type.Literal(true)),
    /** `node.zone`. */
    zone: Type.Optional(Type.String({ pattern: NODE_NAME_PATTERN })),
    /** Its disk is nearly full: nothing new is placed here. Absent: no. */
    diskLow: Type.Optional(Type.Boolean()),
    /** The repairs in its queue. Absent: none. */
    repairs: Type.Optional(RepairProgressSchema),
    /** Whether its balancer is switched off, waits for its turn, or moves a replica. Absent: it has nothing to move. */
    balancer: Type.Optional(Type.Union([Type.Literal('off'), Type.Literal('waiting'), Type.Literal('moving')])),
    /** The id of the backup store that it uses. */
    backupStore: Type.Optional(Type.String({ pattern: '^[0-9a-f]{32}$' })),
    /** Members of the roster that do not answer it. Absent: all do. */
    misses: Type.Optional(Type.Array(PeerIdSchema, { maxItems: LIMITS.rosterMembers })),
  },
  closed,
)
export type NodeInfo = Static<typeof NodeInfoSchema>

/** A value with the clock of its write: causally later wins, concurrent ones by a fixed total order. */
export interface Stamped<T> {
  readonly value: T
  readonly clock: VectorClock
}

export const DatabaseRecordSchema = Type.Object(
  {
    kind: Type.Literal('database'),
    name: InternalNameSchema,
    decree: DecreeSchema,
    /** All replicas of the decree existed as voters, and a majority of the roster confirmed it: queries may be served. */
    established: Type.Boolean(),
    /** The tombstone of `decree.generation`. */
    deleted: Type.Boolean(),
    /** Absent until membership first changes; then it overrides `decree.replicas`. */
    placement: Type.Optional(PlacementSchema),
    /** Absent until a setting first changes. */
    settings: Type.Optional(SettingsRecordSchema),
    /** Nothing may stay of this generation and the earlier ones. `pending` has the nodes that have yet to erase them, sorted. */
    erasure: Type.Optional(
      Type.Object(
        {
          generation: Type.Integer({ minimum: 1 }),
          pending: Type.Array(PeerIdSchema, { maxItems: LIMITS.rosterMembers }),
        },
        closed,
      ),
    ),
    /** Level 7. The last generation with which a life has ended, or 0 in another network, and the time. It shows which life a JWT is for. */
    lifeEnd: Type.Optional(Type.Object({ generation: Type.Integer({ minimum: 0 }), atMs: TimestampSchema }, closed)),
    /** Absent until the schema differs from that of the decree. */
    schema: Type.Optional(StampRecordSchema),
    /** Absent until an embedded replica first syncs. */
    sync: Type.Optional(SyncClaimSchema),
    replicas: Type.Record(PeerIdSchema, Type.Object({ value: ReplicaStateSchema, clock: VectorClockSchema }, closed)),
    clock: VectorClockSchema,
  },
  closed,
)
/** All that is known about one database. */
export type DatabaseRecord = Static<typeof DatabaseRecordSchema>

export const NodeRecordSchema = Type.Object(
  {
    kind: Type.Literal('node'),
    peerId: PeerIdSchema,
    info: Type.Object({ value: NodeInfoSchema, clock: VectorClockSchema }, closed),
    clock: VectorClockSchema,
  },
  closed,
)
/** All that is known about one node. */
export type NodeRecord = Static<typeof NodeRecordSchema>

export const RecordSchema = Type.Union([DatabaseRecordSchema, NodeRecordSchema, KeyRecordSchema])
/** One record of the gossiped metadata. */
export type MetadataRecord = Static<typeof RecordSchema>

/** The key of a record: `database/myapp_users`, `node/12D3…` or `key/9hXk…`. */
export const recordKey = (record: MetadataRecord): string => {
  switch (record.kind) {
    case 'database':
      return `database/${record.name}`
    case 'node':
      return `node/${record.peerId}`
    case 'key':
      return `key/${record.id}`
  }
}
