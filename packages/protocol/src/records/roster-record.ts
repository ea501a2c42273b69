import { type Static, Type } from '@sinclair/typebox'
import { LIMITS } from '../limits.js'
import { PeerIdSchema } from './ballot.js'

const closed = { additionalProperties: false } as const

export const RosterMemberSchema = Type.Object(
  { peerId: PeerIdSchema, incarnation: Type.String({ pattern: '^[0-9a-f]{16}$' }) },
  closed,
)
/** One acceptor: a node together with the incarnation of its store. */
export type RosterMember = Static<typeof RosterMemberSchema>

export const RosterSchema = Type.Object(
  {
    /** Minted when the network was founded; two networks never merge. */
    networkId: Type.String({ pattern: '^[0-9a-f]{32}$' }),
    /** 1 at the founding, one more with each single change. */
    epoch: Type.Integer({ minimum: 1 }),
    /** Sorted by peer id. */
    members: Type.Array(RosterMemberSchema, { minItems: 1, maxItems: LIMITS.rosterMembers }),
  },
  closed,
)
/** The acceptors of every decree, agreed on epoch by epoch. */
export type Roster = Static<typeof RosterSchema>
