import { type Static, Type } from '@sinclair/typebox'
import { LIMITS } from '../limits.js'
import { VectorClockSchema } from './clock-schema.js'

const closed = { additionalProperties: false } as const

/** What a credential may do; each scope includes those before it. */
export const ScopeSchema = Type.Union([Type.Literal('read'), Type.Literal('write'), Type.Literal('admin')])

/** The part of an API key that names it: `dbc_<id>_<secret>`. No secret. */
export const KeyIdSchema = Type.String({ pattern: '^[A-Za-z0-9]{1,64}$' })
/** `sha256:` and the SHA-256 of a key's secret, 64 hex digits. */
export const KeyHashSchema = Type.String({ pattern: '^sha256:[0-9a-f]{64}$' })
/** Databases by the app's own names; the reader checks them as names. */
export const KeyDatabasesSchema = Type.Array(Type.String({ minLength: 1, maxLength: LIMITS.databaseNameChars }), {
  maxItems: LIMITS.databasesPerKey,
})
/** Milliseconds since 1970, up to the last that a `Date` can have. */
export const TimestampSchema = Type.Integer({ minimum: 0, maximum: 8_640_000_000_000_000 })

/** The name of a key, for people. It has no control characters, so it cannot confuse a terminal. */
export const KeyNameSchema = Type.String({
  minLength: 1,
  maxLength: LIMITS.keyNameChars,
  pattern: '^[^\\u0000-\\u001f\\u007f-\\u009f]*$',
  description: 'a label for people, without control characters',
})
/** The life of a database, as `lifeOf` gives it. 0: the database waits for the restore of its network. */
export const LifeSchema = Type.Integer({ minimum: 0 })
/** For some databases, the first generation whose past a credential may read. */
export const SinceSchema = Type.Record(Type.String(), Type.Integer({ minimum: 1 }), {
  maxProperties: LIMITS.databasesPerKey,
})

/** What an API key stands for. Written once, when the key is made. */
export const KeyGrantSchema = Type.Object(
  {
    app: Type.String({ minLength: 1, maxLength: LIMITS.appNameChars }),
    scope: ScopeSchema,
    hash: KeyHashSchema,
    /** The only databases that it may touch; absent means all of the app's. */
    databases: Type.Optional(KeyDatabasesSchema),
    /** Whether a database that is missing is created for it. */
    mayCreate: Type.Boolean(),
    /** From then on it is refused, by each node's own clock; absent means never. */
    expiresAtMs: Type.Optional(TimestampSchema),
    createdAtMs: TimestampSchema,
    /** Subject of the credential that made it, for people. */
    createdBy: Type.String({ maxLength: 256 }),
    name: Type.Optional(KeyNameSchema),
    /** The key ends with this life of its only database. */
    life: Type.Optional(LifeSchema),
    /** Level 6. The id of that life. */
    lifeId: Type.Optional(Type.String({ pattern: '^[0-9a-f]{32}$' })),
    /** Has the databases whose names had been deleted before the key was made. */
    since: Type.Optional(SinceSchema),
    /** The actor that made the key. Only that one gives the record to another key, so no two keys get it at once. */
    owner: Type.Optional(Type.String({ maxLength: 128 })),
    /** The key has taken the record of an ended key. A later round wins over everything that the record had before. */
    reuse: Type.Optional(Type.Object({ round: Type.Integer({ minimum: 1 }), id: KeyIdSchema }, closed)),
  },
  closed,
)
export type KeyGrant = Static<typeof KeyGrantSchema>

export const KeyRecordSchema = Type.Object(
  {
    kind: Type.Literal('key'),
    /** That of the first key that had this record. `idOfKey` gives that of the present one. */
    id: KeyIdSchema,
    /** Absent where a key was revoked that only configurations know. */
    grant: Type.Optional(KeyGrantSchema),
    /** Once true it stays true for this key, whatever else is merged. */
    revoked: Type.Boolean(),
    /** Names that an erasure has taken out of the key's list, sorted. */
    without: Type.Optional(KeyDatabasesSchema),
    clock: VectorClockSchema,
  },
  closed,
)
/** All that is known about one API key. */
export type KeyRecord = Static<typeof KeyRecordSchema>
