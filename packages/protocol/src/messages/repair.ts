import { Type } from '@sinclair/typebox'
import { LIMITS } from '../limits.js'
import { PeerIdSchema } from '../records/ballot.js'
import { InternalNameSchema } from '../records/internal-name-schema.js'
import { DatabaseRecordSchema, ReplicaAssignmentSchema } from '../records/records.js'
import { DeclineReasonSchema } from './creation.js'

const closed = { additionalProperties: false } as const
const about = {
  name: InternalNameSchema,
  clusterId: Type.String({ pattern: '^[0-9a-f]{32}$' }),
}
/** One attempt to bring in one newcomer. */
const attempt = { ...about, repairId: Type.String({ pattern: '^[0-9a-f]{32}$' }) }

/** The node of a database's leader looks for a node that takes in a replica. */
export const ReplacementNeededSchema = Type.Object(
  { type: Type.Literal('NODE_REPLACEMENT_NEEDED'), ...attempt, record: DatabaseRecordSchema },
  closed,
)

/** Room and ports for it, or why not. A node that declines after it was chosen has no such replica any more. */
export const ReplacementOfferSchema = Type.Object(
  {
    type: Type.Literal('NODE_REPLACEMENT_OFFER'),
    ...attempt,
    offer: Type.Optional(ReplicaAssignmentSchema),
    declined: Type.Optional(DeclineReasonSchema),
  },
  closed,
)

/** It is chosen: start rqlited, as a member of nothing. Once room was made, it joins the cluster. */
export const ReplacementConfirmSchema = Type.Object(
  {
    type: Type.Literal('NODE_REPLACEMENT_CONFIRM'),
    ...attempt,
    assignment: ReplicaAssignmentSchema,
    joins: Type.Boolean(),
    /** The database woke for this repair. If the newcomer leads afterwards, it ends the run. */
    woke: Type.Optional(Type.Literal(true)),
  },
  closed,
)

/** Raft's leader says that this server is no member, and nobody waits for it: what runs under its name may go. */
export const ReplacementCancelSchema = Type.Object(
  { type: Type.Literal('NODE_REPLACEMENT_CANCEL'), ...about, raftId: Type.String({ minLength: 1, maxLength: 128 }) },
  closed,
)

/** An operator wants another number of replicas; the node of the leader writes it into the placement. */
export const ResizeSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_RESIZE'),
    ...about,
    replicationFactor: Type.Integer({ minimum: 1, maximum: LIMITS.replicationFactor }),
  },
  closed,
)

/** An operator wants this replica of the receiver on another node. */
export const MoveSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_MOVE'),
    name: InternalNameSchema,
    raftId: Type.String({ minLength: 1, maxLength: 128 }),
    to: PeerIdSchema,
  },
  closed,
)

const recovery = { ...about, recoverId: Type.String({ maxLength: 64 }) }

/** An operator wants to know what is left of a database. */
export const RecoverAskSchema = Type.Object({ type: Type.Literal('DATABASE_RECOVER_ASK'), ...recovery }, closed)

/** What this node's replica holds. */
export const RecoverToldSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_RECOVER_TOLD'),
    ...recovery,
    /** Why it can't be taken, where that is so. */
    unusable: Type.Optional(Type.String({ maxLength: 500 })),
    /** The recovery that it is starting for: an earlier order was given to it. */
    recovering: Type.Optional(Type.Integer({ minimum: 1 })),
    lastIndex: Type.Integer({ minimum: 0 }),
    lastTerm: Type.Integer({ minimum: 0 }),
    /** It knows a leader: the database is not lost. */
    hasLeader: Type.Boolean(),
  },
  closed,
)

/** The operator decided: go on from your copy, as a cluster of one. */
export const RecoverDoSchema = Type.Object(
  { type: Type.Literal('DATABASE_RECOVER_DO'), ...recovery, recovery: Type.Integer({ minimum: 1 }) },
  closed,
)
