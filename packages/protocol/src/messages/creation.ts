import { type Static, Type } from '@sinclair/typebox'
import { LIMITS } from '../limits.js'
import { BallotSchema } from '../records/ballot.js'
import { InternalNameSchema } from '../records/internal-name-schema.js'
import { DatabaseRecordSchema, DecreeSchema, ReplicaAssignmentSchema } from '../records/records.js'
import { RosterSchema } from '../records/roster-record.js'

const closed = { additionalProperties: false } as const
const name = { name: InternalNameSchema }
const decreeKey = {
  ...name,
  generation: Type.Integer({ minimum: 1 }),
  ballot: BallotSchema,
  epoch: Type.Integer({ minimum: 1 }),
  /** The generation that lives until a cluster of this one is chosen. Absent: none does. */
  after: Type.Optional(Type.Integer({ minimum: 1 })),
}

/** Why a node would not host a replica; it may promise all the same. */
export const DeclineReasonSchema = Type.Union([
  Type.Literal('full'),
  Type.Literal('no_ports'),
  Type.Literal('disk'),
  Type.Literal('rqlite_major'),
  Type.Literal('stopping'),
  /** An operator is emptying this node. */
  Type.Literal('draining'),
  /** It takes in as many replicas as it does at once. */
  Type.Literal('busy'),
])
export type DeclineReason = Static<typeof DeclineReasonSchema>

/** What an acceptor holds for a name: knowledge, and the vote of the highest ballot it accepted. */
export const AcceptedSchema = Type.Object(
  { ballot: BallotSchema, decree: DecreeSchema, established: Type.Boolean() },
  closed,
)
export type Accepted = Static<typeof AcceptedSchema>

/** Phase 1 of the decree: the proposer asks for promises and for room. */
export const CreateRequestSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_CREATE_REQUEST'),
    ...decreeKey,
    rqliteMajor: Type.Integer({ minimum: 1 }),
    /** Level 5. The offer needs no ports. */
    portless: Type.Optional(Type.Literal(true)),
  },
  closed,
)

/** Phase 2: accept this decree under this ballot. With `established`, its cluster holds all voters: make it final. */
export const CreateConfirmSchema = Type.Object(
  { type: Type.Literal('DATABASE_CREATE_CONFIRM'), ...decreeKey, decree: DecreeSchema, established: Type.Boolean() },
  closed,
)

/** The promise or vote that a proposer asked for, or a refusal that teaches. */
export const CreateResponseSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_CREATE_RESPONSE'),
    ...decreeKey,
    /** Of the confirmation that this answers. Absent: it answers a request. */
    established: Type.Optional(Type.Boolean()),
    granted: Type.Boolean(),
    /** With a promise: the last vote, and an offer of ports, or why there is none. */
    accepted: Type.Optional(AcceptedSchema),
    offer: Type.Optional(ReplicaAssignmentSchema),
    declined: Type.Optional(DeclineReasonSchema),
    /** Refused because this higher ballot was promised. */
    highest: Type.Optional(BallotSchema),
    /** The database that lives, with its settings. With a refusal, it may be the tombstone of this generation. */
    record: Type.Optional(DatabaseRecordSchema),
    /** Refused because the asker's roster is old. */
    roster: Type.Optional(RosterSchema),
  },
  closed,
)

/** The creation was given up: leases of this ballot are released, and nodes that asked for the database hear why. */
export const CreateAbortSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_CREATE_ABORT'),
    ...decreeKey,
    error: Type.Object({ code: Type.String(), message: Type.String(), hint: Type.Optional(Type.String()) }, closed),
  },
  closed,
)

/** A node with a caller asks the coordinator for a database, which gets the settings of this node. */
export const CreateAskSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_CREATE_ASK'),
    ...name,
    replicationFactor: Type.Integer({ minimum: 1, maximum: LIMITS.replicationFactor }),
    foreignKeys: Type.Boolean(),
    /** A majority of the replicas is enough while nodes are away. */
    onMajority: Type.Optional(Type.Literal(true)),
  },
  closed,
)

const ending = { ...name, generation: Type.Integer({ minimum: 1 }), epoch: Type.Integer({ minimum: 1 }) }

/** What an acceptor has promised and accepted on whether a generation ends. */
export const EndStateSchema = Type.Object(
  {
    promised: BallotSchema,
    accepted: Type.Optional(Type.Object({ ballot: BallotSchema, ends: Type.Boolean() }, closed)),
    /** A majority has kept the database under the promised ballot. Until then, the acceptor confirms no settings. */
    settled: Type.Boolean(),
  },
  closed,
)

/** Paxos on whether a generation ends: phase 1, phase 2 with either value, or the news that `keep` was chosen. */
export const EndProposeSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_END_PROPOSE'),
    ...ending,
    ballot: BallotSchema,
    step: Type.Union([Type.Literal('promise'), Type.Literal('end'), Type.Literal('keep'), Type.Literal('kept')]),
    record: DatabaseRecordSchema,
  },
  closed,
)

/** The sender's state, unless it may not vote. The record has its settings. */
export const EndVoteSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_END_VOTE'),
    ...ending,
    state: Type.Optional(EndStateSchema),
    /** Level 7, with a promise about a shared log. The sender objects to its end. */
    inUse: Type.Optional(Type.Literal(true)),
    record: DatabaseRecordSchema,
    roster: Type.Optional(RosterSchema),
  },
  closed,
)

/** Ends a generation: the only value its slot can take, so one round to a majority decides. */
export const DeleteRequestSchema = Type.Object(
  { type: Type.Literal('DATABASE_DELETE_REQUEST'), ...ending, record: DatabaseRecordSchema },
  closed,
)
export const DeleteResponseSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_DELETE_RESPONSE'),
    ...ending,
    done: Type.Boolean(),
    roster: Type.Optional(RosterSchema),
  },
  closed,
)
