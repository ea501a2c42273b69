import { LIMITS } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import { duration, optionalText, section } from './fields.js'

/** What a credential may do, least first. */
export const SCOPES = ['read', 'write', 'admin'] as const

const ApiKeySchema = Type.Object(
  {
    id: Type.String({
      pattern: '^[A-Za-z0-9]{1,64}$',
      description: 'The id in the key: `dbc_<id>_<secret>`.',
    }),
    app: Type.String({
      format: 'app-name',
      maxLength: LIMITS.appNameChars,
      description: 'The app that the key belongs to.',
    }),
    scope: Type.Unsafe<(typeof SCOPES)[number]>({ type: 'string', enum: [...SCOPES], description: 'What it may do.' }),
    hash: Type.String({
      pattern: '^sha256:[0-9a-f]{64}$',
      writeOnly: true,
      description: 'Hash of its secret: `sha256:` and 64 hexadecimal digits.',
    }),
    databases: Type.Optional(
      Type.Array(Type.String({ format: 'database-name' }), {
        maxItems: 1_000,
        description: 'The databases of the app that the key may use. Default: all.',
      }),
    ),
    may_create: Type.Optional(
      Type.Boolean({
        description:
          'Whether requests with this key create missing databases. Default: true, unless the scope is read.',
      }),
    ),
  },
  {
    additionalProperties: false,
    description: 'One API key, stored hashed. `dbcluster keys api --app NAME` makes one.',
  },
)

const JwtIssuerSchema = Type.Object(
  {
    algorithm: Type.Unsafe<'EdDSA' | 'ES256' | 'RS256' | 'HS256'>({
      type: 'string',
      enum: ['EdDSA', 'ES256', 'RS256', 'HS256'],
      description: 'The algorithm of the tokens. Tokens with another algorithm are refused.',
    }),
    key: optionalText({ writeOnly: true, description: 'Public key (PEM) or, for HS256, the shared secret.' }),
    key_file: optionalText({ description: 'File that holds the key.' }),
    jwks: optionalText({
      description:
        "The issuer's JSON Web Key Set: an https URL (http only to this machine) or a file. The node reads it again after 5m, and when a token names an unknown key, at most every 15s.",
    }),
    issuer: optionalText({ description: 'Required `iss`. Default: any.' }),
    audience: optionalText({ description: 'Required `aud`. Default: tokens must have no `aud`.' }),
  },
  {
    additionalProperties: false,
    description: 'An issuer whose tokens are accepted. Set exactly one of key, key_file and jwks.',
  },
)

/** `auth`: credentials that this node accepts beside those in the metadata. */
export const AuthSection = section('Credentials that this node accepts from applications.', {
  api_keys: Type.Array(ApiKeySchema, {
    maxItems: 1_000,
    default: [],
    description:
      'The entries that `dbcluster keys api` prints, one per API key. Keys from `dbcluster keys create` need no ' +
      'entry here.',
  }),
  jwt: Type.Array(JwtIssuerSchema, { maxItems: 16, default: [], description: 'Issuers whose JWTs this node accepts.' }),
  max_isolation: duration(0, {
    default: '15m',
    description: 'A node that reaches no majority for this long refuses keys, tokens and JWTs. 0 = never.',
  }),
  clock_tolerance: duration(0, {
    default: '5s',
    description: 'How much the clocks of a JWT issuer and this node may differ.',
  }),
})
