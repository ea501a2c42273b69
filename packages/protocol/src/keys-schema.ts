import { Type } from '@sinclair/typebox'
import {
  KeyDatabasesSchema,
  KeyHashSchema,
  KeyIdSchema,
  KeyNameSchema,
  ScopeSchema,
  TimestampSchema,
} from './key-record.js'
import { LIMITS } from './limits.js'

const closed = { additionalProperties: false } as const
const app = Type.Optional(Type.String({ maxLength: LIMITS.appNameChars }))
const database = Type.String({ maxLength: 256 })

/** Accepts each `KeysOperation`. */
export const KEYS_OPERATIONS = [
  Type.Object(
    {
      op: Type.Literal('createKey'),
      hash: KeyHashSchema,
      scope: ScopeSchema,
      app,
      databases: Type.Optional(KeyDatabasesSchema),
      mayCreate: Type.Optional(Type.Boolean()),
      expiresAtMs: Type.Optional(TimestampSchema),
      name: Type.Optional(KeyNameSchema),
      endsWith: Type.Optional(database),
    },
    closed,
  ),
  Type.Object(
    {
      op: Type.Literal('createToken'),
      database,
      scope: Type.Optional(Type.Union([Type.Literal('read'), Type.Literal('write')])),
      lifeMs: Type.Optional(Type.Integer()),
    },
    closed,
  ),
  Type.Object({ op: Type.Literal('listKeys'), app, opening: Type.Optional(database) }, closed),
  Type.Object({ op: Type.Literal('revokeKey'), id: KeyIdSchema }, closed),
] as const
