import { keyIdOf, mayCreateByDefault } from '@dbcluster/auth'
import {
  checkAppName,
  checkDatabaseName,
  DbClusterError,
  type KeyGrant,
  type KeyInfo,
  type KeyRecord,
  LIMITS,
  type Operation,
  type OperationResults,
  type Principal,
} from '@dbcluster/protocol'
import type { AdminComponents } from './components.js'

/** Operations on API keys. */
export type KeyOperation = Extract<Operation, { op: 'createKey' | 'listKeys' | 'revokeKey' }>

/**
 * Manages the API keys of the principal's app, or of any app for an operator. A new key cannot allow more than the credential that
 * creates it. The caller has checked the scope.
 * @throws DbClusterError `FORBIDDEN`, `KEY_NOT_FOUND`, `QUOTA_EXCEEDED`, `INVALID_NAME`, `INVALID_VALUE`, `CONFLICT`
 */
export const manageKeys = async (
  components: AdminComponents,
  principal: Principal,
  operation: KeyOperation,
): Promise<OperationResults[KeyOperation['op']]> => {
  if (principal.databases !== undefined) {
    throw forbidden(
      'a credential with a list of databases cannot manage API keys',
      'use a credential for all databases of the app',
    )
  }
  switch (operation.op) {
    case 'createKey':
      return { key: describeKey(await create(components, principal, operation)) }
    case 'listKeys':
      return { keys: list(components, principal, operation.app).map(describeKey) }
    case 'revokeKey':
      return { key: describeKey(await revoke(components, principal, operation.id)) }
  }
}

const create = async (
  { coordinator, nowMs }: AdminComponents,
  principal: Principal,
  operation: Extract<KeyOperation, { op: 'createKey' }>,
): Promise<KeyRecord> => {
  const { hash, scope, databases, expiresAtMs } = operation
  const app = managedApp(principal, operation.app)
  databases?.forEach(checkDatabaseName)
  const mayCreate = operation.mayCreate ?? (mayCreateByDefault(scope) && principal.mayCreate !== false)
  if (mayCreate && principal.mayCreate === false) {
    throw forbidden('a credential that may not create databases cannot make a key that may', 'leave it out')
  }
  if (expiresAtMs !== undefined && expiresAtMs <= nowMs()) {
    throw new DbClusterError('INVALID_VALUE', 'the time in expires_at has passed', {
      hint: 'send a time in the future',
    })
  }
  const id = keyIdOf(hash)
  if (
    coordinator.key(id) === undefined &&
    coordinator.keys().filter((key) => key.grant?.app === app).length >= LIMITS.keysPerApp
  ) {
    throw new DbClusterError('QUOTA_EXCEEDED', `the app ${app} has ${LIMITS.keysPerApp} API keys already`, {
      hint: 'revoked keys count too, because they are kept forever. Use JWTs for credentials that change often',
    })
  }
  const grant: KeyGrant = {
    app,
    scope,
    hash,
    mayCreate,
    createdAtMs: nowMs(),
    createdBy: principal.subject,
    ...(databases && { databases }),
    ...(expiresAtMs !== undefined && { expiresAtMs }),
  }
  const { key: record } = await coordinator.ask({ kind: 'putKey', id, grant })
  // A client that got no response sends the request again. The same key then counts as created.
  const same = record.grant !== undefined && sameGrant(record.grant, grant)
  if (same && !record.revoked) return record
  throw new DbClusterError('CONFLICT', `an API key with this secret exists already: ${id}`, {
    hint: 'make another one',
  })
}

const sameGrant = (a: KeyGrant, b: KeyGrant): boolean =>
  JSON.stringify([a.app, a.scope, a.hash, a.mayCreate, a.databases, a.expiresAtMs]) ===
  JSON.stringify([b.app, b.scope, b.hash, b.mayCreate, b.databases, b.expiresAtMs])

const list = (
  { coordinator }: AdminComponents,
  principal: Principal,
  app: string | undefined,
): readonly KeyRecord[] => {
  const wanted = app === undefined && principal.operator === true ? undefined : managedApp(principal, app)
  return coordinator.keys().filter((key) => wanted === undefined || key.grant?.app === wanted)
}

const revoke = async (
  { coordinator, authenticator }: AdminComponents,
  principal: Principal,
  id: string,
): Promise<KeyRecord> => {
  const app = coordinator.key(id)?.grant?.app ?? authenticator.configuredApp(id)
  // Another app's key gets the same error as a key that does not exist.
  if ((app === undefined || !manages(principal, app)) && principal.operator !== true) {
    throw new DbClusterError('KEY_NOT_FOUND', `there is no API key ${id}`, { hint: 'list the keys to see their ids' })
  }
  return (await coordinator.ask({ kind: 'putKey', id })).key
}

const manages = (principal: Principal, app: string): boolean => principal.operator === true || principal.app === app

/** The app whose keys are meant. @throws DbClusterError `FORBIDDEN`, `INVALID_NAME` */
const managedApp = (principal: Principal, given: string = principal.app): string => {
  const app = checkAppName(given)
  if (manages(principal, app)) return app
  throw forbidden(`the credential is not for the app ${app}`, 'leave the app out')
}

const describeKey = ({ id, grant, revoked }: KeyRecord): KeyInfo => ({
  id,
  app: grant?.app ?? '',
  scope: grant?.scope ?? null,
  databases: grant?.databases ?? null,
  may_create: grant?.mayCreate ?? false,
  expires_at: grant?.expiresAtMs === undefined ? null : new Date(grant.expiresAtMs).toISOString(),
  created_at: grant === undefined ? null : new Date(grant.createdAtMs).toISOString(),
  created_by: grant?.createdBy ?? '',
  revoked,
})

const forbidden = (message: string, hint: string): DbClusterError => new DbClusterError('FORBIDDEN', message, { hint })
