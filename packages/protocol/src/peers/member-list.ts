import { type Static, Type } from '@sinclair/typebox'
import { LIMITS } from '../limits.js'

/**
 * The libp2p protocol on which a gateway asks a node for its {@link MemberList}. The request is empty, and needs only the network
 * key. A node without a roster answers `null`.
 */
export const MEMBERS_PROTOCOL = '/dbcluster/members/1'

/** The roster with the addresses of its members. It is open: a later release may add fields. */
export const MemberListSchema = Type.Object({
  networkId: Type.String({ maxLength: 32 }),
  epoch: Type.Integer({ minimum: 1 }),
  members: Type.Array(
    Type.Object({
      peerId: Type.String({ pattern: '^[1-9A-HJ-NP-Za-km-z]{32,128}$' }),
      multiaddrs: Type.Array(Type.String({ maxLength: 512 }), { maxItems: 16 }),
    }),
    { minItems: 1, maxItems: LIMITS.rosterMembers },
  ),
})
/** What a gateway knows about the members of its network. */
export type MemberList = Static<typeof MemberListSchema>
