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

/** What the key of a sign-up is made with. */
export type SignUpKeyComponents = KeyComponents & { readonly audit: AuditLog }

/** Refuses a key that cannot be made, while its database does not exist yet. @throws DbClusterError `INVALID_VALUE`, `QUOTA_EXCEEDED` */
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
 * The key that a sign-up asks for. A repeat gets one only with an `owner`: without it, the caller may be another customer who has chosen
 * the same name. Call it in the turn of the event loop in which the database was recognised, because the key binds to the name's current database.
 * @throws DbClusterError `OUTCOME_UNKNOWN` if this call has made the database; otherwise why the key was refused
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
    // Any other code would say that nothing has changed.
    const message = `${database} is created, but perhaps not its key: ${toDbClusterError(cause).message}`
    throw new DbClusterError('OUTCOME_UNKNOWN', message, {
      hint: 'repeat the request, or make the key with POST /v1/keys',
    })
  }
}
