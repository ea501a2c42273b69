import { createHmac, timingSafeEqual } from 'node:crypto'
import type { NarrowRights, Principal } from '@dbcluster/protocol'
import { checkLifeId } from './check-life.js'
import { type KeyLookup, principalOfKeyId } from './key-principal.js'
import { databaseDeleted, unauthenticated } from './unauthenticated.js'

/** The purpose for which the secret of tokens is derived from the cluster key; 32 bytes. */
export const TOKEN_PURPOSE = 'dbcluster/database-token/1'

/** What a token for one database says. Only nodes write and read it. */
export interface TokenClaims {
  /** The id of the network. A rebuilt network may have the same cluster key, and it counts lives from 1 again. */
  readonly iss: string
  /** The subject of the credential that made it. */
  readonly sub: string
  /** The id of the API key that made it, if one did. */
  readonly key?: string
  readonly app: string
  readonly database: string
  readonly life: number
  /** Absent: the id of the life was unknown. */
  readonly lifeId?: string | undefined
  readonly scope: 'read' | 'write'
  readonly narrow?: NarrowRights
  /** Seconds since 1970. */
  readonly exp: number
}

/** What tokens are signed and checked with. */
export interface TokenKeys extends KeyLookup {
  /** The first one signs. */
  readonly secrets: readonly Uint8Array[]
  readonly networkId: () => string | undefined
}

const SUBJECT_MAX_CHARS = 256

const part = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64url')
const HEADER = `${part({ alg: 'HS256', typ: 'JWT', kid: 'dbcluster:database' })}.`
/** A token with the claim `narrow` has a header of its own. The signature covers the header. */
const NARROW_HEADER = `${part({ alg: 'HS256', typ: 'JWT', kid: 'dbcluster:rows' })}.`

/** Whether a credential has the form of a token for one database. */
export const isDatabaseToken = (credential: string): boolean =>
  credential.startsWith(HEADER) || credential.startsWith(NARROW_HEADER)

/** A JWT, so that an application can read `exp` with the tools that it has. */
export const signToken = (secret: Uint8Array, claims: TokenClaims): string => {
  const input = `${claims.narrow ? NARROW_HEADER : HEADER}${part(claims)}`
  return `${input}.${signatureOf(secret, input)}`
}

/** Whom a token stands for. The caller checks its life. @throws DbClusterError `UNAUTHENTICATED` */
export const principalOfToken = (keys: TokenKeys, token: string): Principal => {
  const { sub, key, app, database, life, lifeId, scope, narrow, exp } = verifyToken(keys, token)
  if (keys.nowMs() >= exp * 1_000) throw unauthenticated('expired', 'the token has expired')
  if (key !== undefined && principalOfKeyId(keys, key).databases?.includes(database) === false) throw databaseDeleted()
  checkLifeId({ app, databases: [database], life, ...(lifeId && { lifeId }) }, keys.findDatabase)
  // The limits of a credential count by subject. So one customer's browser cannot use up those of the key, or of another customer.
  const subject = `${sub.slice(0, SUBJECT_MAX_CHARS - database.length - 1)}/${database}`
  return { app, scope, subject, databases: [database], mayCreate: false, life, ...(narrow && { narrow }) }
}

/** The claims of a token that this network has signed. @throws DbClusterError `UNAUTHENTICATED` */
export const verifyToken = ({ secrets, networkId }: TokenKeys, token: string): TokenClaims => {
  const dot = token.lastIndexOf('.')
  const [input, given] = [token.slice(0, dot), Buffer.from(token.slice(dot + 1))]
  const hasSigned = (secret: Uint8Array): boolean => {
    const expected = Buffer.from(signatureOf(secret, input))
    return expected.length === given.length && timingSafeEqual(expected, given)
  }
  const claims = secrets.some(hasSigned)
    ? (JSON.parse(Buffer.from(input.slice(input.indexOf('.') + 1), 'base64url').toString()) as TokenClaims)
    : undefined
  if (claims !== undefined && claims.iss === networkId()) return claims
  throw unauthenticated('signature', 'this network has not signed the token')
}

const signatureOf = (secret: Uint8Array, input: string): string =>
  createHmac('sha256', secret).update(input).digest('base64url')
