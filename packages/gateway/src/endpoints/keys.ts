import { KeyNameSchema, LIMITS } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import { defineEndpoint, type Endpoint } from './endpoint.js'
import { DatabaseField, nullable, nullableTime, oneOf, readTime } from './fields.js'

const AppField = Type.String({ description: "another app than the credential's own; for operators" })

/** An API key in a response. */
export const Key = Type.Object({
  id: Type.String({ description: 'dbc_<id>_<secret>' }),
  name: Type.Optional(Type.String()),
  database: Type.Optional(Type.String({ description: 'the database with which it ends' })),
  app: Type.String({ description: 'empty for a key that only configurations know' }),
  scope: nullable('string', { enum: ['read', 'write', 'admin', null] }),
  databases: nullable('array', { items: { type: 'string' }, description: 'null: all of the app' }),
  may_create: Type.Boolean(),
  expires_at: nullableTime('null: never'),
  created_at: nullableTime('null for a key that only configurations know'),
  created_by: Type.String(),
  revoked: Type.Boolean({ description: 'also true if it has ended with its database' }),
})

/** Endpoints for API keys. The caller (`dbcluster keys create`) generates the secret and sends only its hash. */
export const keyEndpoints: readonly Endpoint[] = [
  defineEndpoint('whoami', {
    summary: 'What the credential of this request may do',
    output: Type.Object({
      app: Type.String(),
      scope: oneOf(['read', 'write', 'admin']),
      subject: Type.String({ description: '"key:" and the id of the API key, or the subject of the token' }),
      databases: Key.properties.databases,
      may_create: Type.Boolean(),
      operator: Type.Boolean(),
    }),
  }),
  defineEndpoint('createKey', {
    summary: 'Make an API key known, by the hash of its secret',
    input: {
      hash: Type.String({
        pattern: '^sha256:[0-9a-f]{64}$',
        description: '"sha256:" and the SHA-256 of the secret, as 64 lower-case hex digits',
      }),
      scope: oneOf(['read', 'write', 'admin']),
      name: Type.Optional(
        Type.String({ ...KeyNameSchema, description: 'a label for people, without control characters' }),
      ),
      database: Type.Optional(
        Type.String({
          ...DatabaseField,
          description: 'in place of databases: the key is for this one, and ends with it',
        }),
      ),
      app: Type.Optional(AppField),
      databases: Type.Optional(
        Type.Array(DatabaseField, {
          maxItems: LIMITS.databasesPerKey,
          description: 'the only databases it may touch; all of the app when left out',
        }),
      ),
      may_create: Type.Optional(
        Type.Boolean({ description: 'whether it creates missing databases; when left out, unless it only reads' }),
      ),
      expires_at: Type.Optional(Type.String({ description: 'RFC 3339; never when left out', maxLength: 40 })),
    },
    output: Type.Object({ key: Key }),
    operation: ({ may_create, expires_at, database, ...rest }) => ({
      ...rest,
      ...(database === undefined ? {} : { endsWith: database }),
      ...(may_create === undefined ? {} : { mayCreate: may_create }),
      ...(expires_at === undefined ? {} : { expiresAtMs: readTime('expires_at', expires_at) }),
    }),
  }),
  defineEndpoint('createToken', {
    summary: 'Make a short-lived token for one database; it ends with that, and with the key that makes it',
    input: {
      database: DatabaseField,
      scope: Type.Optional(oneOf(['read', 'write'], { description: 'read when left out' })),
      expires_in: Type.Optional(
        Type.Integer({
          minimum: 1,
          maximum: LIMITS.tokenLifeMs / 1_000,
          default: LIMITS.tokenLifeDefaultMs / 1_000,
          description: 'seconds',
        }),
      ),
    },
    output: Type.Object({
      token: Type.String({ description: 'send it as "Authorization: Bearer <token>"' }),
      database: Type.String(),
      scope: oneOf(['read', 'write']),
      expires_at: Type.String({ description: 'RFC 3339' }),
    }),
    operation: ({ expires_in, ...rest }) => ({
      ...rest,
      ...(expires_in !== undefined && { lifeMs: expires_in * 1_000 }),
    }),
  }),
  defineEndpoint('listKeys', {
    summary: 'API keys of this app, revoked ones included, without their hashes',
    input: {
      app: Type.Optional(AppField),
      database: Type.Optional(Type.String({ ...DatabaseField, description: 'only the keys that name this database' })),
    },
    operation: ({ database, ...rest }) => ({ ...rest, ...(database !== undefined && { opening: database }) }),
    output: Type.Object({ keys: Type.Array(Key) }),
  }),
  defineEndpoint('revokeKey', {
    summary: 'End an API key for good, on every node and gateway',
    input: {
      id: Type.String({
        pattern: '^[A-Za-z0-9]{1,64}$',
        description: 'the id of an API key: the part between "dbc_" and the next "_"',
      }),
    },
    output: Type.Object({ key: Key }),
  }),
]
