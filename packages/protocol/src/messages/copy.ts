import { type Static, Type } from '@sinclair/typebox'
import { LIMITS } from '../limits.js'
import { BallotSchema, PeerIdSchema } from '../records/ballot.js'
import { InternalNameSchema } from '../records/internal-name-schema.js'
import { DatabaseRecordSchema, PlacementSchema } from '../records/records.js'
import { StopRecordSchema } from './life.js'

// Level 5. These messages replace one voter of a sleeping database with a copy. `packages/coordinator/SPEC.md` has their rules.

const closed = { additionalProperties: false } as const
const RaftId = Type.String({ minLength: 1, maxLength: 128 })
const Outcome = Type.Union([Type.Literal('replace'), Type.Literal('keep')])

/** One attempt. `newcomer` is the Raft id of the copy, which no other attempt has. */
const attempt = { name: InternalNameSchema, clusterId: Type.String({ pattern: '^[0-9a-f]{32}$' }), newcomer: RaftId }

const CopyPlanSchema = Type.Object(
  {
    /** Where all participants sleep, with the old voters. */
    stopped: StopRecordSchema,
    /** The old voters that vote on the copy: all survivors, and the replaced voter unless it is dead. */
    participants: Type.Array(RaftId, { minItems: 2, maxItems: LIMITS.replicationFactor }),
    /** The placement with the newcomer. */
    placement: Type.Object({ ...PlacementSchema.properties, copyTerm: Type.Integer({ minimum: 1 }) }, closed),
  },
  closed,
)
export type CopyPlan = Static<typeof CopyPlanSchema>

/** Asks whether the receiver's replica sleeps at this end of the log, and can take part. The response binds nobody. */
export const CopyCheckSchema = Type.Object(
  { type: Type.Literal('DATABASE_COPY_CHECK'), ...attempt, stopped: StopRecordSchema },
  closed,
)

/** Asks the newcomer's node to fetch the files from the node `source`. */
export const CopyFetchSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_COPY_FETCH'),
    ...attempt,
    plan: CopyPlanSchema,
    source: PeerIdSchema,
    record: DatabaseRecordSchema,
  },
  closed,
)

/** The response to a check or a fetch. */
export const CopyReadySchema = Type.Object(
  {
    type: Type.Literal('DATABASE_COPY_READY'),
    ...attempt,
    /** The highest Raft term that the sender's replica knows, or why it cannot take part. */
    result: Type.Union([
      Type.Object({ term: Type.Integer({ minimum: 0 }), record: DatabaseRecordSchema }, closed),
      Type.Object({ obstacle: Type.String({ maxLength: 500 }) }, closed),
    ]),
  },
  closed,
)

/** Paxos among the participants: a request for a promise, or with `outcome` for a vote. */
export const CopyProposeSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_COPY_PROPOSE'),
    ...attempt,
    plan: CopyPlanSchema,
    ballot: BallotSchema,
    outcome: Type.Optional(Outcome),
  },
  closed,
)

/** The sender's replica is held for this copy. Its promise and its last vote are on disk. */
export const CopyVoteSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_COPY_VOTE'),
    ...attempt,
    promised: BallotSchema,
    accepted: Type.Optional(Type.Object({ ballot: BallotSchema, outcome: Outcome }, closed)),
  },
  closed,
)

/** The newcomer has waited long for the outcome. A participant that is not held for this copy closes it. */
export const CopyDoubtSchema = Type.Object(
  { type: Type.Literal('DATABASE_COPY_DOUBT'), ...attempt, plan: CopyPlanSchema },
  closed,
)

/** The sender is a participant, and will never be held for this copy again. The copy has failed, unless the record has its placement. */
export const CopyClosedSchema = Type.Object(
  { type: Type.Literal('DATABASE_COPY_CLOSED'), ...attempt, record: DatabaseRecordSchema },
  closed,
)
