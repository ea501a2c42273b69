import { Type } from '@sinclair/typebox'
import { PeerIdSchema } from './ballot.js'
import { KeyHashSchema } from './key-record.js'

const closed = { additionalProperties: false } as const

/** Accepts a `JoinRole`. */
export const JoinRoleSchema = Type.Union([Type.Literal('node'), Type.Literal('gateway')])

/** Accepts each operation that adds or removes nodes. */
export const NODES_OPERATIONS = [
  Type.Object({ op: Type.Literal('invite'), role: JoinRoleSchema, hash: KeyHashSchema }, closed),
  Type.Object({ op: Type.Literal('drainNode'), peerId: PeerIdSchema, on: Type.Boolean() }, closed),
  Type.Object({ op: Type.Literal('forgetNode'), peerId: PeerIdSchema }, closed),
  Type.Object({ op: Type.Literal('recoverNetwork') }, closed),
] as const
