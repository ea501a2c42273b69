import { type Static, type TSchema, type TUnsafe, Type } from '@sinclair/typebox'
import { SCHEMAS } from '../../generated/schemas.js'
import type { Operation } from '../operations/declaration.js'
import type { JoinRole } from '../operations/network.js'
import type { ClientRequest, RawRequest } from './client-protocol.js'

/** Checks an {@link Operation} by the one schema that its `op` names: to try them all takes ten times as long. */
const AnyOperationSchema = Type.Unsafe<Operation>({
  type: 'object',
  discriminator: { propertyName: 'op' },
  required: ['op'],
  oneOf: Object.values(SCHEMAS),
})

/** Checks a {@link ClientRequest} where it arrives. */
export const ClientRequestSchema = Type.Object(
  {
    credential: Type.Optional(Type.String({ maxLength: 8_192 })),
    requestId: Type.String({ minLength: 1, maxLength: 128 }),
    timeoutMs: Type.Integer({ minimum: 1, maximum: 600_000 }),
    operation: AnyOperationSchema,
  },
  { additionalProperties: false },
) satisfies TSchema & { readonly static: ClientRequest }

const { operation: _, ...ABOUT_REQUEST } = ClientRequestSchema.properties

/** The line before the body of a raw request. A libSQL body lacks the name of its database. */
export const RawClientHeadSchema = Type.Object(
  {
    ...ABOUT_REQUEST,
    form: Type.Unsafe<RawRequest['form']>({ enum: ['libsql', 'plain', 'tagged'] }),
    op: Type.Unsafe<'query' | 'execute'>({ enum: ['query', 'execute'] }),
    database: Type.String(),
  },
  { additionalProperties: false },
)
export type RawHead = Static<typeof RawClientHeadSchema>

/** Accepts a `JoinRole`. */
export const JoinRoleSchema = SCHEMAS.invite.properties.role as TUnsafe<JoinRole>
