import { type Static, Type } from '@sinclair/typebox'

const CLOSED = { additionalProperties: false }
const name = Type.String({ maxLength: 200 })

/** The libp2p protocol of standing leases. Its packets get no response. */
export const STANDING_LEASE_PROTOCOL = '/dbcluster/lease/2'

/** The most messages in one {@link LeasePacket}. */
export const LEASE_PACKET_MESSAGES = 256

const id = Type.String({ maxLength: 100 })
const lease = { name, id }

/** Messages from one node to another. `packages/replica/SPEC.md` has their rules. */
export const LeasePacketSchema = Type.Object(
  {
    /** Random, and new at each start of the sender. */
    run: id,
    messages: Type.Array(
      Type.Union([
        /** Requests support. */
        Type.Object({ type: Type.Literal('heartbeat'), sentAtMs: Type.Number() }, CLOSED),
        /** The promises of this epoch hold until this time, by the clock of the run that sent the heartbeat. */
        Type.Object({ type: Type.Literal('support'), run: id, epoch: id, untilMs: Type.Number() }, CLOSED),
        /** Requests a promise. With `voters`, it goes to the writer's node, and requests the version of the data too. */
        Type.Object(
          {
            type: Type.Literal('request'),
            ...lease,
            writer: Type.String({ maxLength: 300 }),
            voters: Type.Optional(Type.Array(id, { maxItems: 64 })),
          },
          CLOSED,
        ),
        /** The sender will recall this promise before it gives one for another writer; with `version`, also before it writes. */
        Type.Object(
          { type: Type.Literal('promise'), ...lease, epoch: id, version: Type.Optional(Type.Integer()) },
          CLOSED,
        ),
        Type.Object({ type: Type.Literal('recall'), ...lease }, CLOSED),
        /** No process of the sender uses this lease, now or later. */
        Type.Object({ type: Type.Literal('return'), ...lease }, CLOSED),
      ]),
      { maxItems: LEASE_PACKET_MESSAGES },
    ),
  },
  CLOSED,
)
export type LeasePacket = Static<typeof LeasePacketSchema>
