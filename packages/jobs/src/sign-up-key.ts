import { aboutCall, checkKeyQuota, createDatabaseKey, type KeyComponents } from '@dbcluster/admin'
import {
  type AuditLog,
  type CreateOperation,
  type CreateResult,
  DbClusterError,
  type KeyInfo,
  type Principal,
  toDbClusterError,
} from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'

/** What a node needs to create the API key for a sign-up. A sign-up is a `create` request, which makes a database and optionally a key for it. */
export type SignUpKeyComponents = KeyComponents & { readonly audit: AuditLog }

/** Checks that the requested key can be created, before the sign-up creates the database. @throws DbClusterError `INVALID_VALUE`, `QUOTA_EXCEEDED` */
export const checkKey = (node: KeyComponents, { app }: Principal, key: NonNullable<CreateOperation['key']>): void => {
  checkKeyQuota(node, app)
  if (key.expiresAtMs === undefined || key.expiresAtMs > node.nowMs()) return
  throw new DbClusterError(
    'INVALID_VALUE',
    `the key would have expired at ${new Date(key.expiresAtMs).toISOString()}`,
    {
      hint: 'send a time in the future',
    },
  )
}

/**
 * Creates the API key that a sign-up requests for its database. If the database already existed, the request gets a key only if it names an
 * `owner`. Without an owner, the caller could be another customer who chose the same database name.
 * Do not await between checking the database and this call, because the key binds to whichever database has the name at that moment.
 * @throws DbClusterError `OUTCOME_UNKNOWN` if the key fails after this request has created the database; otherwise the key's own error
 */
export const keyOfSignUp = async (
  node: SignUpKeyComponents,
  context: RequestContext,
  { key: wanted, owner, database, created }: Pick<CreateOperation, 'key' | 'owner'> & Omit<CreateResult, 'key'>,
): Promise<KeyInfo | undefined> => {
  if (wanted === undefined || (!created && owner === undefined)) return undefined
  try {
    const key = await createDatabaseKey(node, context.principal, { scope: 'write', ...wanted, database })
    node.audit.record({ ...aboutCall(context), action: 'createKey', outcome: 'done', key: key.id })
    return key
  } catch (cause) {
    if (!created) throw cause
    // Throw `OUTCOME_UNKNOWN`, because the database now exists, and any other error code would mean that nothing has changed.
    const message = `${database} is created, but perhaps not its key: ${toDbClusterError(cause).message}`
    throw new DbClusterError('OUTCOME_UNKNOWN', message, {
      hint: 'repeat the request, or make the key with POST /v1/keys',
    })
  }
}
