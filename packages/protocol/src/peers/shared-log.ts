import { type Static, Type } from '@sinclair/typebox'
import { InternalNameSchema } from '../records/internal-name-schema.js'

const CLOSED = { additionalProperties: false }
const Count = Type.Integer({ minimum: 0 })
const name = Type.String({ maxLength: 200 })
const id = Type.String({ maxLength: 100 })
const log = Type.String({ maxLength: 300 })

/** Level 7. The libp2p protocol between the nodes of a shared log. Its packets get no response. */
export const SHARED_LOG_PROTOCOL = '/dbcluster/shared-log/1'

/** Level 7. The libp2p protocol for a {@link SharedLogRequest}. */
export const SHARED_LOG_REQUEST_PROTOCOL = '/dbcluster/shared-log-request/1'

/** The most messages in one {@link SharedLogPacket}, and the most databases in one report and in one comparison. */
export const SHARED_LOG_LIMITS = { packetMessages: 256, reportedLacks: 64, comparedNames: 500 } as const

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

/** What a node of a shared log requests from another one. */
export const SharedLogRequestSchema = Type.Union([
  /** The writer responds with the number of the newest entry, read through Raft. */
  Type.Object({ type: Type.Literal('end'), log }, CLOSED),
  /** The next entries, for a node whose own replica of the log is damaged. */
  Type.Object({ type: Type.Literal('entries'), log, after: Count }, CLOSED),
  /** Where the replicas of these databases stand. With `isFinal`, a node responds only when it has stopped the lost log. */
  Type.Object(
    {
      type: Type.Literal('compare'),
      log,
      names: Type.Array(InternalNameSchema, { maxItems: SHARED_LOG_LIMITS.comparedNames }),
      isFinal: Type.Boolean(),
    },
    CLOSED,
  ),
  /** A newer file for the sleeper in the state `to`. The response has its first piece. */
  Type.Object(
    {
      type: Type.Literal('offer'),
      name: InternalNameSchema,
      to: Type.Object(
        {
          ...{ clusterId: id, recovery: Count, run: Count, lastTerm: Count, lastIndex: Count },
          voters: Type.Array(name, { maxItems: 64 }),
        },
        CLOSED,
      ),
    },
    CLOSED,
  ),
  Type.Object({ type: Type.Literal('piece'), id, offset: Count }, CLOSED),
])
export type SharedLogRequest = Static<typeof SharedLogRequestSchema>
