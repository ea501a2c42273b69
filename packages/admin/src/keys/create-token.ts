import { authorize, CREDENTIAL_MAX_CHARS } from '@dbcluster/auth'
import {
  DbClusterError,
  internalName,
  LIMITS,
  lifeIdOf,
  lifeOf,
  type NarrowRights,
  type Operation,
  type TokenInfo,
} from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import { canonicalTables, isSystemTable } from '@dbcluster/sql'
import type { AdminComponents } from '../components.js'
import { notFound } from '../find-database.js'

const VALIDITY_MIN_MS = 1_000
/** A client may put the name of its app and a colon before the token. */
const TOKEN_MAX_CHARS = CREDENTIAL_MAX_CHARS - 65

/**
 * Signs a token for one database, and stores nothing. The token never has more rights than the caller's credential.
 * @throws DbClusterError `FORBIDDEN`, `INVALID_VALUE`, `DATABASE_NOT_FOUND`
 */
export const createToken = (
  { authenticator, coordinator, nowMs }: Pick<AdminComponents, 'authenticator' | 'coordinator' | 'nowMs'>,
  { principal, request: { credential } }: RequestContext,
  {
    database,
    scope = 'read',
    lifeMs = LIMITS.tokenLifeDefaultMs,
    rowsOnly,
    tables,
  }: Extract<Operation, { op: 'createToken' }>,
): TokenInfo => {
  const { app, subject: sub, operator } = principal
  authorize(principal, scope, database)
  if (lifeMs < VALIDITY_MIN_MS || lifeMs > LIMITS.tokenLifeMs)
    throw new DbClusterError('INVALID_VALUE', `a token cannot last ${lifeMs / 1_000} seconds`, {
      hint: `choose from 1 to ${LIMITS.tokenLifeMs / 1_000} seconds. For longer, make a key for the database`,
    })
  const record = coordinator.database(internalName(app, database))
  if (record === undefined) throw notFound(database, 'create it first: a token cannot')
  if (credential === undefined)
    throw new DbClusterError('INVALID_REQUEST', 'this node cannot sign a token for this request')
  // The token must not outlive the caller's credential. Operators are exempt, because they can renew their one-minute credentials at will.
  const makerEndsMs = operator ? Number.POSITIVE_INFINITY : authenticator.expiryMs(credential)
  const exp = Math.min(Math.ceil((nowMs() + lifeMs) / 1_000), Math.floor(makerEndsMs / 1_000))
  const narrow = tables !== undefined ? rightsTo(tables) : rowsOnly ? {} : undefined
  const claims = {
    sub,
    app,
    database,
    life: lifeOf(record),
    lifeId: lifeIdOf(record),
    scope,
    exp,
    ...(narrow && { narrow }),
  }
  const token = authenticator.signToken(credential, claims)
  if (token.length > TOKEN_MAX_CHARS)
    throw new DbClusterError(
      'INVALID_VALUE',
      `with these tables, the token has more than ${TOKEN_MAX_CHARS} characters`,
      {
        hint: 'name fewer tables',
      },
    )
  return {
    token,
    database,
    scope,
    expires_at: new Date(exp * 1_000).toISOString(),
    ...(narrow && { rows_only: true, ...narrow }),
  }
}

const rightsTo = (tables: readonly string[]): NarrowRights => {
  const system = tables.find(isSystemTable)
  if (system === undefined) return { tables: canonicalTables(tables) }
  throw new DbClusterError('INVALID_VALUE', `a narrow token cannot use ${system}`, {
    hint: 'create a view that reads it, and name the view',
  })
}
