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
