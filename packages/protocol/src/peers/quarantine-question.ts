import { type Static, Type } from '@sinclair/typebox'

/** The libp2p protocol on which a drained node asks whether other nodes have the deleted databases of its quarantine. */
export const QUARANTINE_PROTOCOL = '/dbcluster/quarantine/1'

/** One request names at most so many replicas. */
export const QUARANTINE_QUESTION_MAX = 1_000

const CLOSED = { additionalProperties: false }
const count = Type.Integer({ minimum: 0 })

/** A request on {@link QUARANTINE_PROTOCOL}. The response has those replicas of which the receiver keeps a copy that is as new. */
export const QuarantinedReplicasSchema = Type.Array(
  Type.Object({ clusterId: Type.String({ maxLength: 100 }), recovery: count, index: count }, CLOSED),
  { maxItems: QUARANTINE_QUESTION_MAX },
)
/** Replicas in a quarantine, with their positions. */
export type QuarantinedReplicas = Static<typeof QuarantinedReplicasSchema>
