import { type Static, Type } from '@sinclair/typebox'
import { LIMITS } from '../limits.js'
import { InternalNameSchema } from '../records/internal-name-schema.js'
import { DatabaseRecordSchema } from '../records/records.js'

const closed = { additionalProperties: false } as const
const Index = Type.Integer({ minimum: 0 })

/** One awake period of one cluster. Run 0 (level 5) is the sleep before the first. */
const runKey = {
  name: InternalNameSchema,
  clusterId: Type.String({ pattern: '^[0-9a-f]{32}$' }),
  run: Type.Integer({ minimum: 0 }),
}
/** How a replica stood when it was stopped by plan; on its disk until it may run again. */
export const StopRecordSchema = Type.Object(
  {
    clusterId: runKey.clusterId,
    run: runKey.run,
    lastIndex: Index,
    lastTerm: Index,
    voters: Type.Array(
      Type.Object({ id: Type.String({ maxLength: 128 }), address: Type.String({ maxLength: 300 }) }, closed),
      { maxItems: LIMITS.replicationFactor + 1 },
    ),
    /** Level 6. The CRC-32 of its SQLite file, which is also that of its snapshot. */
    checksum: Type.Optional(Index),
  },
  closed,
)
export type StopRecord = Static<typeof StopRecordSchema>

/** My replica has had nothing to do for its hibernation timeout. */
export const IdleNotificationSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_IDLE_NOTIFICATION'),
    ...runKey,
    idleMs: Type.Integer({ minimum: 0 }),
    /**
     * The database is to sleep now, if no query is in progress. With `idleMs` 0, a user wants that. Otherwise the sender needs its place,
     * and it is to sleep only if it has been idle for `idleMs`.
     */
    demand: Type.Optional(Type.Literal(true)),
    /** New queries wait for this long at most, until those in progress have ended. */
    drainMs: Type.Optional(Type.Integer({ minimum: 1, maximum: 60_000 })),
    /** With `drainMs`: another app has waited long, so open transactions that do not end soon are rolled back. */
    endsTransactions: Type.Optional(Type.Literal(true)),
  },
  closed,
)

/** Why a database does not fall asleep, though a user wants it to, or a node needs its place. */
export const StaysAwakeSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_STAYS_AWAKE'),
    ...runKey,
    reason: Type.String({ maxLength: 200 }),
    /** For a node that needs its place: the time since its last query at the sender. */
    idleMs: Type.Optional(Index),
  },
  closed,
)

/** This run is over: everybody stops. Said by the node of the leader, whose log ended there. */
export const ShutdownCoordinatedSchema = Type.Object(
  { type: Type.Literal('DATABASE_SHUTDOWN_COORDINATED'), ...runKey, lastIndex: Index, lastTerm: Index },
  closed,
)

/** Tells an answer apart from those to earlier questions. */
const Question = Type.Integer({ minimum: 1 })

/** Somebody wants to read the file of my replica, which sleeps, and whose log ends there: would yours vote for it? */
export const SleepAskSchema = Type.Object(
  { type: Type.Literal('DATABASE_SLEEP_ASK'), ...runKey, question: Question, lastIndex: Index, lastTerm: Index },
  closed,
)

export const SleepToldSchema = Type.Object(
  {
    type: Type.Literal('DATABASE_SLEEP_TOLD'),
    ...runKey,
    question: Question,
    raftId: Type.String({ maxLength: 128 }),
    /** My replica is stopped for certain, and its log is not ahead. */
    vote: Type.Boolean(),
  },
  closed,
)

/** Everybody is to be awake in this run. */
export const WakeupRequestSchema = Type.Object({ type: Type.Literal('DATABASE_WAKEUP_REQUEST'), ...runKey }, closed)

const claimKey = { name: runKey.name, clusterId: runKey.clusterId, question: Question, record: DatabaseRecordSchema }

/** Level 3. The record holds the sender's claim of a Raft address. The receiver stores it, and answers. */
export const AddressClaimSchema = Type.Object({ type: Type.Literal('DATABASE_ADDRESS_CLAIM'), ...claimKey }, closed)

/** Level 3. The claim is on the sender's disk. The record holds all other claims that the sender knows. */
export const AddressNotedSchema = Type.Object({ type: Type.Literal('DATABASE_ADDRESS_NOTED'), ...claimKey }, closed)
