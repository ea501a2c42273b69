import { type Static, Type } from '@sinclair/typebox'
import { LIMITS } from '../limits.js'
import { LifeSchema, ScopeSchema, SinceSchema } from '../records/key-record.js'
import { ClientRequestSchema, RawClientHeadSchema } from './client-protocol-schema.js'

/** Who asks, as the first node that met the request established it. */
export const PrincipalSchema = Type.Object(
  {
    app: Type.String({ maxLength: 64 }),
    scope: ScopeSchema,
    /** Key id or token subject, for logs. */
    subject: Type.String({ maxLength: 256 }),
    /** The only databases this credential may touch; absent means all of the app's. */
    databases: Type.Optional(Type.Array(Type.String({ maxLength: 128 }), { maxItems: LIMITS.databasesPerKey })),
    /** Whether a missing database is created for it; absent means yes. */
    mayCreate: Type.Optional(Type.Boolean()),
    /** It ends with this life of its only database. */
    life: Type.Optional(LifeSchema),
    since: Type.Optional(SinceSchema),
    /** Present for a narrow token, from level 5 on. @internal */
    narrow: Type.Optional(
      Type.Object(
        { tables: Type.Optional(Type.Array(Type.String(), { maxItems: LIMITS.tablesPerToken })) },
        { additionalProperties: false },
      ),
    ),
    /** Holds the cluster key, and so may manage the API keys of every app. */
    operator: Type.Optional(Type.Literal(true)),
  },
  { additionalProperties: false },
)
export type Principal = Static<typeof PrincipalSchema>

/** What a narrow token may use: the rows of these `tables`, or of all. The names are in lower case, and sorted. */
export type NarrowRights = NonNullable<Principal['narrow']>

/** A request that one node passes on to another on {@link FORWARD_PROTOCOL}; answered by a `ClientResponse`. */
export const ForwardRequestSchema = Type.Object(
  { principal: PrincipalSchema, hops: Type.Integer({ minimum: 1, maximum: 2 }), request: ClientRequestSchema },
  { additionalProperties: false },
)
export type ForwardRequest = Static<typeof ForwardRequestSchema>

/** The line before the body of a raw request that a node passes on. */
export const RawForwardHeadSchema = Type.Object(
  { ...ForwardRequestSchema.properties, request: RawClientHeadSchema },
  { additionalProperties: false },
)
