import { type Static, Type } from '@sinclair/typebox'
import { LIMITS } from '../limits.js'
import { BallotSchema } from '../records/ballot.js'
import { InternalNameSchema } from '../records/internal-name-schema.js'
import { DatabaseRecordSchema } from '../records/records.js'
import { RosterMemberSchema, RosterSchema } from '../records/roster-record.js'
import { AcceptedSchema, EndStateSchema } from './creation.js'

const closed = { additionalProperties: false } as const

const memory = {
  name: InternalNameSchema,
  generation: Type.Integer({ minimum: 1 }),
  promised: BallotSchema,
  accepted: Type.Optional(AcceptedSchema),
  ending: Type.Optional(EndStateSchema),
  /** This generation ended. */
  deleted: Type.Boolean(),
}

/** What one acceptor remembers of one generation of a name. */
export const AcceptorMemorySchema = Type.Object(memory, closed)
export type AcceptorMemory = Static<typeof AcceptorMemorySchema>

/** What one acceptor remembers of one name. */
export const AcceptorEntrySchema = Type.Object(
  {
    ...memory,
    /** The generation that is to replace it, from when this was first asked about. */
    next: Type.Optional(AcceptorMemorySchema),
  },
  closed,
)
export type AcceptorEntry = Static<typeof AcceptorEntrySchema>

/** A node asks any member to be admitted, with the incarnation of its store. */
export const JoinRequestSchema = Type.Object(
  {
    type: Type.Literal('NODE_JOIN_REQUEST'),
    member: RosterMemberSchema,
    /** Level 6. The node has `discovery.founders`, and was never removed. It replaces a dead member of its name. */
    replaces: Type.Optional(Type.Literal(true)),
  },
  closed,
)

/** Level 6. A founder that has no network yet reports its state to the others. Its record has its name. */
export const FoundingSchema = Type.Object(
  {
    type: Type.Literal('NODE_FOUNDING'),
    member: RosterMemberSchema,
    /** The names in its `discovery.founders`. */
    founders: Type.Array(Type.String({ maxLength: 253 }), { minItems: 1, maxItems: LIMITS.rosterMembers }),
    /** The node that it takes for the first founder. */
    first: Type.Optional(RosterMemberSchema),
    /** The first roster, if it has stored one. */
    draft: Type.Optional(RosterSchema),
  },
  closed,
)

/** The newest roster that the sender knows; answers a join and teaches the stale. */
export const RosterAnnounceSchema = Type.Object({ type: Type.Literal('NODE_ROSTER'), roster: RosterSchema }, closed)

/**
 * How far a node has counted: the sender, or the receiver as far as the sender knows. A node that finds less on its own disk was set
 * back to an older copy of it.
 */
export const NodeCountSchema = Type.Object(
  {
    type: Type.Literal('NODE_COUNT'),
    member: RosterMemberSchema,
    count: Type.Integer({ minimum: 0 }),
    /** Level 6. The last processes of the member up to that count, each with the first count that it wrote. */
    starts: Type.Optional(
      Type.Array(Type.Object({ id: Type.String({ maxLength: 64 }), first: Type.Integer({ minimum: 1 }) }, closed), {
        maxItems: 64,
      }),
    ),
    /** Level 6. */
    sender: Type.Optional(
      Type.Object(
        {
          /** Random, and new at each start. Two at the same time show a clone. */
          process: Type.String({ maxLength: 64 }),
          incarnation: Type.String({ maxLength: 64 }),
          disk: Type.Union([Type.Literal('unproven'), Type.Literal('current'), Type.Literal('old')]),
          /** The sum of the counts that its disk had at its start. */
          seen: Type.Integer({ minimum: 0 }),
          /** How often the network has been recovered. */
          lineage: Type.Integer({ minimum: 0 }),
        },
        closed,
      ),
    ),
  },
  closed,
)

/** The level that the network has reached; from level 2 on. It never changes: a node that is too old learns the reason from it. */
export const NodeLevelSchema = Type.Object(
  { type: Type.Literal('NODE_LEVEL'), level: Type.Integer({ minimum: 2 }) },
  closed,
)

/** Paxos on the roster of the next epoch: phase 1 without a roster, phase 2 with it. */
export const RosterProposeSchema = Type.Object(
  {
    type: Type.Literal('NODE_ROSTER_PROPOSE'),
    epoch: Type.Integer({ minimum: 1 }),
    ballot: BallotSchema,
    roster: Type.Optional(RosterSchema),
  },
  closed,
)
/** What the sender has promised and accepted for that epoch by now. */
export const RosterVoteSchema = Type.Object(
  {
    type: Type.Literal('NODE_ROSTER_VOTE'),
    epoch: Type.Integer({ minimum: 1 }),
    promised: BallotSchema,
    accepted: Type.Optional(Type.Object({ ballot: BallotSchema, roster: RosterSchema }, closed)),
  },
  closed,
)

const PageHash = Type.String({ pattern: '^[0-9a-f]{32}$' })

const page = {
  readId: Type.String({ maxLength: 64 }),
  /** In the order of their names. */
  entries: Type.Array(AcceptorEntrySchema, { maxItems: 1_000 }),
  /** The databases in the same range of names, in order: at least those with settings. A dormant node sends none. */
  records: Type.Optional(Type.Array(DatabaseRecordSchema, { maxItems: 1_000 })),
  last: Type.Boolean(),
}

/** Before a change of roster: what do you remember? A node that answers knows this epoch and serves no older one. */
export const AcceptorReadSchema = Type.Object(
  {
    type: Type.Literal('NODE_ACCEPTOR_READ'),
    readId: Type.String({ maxLength: 64 }),
    epoch: Type.Integer({ minimum: 1 }),
    /** Names after this one, in order; empty for the first page. */
    after: Type.String(),
    /** Level 5. The hash of the reader's own page. */
    hash: Type.Optional(PageHash),
    /** Level 6. The reader recovers the network, so a member that may not vote answers too. */
    recovers: Type.Optional(Type.Literal(true)),
  },
  closed,
)
export const AcceptorPageSchema = Type.Object(
  {
    type: Type.Literal('NODE_ACCEPTOR_PAGE'),
    ...page,
    /** Level 5. The page has the hash that the reader sent, so its entries and records are left out. */
    sameAs: Type.Optional(PageHash),
  },
  closed,
)

/** Remember this too: sent to a newcomer, or to those who stay, before the roster changes. */
export const AcceptorStoreSchema = Type.Object({ type: Type.Literal('NODE_ACCEPTOR_STORE'), ...page }, closed)
/** The page that ends with this name is on disk. */
export const AcceptorStoredSchema = Type.Object(
  {
    type: Type.Literal('NODE_ACCEPTOR_STORED'),
    readId: Type.String({ maxLength: 64 }),
    after: Type.String(),
    last: Type.Boolean(),
  },
  closed,
)
