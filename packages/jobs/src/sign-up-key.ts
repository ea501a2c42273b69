import {
  aboutCall,
  checkKeyQuota,
  createDatabaseKey,
  type KeyComponents,
  type KeyListComponents,
} from '@dbcluster/admin'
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
export type SignUpKeyComponents = KeyListComponents & { readonly audit: AuditLog }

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
 * Creates the API key for a `create` request. If the database already existed, the caller must first check that it belongs to `owner`.
 * Do not `await` between that check and this call: meanwhile, the database could be deleted and someone else could take its name.
 * @throws DbClusterError if creating the key fails. The code is then `OUTCOME_UNKNOWN` if this request has created the database
 */
export const keyOfSignUp = async (
  node: SignUpKeyComponents,
  context: RequestContext,
  { key: wanted, database, created }: Pick<CreateOperation, 'key'> & Omit<CreateResult, 'key'>,
): Promise<KeyInfo | undefined> => {
  if (wanted === undefined) return undefined
  try {
    const key = await createDatabaseKey(node, context.principal, { scope: 'write', ...wanted, database })
    node.audit.record({ ...aboutCall(context), action: 'createKey', outcome: 'done', key: key.id })
    return key
  } catch (cause) {
    if (!created) throw cause
    // Report the partial success as `OUTCOME_UNKNOWN`. Any other code would tell the client that nothing has changed, but the database now exists.
    const message = `${database} is created, but perhaps not its key: ${toDbClusterError(cause).message}`
    throw new DbClusterError('OUTCOME_UNKNOWN', message, {
      hint: 'repeat the request with the same owner or call, or make the key with POST /v1/keys',
    })
  }
}
