import { type Static, Type } from '@sinclair/typebox'
import { LIMITS } from '../limits.js'

/** Level 6. The libp2p protocol by which nodes read many sleeping databases together. */
export const SLEEPERS_PROTOCOL = '/dbcluster/sleepers/1'

const closed = { additionalProperties: false } as const
const Count = Type.Integer({ minimum: 0 })
const Text = Type.String({ maxLength: 128 })
/** One value for each database. Lists are much cheaper to encode than an object for each. */
const each = <T extends typeof Text | typeof Count>(value: T) =>
  Type.Array(value, { maxItems: LIMITS.databasesPerPage })

/** The receiver reads its files of these clusters, in this order. The sender has checked the credential. */
const ShareSchema = Type.Object(
  {
    names: each(Text),
    clusterIds: each(Text),
    /** The caller's positions; empty where it has none. */
    since: each(Text),
    /** Absent: only the positions are read. */
    statement: Type.Optional(
      Type.Object({ sql: Type.String(), args: Type.Optional(Type.Unknown()), types: Type.Optional(Type.Boolean()) }),
    ),
    /** Whether the sender serves other requests on a busy machine. */
    yields: Type.Boolean(),
    bytesMax: Count,
    /** For how long reads may begin, and how long each may then take. */
    beginMs: Count,
    timeoutMs: Count,
  },
  closed,
)
/** The sleeping databases of a page that one node reads. */
export type SleeperShare = Static<typeof ShareSchema>

/** In place of a vote on a sleep: the node will know soon. A node of release 0.6.0 takes it for a refusal, and never sends it. */
export const UNSURE_OF_SLEEP = '?'

/** The questions of many proofs of sleep. The response has the Raft id of each replica that votes, {@link UNSURE_OF_SLEEP}, or an empty text. */
const VotesSchema = Type.Object(
  { names: each(Text), clusterIds: each(Text), runs: each(Count), lastTerms: each(Count), lastIndexes: each(Count) },
  closed,
)
/** Where the sleeping replicas of the sender have stopped. */
export type SleepQuestions = Static<typeof VotesSchema>

/** The response says for each name whether the receiver has a record of it that is not a tombstone. */
const RecordsSchema = Type.Object({ names: each(Text) }, closed)

/** A request on {@link SLEEPERS_PROTOCOL}. */
export const SleeperRequestSchema = Type.Union([ShareSchema, VotesSchema, RecordsSchema])
