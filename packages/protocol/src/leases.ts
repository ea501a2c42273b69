import { type Static, Type } from '@sinclair/typebox'

/** The libp2p protocol on which nodes acquire and revoke read leases. It needs `LEASE_LEVEL`. */
export const LEASE_PROTOCOL = '/dbcluster/lease/1'

const CLOSED = { additionalProperties: false }
const name = Type.String({ maxLength: 200 })
const count = Type.Integer({ minimum: 0 })

/** A request on {@link LEASE_PROTOCOL}. */
export const LeaseMessageSchema = Type.Union([
  /** From a follower's node to the leader's. The response is a {@link LeaseOffer}, or null if there is no lease now. */
  Type.Object(
    { type: Type.Literal('acquire'), name, clusterId: Type.String({ maxLength: 64 }), recovery: count },
    CLOSED,
  ),
  /** From the leader's node, before a write. The response, null, says that no process of the other node uses a lease any more. */
  Type.Object({ type: Type.Literal('revoke'), name }, CLOSED),
])
export type LeaseMessage = Static<typeof LeaseMessageSchema>

/** The leader's promise to send no write for `forMs` milliseconds, unless it has revoked the lease first. */
export const LeaseOfferSchema = Type.Object(
  {
    term: count,
    /** The version of the leader's data. The follower's file must have the same. */
    version: Type.Integer(),
    /** Counts from the moment at which the follower's node sent its request. */
    forMs: Type.Number(),
  },
  CLOSED,
)
export type LeaseOffer = Static<typeof LeaseOfferSchema>
