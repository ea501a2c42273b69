import { type Static, Type } from '@sinclair/typebox'
import { PeerIdSchema } from './ballot.js'

const closed = { additionalProperties: false } as const
const Count = Type.Integer({ minimum: 0 })

/** Where a replica moves to, and who wants that. */
export const ReplicaMoveSchema = Type.Object(
  { to: PeerIdSchema, by: Type.Union([Type.Literal('balancer'), Type.Literal('operator')]) },
  closed,
)
export type ReplicaMove = Static<typeof ReplicaMoveSchema>

/** A node's `RepairProgress`, as its record has it. */
export const RepairProgressSchema = Type.Object(
  { waiting: Count, running: Count, stuck: Count, done: Count, reason: Type.Optional(Type.String({ maxLength: 500 })) },
  closed,
)
