import { type Static, Type } from '@sinclair/typebox'

const CLOSED = { additionalProperties: false }
const Count = Type.Integer({ minimum: 0 })
const name = Type.String({ maxLength: 200 })
const id = Type.String({ maxLength: 100 })
const log = Type.String({ maxLength: 300 })

/** Level 7. The libp2p protocol between the nodes of a shared log. Its packets get no response. */
export const SHARED_LOG_PROTOCOL = '/dbcluster/shared-log/1'

/** Level 7. A request has the id of a log. The writer responds with the number of its newest entry, read through Raft. */
export const SHARED_LOG_END_PROTOCOL = '/dbcluster/shared-log-end/1'

/** The most messages in one {@link SharedLogPacket}, and the most databases in one report. */
export const SHARED_LOG_LIMITS = { packetMessages: 256, reportedLacks: 64 } as const

/** Messages from one node to another. `packages/shared-log/SPEC.md` has their rules. */
export const SharedLogPacketSchema = Type.Object(
  {
    messages: Type.Array(
      Type.Union([
        /** The writer requests a pledge for a replica at this position. It has read the log up to `number`. */
        Type.Object(
          {
            type: Type.Literal('request'),
            log,
            id,
            name,
            sleep: Type.String({ maxLength: 300 }),
            position: Type.Object({ term: Count, index: Count }, CLOSED),
            number: Count,
            shift: Count,
          },
          CLOSED,
        ),
        /** The replica will not start or be held before its close, or the end of the shift. `term` is its Raft term. */
        Type.Object({ type: Type.Literal('pledge'), log, id, name, term: Count }, CLOSED),
        Type.Object({ type: Type.Literal('refusal'), log, id, name }, CLOSED),
        /** Requests that the writer drops its pledges for the database, and logs `id`. */
        Type.Object({ type: Type.Literal('close'), log, id, name }, CLOSED),
        /** The sender has all deltas up to `synced` on disk, except those of each listed database from the entry `from` on. */
        Type.Object(
          {
            type: Type.Literal('report'),
            log,
            synced: Count,
            lacks: Type.Array(Type.Object({ name, from: Count }, CLOSED), {
              maxItems: SHARED_LOG_LIMITS.reportedLacks,
            }),
            /** The shift of the sender's mark. With `isBlind`, the sender does not know what it has pledged in that shift. */
            mark: Type.Optional(Type.Object({ shift: Count, isBlind: Type.Boolean() }, CLOSED)),
          },
          CLOSED,
        ),
      ]),
      { maxItems: SHARED_LOG_LIMITS.packetMessages },
    ),
  },
  CLOSED,
)
export type SharedLogPacket = Static<typeof SharedLogPacketSchema>
