import { SIGN_UP_FIELDS } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import { defineEndpoint, type Endpoint } from './endpoint.js'
import { DatabaseField, oneOf, readTime } from './fields.js'
import { Key } from './keys.js'

const { hash, name } = SIGN_UP_FIELDS.key.properties

const WantedKey = Type.Object(
  {
    hash: Type.String({ ...hash, description: '"sha256:" and the SHA-256 of the secret, as 64 lower-case hex digits' }),
    scope: Type.Optional(oneOf(['read', 'write', 'admin'], { description: 'write when left out' })),
    name,
    expires_at: Type.Optional(Type.String({ description: 'RFC 3339; never when left out', maxLength: 40 })),
  },
  {
    additionalProperties: false,
    description: 'an API key that ends with the database; a repeat without owner gets none',
  },
)

/** The endpoint of a sign-up. */
export const createEndpoint: Endpoint = defineEndpoint('create', {
  summary: 'Make a database from a template, with labels and settings: whole or not at all, and safe to repeat',
  input: { database: DatabaseField, ...SIGN_UP_FIELDS, key: Type.Optional(WantedKey) },
  operation: ({ key, ...rest }) => {
    if (key === undefined) return rest
    const { expires_at, ...wanted } = key
    const expiry = expires_at === undefined ? {} : { expiresAtMs: readTime('key.expires_at', expires_at) }
    return { ...rest, key: { ...wanted, ...expiry } }
  },
  output: Type.Object({
    database: Type.String(),
    created: Type.Boolean({ description: 'false: an earlier request with the same fields has made it' }),
    key: Type.Optional(Key),
  }),
})
