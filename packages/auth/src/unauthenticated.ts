import { DbClusterError } from '@dbcluster/protocol'

/** Why a credential was refused, for programs; as much as its sender may know. */
export type RefusalReason =
  | 'missing'
  | 'malformed'
  | 'unknown_key'
  | 'expired'
  | 'revoked'
  | 'database_deleted'
  | 'not_yet_valid'
  | 'signature'
  | 'claims'

const HINTS: Readonly<Partial<Record<RefusalReason, string>>> = {
  unknown_key: 'check that the key is complete and was made for this cluster',
  expired: 'get a new key from an administrator of the app, or a new token from its issuer',
  revoked: 'get a new key from an administrator of the app',
  database_deleted: 'a new or restored database of this name needs a new key or token',
  not_yet_valid: 'check the clock of the machine that issued the token',
  signature: 'check that the token comes from an issuer that this cluster is configured to trust',
  claims: 'the token needs the claims "app", "scope" (read, write or admin) and "exp"',
}

const HOW_TO_SEND =
  'send an API key or a JWT: over HTTP as "Authorization: Bearer …" (a key also as "X-API-Key: …"), with the client as ' +
  'its option "apiKey" or "token"'

/** The one error of authentication. Never holds any part of the credential. */
export const unauthenticated = (reason: RefusalReason, message: string): DbClusterError =>
  new DbClusterError('UNAUTHENTICATED', message, { hint: HINTS[reason] ?? HOW_TO_SEND, details: { reason } })

/** The refusal of a credential that has ended with its database. */
export const databaseDeleted = (): DbClusterError =>
  unauthenticated('database_deleted', 'the credential has ended, because its database was deleted')

/** The refusal of a JWT that names an audience, although its issuer is configured without one. */
export const otherAudience = (): DbClusterError =>
  new DbClusterError('UNAUTHENTICATED', 'the token has the claim "aud", and no audience is configured for its issuer', {
    hint: 'use a token that was made for this cluster. If this is one, set `audience` of its issuer in `auth.jwt` to its "aud"',
    details: { reason: 'claims' satisfies RefusalReason },
  })
