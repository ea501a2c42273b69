import { Type } from '@sinclair/typebox'

/** The libp2p protocol on which a node asks where another node's Raft log of a deleted or replaced database ends. */
export const LOG_END_PROTOCOL = '/dbcluster/log-end/1'

const CLOSED = { additionalProperties: false }
const count = Type.Integer({ minimum: 0 })

/** A request on {@link LOG_END_PROTOCOL}. */
export const LogEndQuestionSchema = Type.Object({ clusterId: Type.String({ maxLength: 100 }) }, CLOSED)

/** The response. It has no `end` if the quarantine of the receiver has no replica of that cluster. */
export const LogEndAnswerSchema = Type.Object(
  { end: Type.Optional(Type.Object({ recovery: count, index: count }, CLOSED)) },
  CLOSED,
)
