import { type Static, type TUnion, Type } from '@sinclair/typebox'
import { SCHEMAS } from '../generated/schemas.js'
import type { OperationName } from './operations/declaration.js'
import type { FieldSchemas, SchemaOf } from './operations/schema-types.js'

/** @deprecated Check the whole request with `ClientRequestSchema`, which is ten times as fast. */
export const OperationSchema: TUnion<SchemaOf[OperationName][]> = Type.Union(Object.values(SCHEMAS))

/** @deprecated Check the whole request with `ClientRequestSchema`. */
export const StatementSchema: FieldSchemas<'query'>['statement'] = SCHEMAS.query.properties.statement

const { op: _, database: __, ...signUpFields } = SCHEMAS.create.properties

/** @deprecated Check the whole request with `ClientRequestSchema`. */
export const SIGN_UP_FIELDS: Omit<FieldSchemas<'create'>, 'op' | 'database'> = signUpFields

/** @deprecated Check the whole request with `ClientRequestSchema`. */
export const FirstLabelsSchema: FieldSchemas<'create'>['labels'] = signUpFields.labels

/** @deprecated Use `RaftView` of `@dbcluster/rqlite`. */
export interface RaftPosition {
  lastIndex: number
  lastTerm: number
  commitIndex: number
  appliedIndex: number
  isLeader: boolean
  /** Raft ids. */
  voters: string[]
}

const CLOSED = { additionalProperties: false }
const [name, count] = [Type.String({ maxLength: 200 }), Type.Integer({ minimum: 0 })]

/** @deprecated Nodes use `STANDING_LEASE_PROTOCOL`. */
export const LEASE_PROTOCOL = '/dbcluster/lease/1'

/** @deprecated Nodes use `LeasePacketSchema`. */
export const LeaseMessageSchema = Type.Union([
  Type.Object(
    { type: Type.Literal('acquire'), name, clusterId: Type.String({ maxLength: 64 }), recovery: count },
    CLOSED,
  ),
  Type.Object({ type: Type.Literal('revoke'), name }, CLOSED),
])
/** @deprecated Nodes use `LeasePacket`. */
export type LeaseMessage = Static<typeof LeaseMessageSchema>

/** @deprecated Nodes use `LeasePacketSchema`. */
export const LeaseOfferSchema = Type.Object({ term: count, version: Type.Integer(), forMs: Type.Number() }, CLOSED)
/** @deprecated Nodes use `LeasePacket`. */
export type LeaseOffer = Static<typeof LeaseOfferSchema>

/** @deprecated A node serves only in a network that has this level. */
export const MONITOR_LEVEL = 3
/** @deprecated A node serves only in a network that has this level. */
export const LEASE_LEVEL = 3
/** @deprecated A node serves only in a network that has this level. */
export const MIGRATION_LEVEL = 3
/** @deprecated A node serves only in a network that has this level. */
export const FILES_LEVEL = 3
/** @deprecated A node serves only in a network that has this level. */
export const VIEW_CLOCK_LEVEL = 3
/** @deprecated A node serves only in a network that has this level. */
export const SCALE_LEVEL = 3
/** @deprecated A node serves only in a network that has this level. */
export const HISTORY_LEVEL = 3
/** @deprecated A node serves only in a network that has this level. */
export const JOBS_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const BINDING_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const STORE_IDENTITY_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const GUARDS_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const RESERVATIONS_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const STANDING_LEASE_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const WATCH_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const ELECTIONS_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const PACKS_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const KEYS_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const ENCRYPTION_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const ALTER_COLUMN_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const IDEMPOTENCY_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const SELECTOR_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const SIGN_UP_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const JOIN_LEVEL = 4
/** @deprecated A node serves only in a network that has this level. */
export const OUTCOME_LEVEL = 5
/** @deprecated A node serves only in a network that has this level. */
export const PROOF_LEVEL = 5
/** @deprecated A node serves only in a network that has this level. */
export const VECTOR_SPELLING_LEVEL = 5
