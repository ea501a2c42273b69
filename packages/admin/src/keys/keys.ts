import { authorize } from '@dbcluster/auth'
import {
  checkAppName,
  checkDatabaseName,
  DbClusterError,
  databasesOfKey,
  idOfKey,
  type KeyInfo,
  type KeyRecord,
  type Operation,
  type OperationResults,
  type Principal,
  recordOfKey,
} from '@dbcluster/protocol'
import type { AdminComponents } from '../components.js'
import { createKey, hasEnded, isValid, type KeyComponents, keysOfApp } from './create-key.js'

/** Operations on API keys. */
export type KeyOperation = Extract<Operation, { op: 'createKey' | 'listKeys' | 'revokeKey' }>

/** What a node needs to find keys, including those in its configuration. */
export type KeyListComponents = KeyComponents & Pick<AdminComponents, 'authenticator'>

/** The properties of a requested API key for a single database. */
export type DatabaseKey = Pick<Extract<KeyOperation, { op: 'createKey' }>, 'hash' | 'scope' | 'name' | 'expiresAtMs'>

/**
 * Creates, lists or revokes API keys. An operator may do so for any app, and other principals only for their own app.
 * A new key cannot have more permissions than the credential that creates it.
 * @throws DbClusterError `FORBIDDEN`, `KEY_NOT_FOUND`, and the errors of {@link createKey}
 */
export const manageKeys = async (
  node: KeyListComponents,
  principal: Principal,
  operation: KeyOperation,
): Promise<OperationResults[KeyOperation['op']]> => {
  checkManagesKeys(principal)
  switch (operation.op) {
    case 'createKey': {
      const app = managedApp(principal, operation.app)
      return { key: describeKey(node, await createKey(node, principal, { ...operation, app })) }
    }
    case 'listKeys':
      return { keys: list(node, principal, operation).map((key) => describeKey(node, key)) }
    case 'revokeKey':
      return { key: describeKey(node, await revoke(node, principal, operation.id)) }
  }
}

/**
 * Creates an API key for one existing database of the principal's app. Deleting the database invalidates the key. A retry returns the same key.
 * @throws DbClusterError as {@link checkManagesKeys} and {@link createKey} do
 */
export const createDatabaseKey = async (
  node: KeyComponents,
  principal: Principal,
  { database, ...key }: DatabaseKey & { readonly database: string },
): Promise<KeyInfo> => {
  checkManagesKeys(principal)
  return describeKey(node, await createKey(node, principal, { ...key, app: principal.app, endsWith: database }))
}

/** Checks that the principal is an admin of a whole app, and not only of some databases. @throws DbClusterError `FORBIDDEN` */
export const checkManagesKeys = (principal: Principal, what = 'manage API keys'): void => {
  authorize(principal, 'admin')
  if (principal.databases === undefined) return
  throw forbidden(
    `a credential with a list of databases cannot ${what}`,
    'use a credential for all databases of the app',
  )
}

/** An API key whose list of databases contains a given database. */
export interface KeyNaming extends Pick<KeyInfo, 'id' | 'name'> {
  readonly recordId: string
  /** Whether the key stays valid after the database is deleted. Such a key would give access to a new database with the same name. */
  readonly outlasts: boolean
}

/** Returns the API keys that explicitly list `database`, including keys that are no longer valid and keys from this node's configuration. */
export const keysNaming = (node: KeyListComponents, app: string, database: string): readonly KeyNaming[] => {
  const stored = keysOfApp(node, app)
    .filter((key) => lists(key, database))
    .map((key) => ({
      id: idOfKey(key),
      ...(key.grant?.name !== undefined && { name: key.grant.name }),
      recordId: key.id,
      outlasts: key.grant?.life === undefined && isValid(node, key),
    }))
  const configured = node.authenticator.configuredKeys().flatMap((key) => {
    const record = node.coordinator.key(key.id)
    const names = key.app === app && record?.grant === undefined && databasesOfKey(key, record)?.includes(database)
    return names ? { id: key.id, recordId: key.id, outlasts: record?.revoked !== true } : []
  })
  return [...stored, ...configured]
}

const lists = (key: KeyRecord, database: string): boolean =>
  databasesOfKey(key.grant ?? {}, key)?.includes(database) === true

const list = (
  node: KeyComponents,
  principal: Principal,
  { app, opening }: Extract<KeyOperation, { op: 'listKeys' }>,
): readonly KeyRecord[] => {
  const isOfAllApps = app === undefined && principal.operator === true
  const keys = isOfAllApps ? node.coordinator.keys() : keysOfApp(node, managedApp(principal, app))
  if (opening === undefined) return keys.filter(({ grant, revoked }) => grant !== undefined || revoked)
  checkDatabaseName(opening)
  return keys.filter((key) => lists(key, opening))
}

const revoke = async (node: KeyListComponents, principal: Principal, id: string): Promise<KeyRecord> => {
  const { coordinator, authenticator } = node
  const record = recordOfKey((one) => coordinator.key(one), id)
  const app = record?.grant?.app ?? authenticator.configuredApp(id)
  // Another app's key gets the same error as a key that does not exist.
  const isHidden = (app === undefined || !manages(principal, app)) && principal.operator !== true
  if (isHidden || (record !== undefined && idOfKey(record) !== id))
    throw new DbClusterError('KEY_NOT_FOUND', `there is no API key ${id}`, { hint: 'list the keys to see their ids' })
  // Revoke all records with this secret. There can be two, if the request that created the key was retried on another node.
  const twins = coordinator
    .keys()
    .filter((key) => key !== record && key.grant && key.grant.hash === record?.grant?.hash)
  const revokeRecord = (recordId: string) => coordinator.ask({ kind: 'putKey', id: recordId })
  const [{ key }] = await Promise.all([revokeRecord(record?.id ?? id), ...twins.map((twin) => revokeRecord(twin.id))])
  return key
}

const manages = (principal: Principal, app: string): boolean => principal.operator === true || principal.app === app

/** The app whose keys a request manages; by default the principal's own. @throws DbClusterError `FORBIDDEN`, `INVALID_NAME` */
const managedApp = (principal: Principal, given: string = principal.app): string => {
  const app = checkAppName(given)
  if (manages(principal, app)) return app
  throw forbidden(`the credential is not for the app ${app}`, 'leave the app out')
}

const describeKey = (node: KeyComponents, key: KeyRecord): KeyInfo => {
  const { grant } = key
  const databases = databasesOfKey(grant ?? {}, key)
  const database = grant?.life === undefined ? undefined : databases?.[0]
  return {
    id: idOfKey(key),
    ...(grant?.name !== undefined && { name: grant.name }),
    ...(database !== undefined && { database }),
    app: grant?.app ?? '',
    scope: grant?.scope ?? null,
    databases: databases ?? null,
    may_create: grant?.mayCreate ?? false,
    expires_at: grant?.expiresAtMs === undefined ? null : new Date(grant.expiresAtMs).toISOString(),
    created_at: grant === undefined ? null : new Date(grant.createdAtMs).toISOString(),
    created_by: grant?.createdBy ?? '',
    revoked: hasEnded(node, key),
  }
}

const forbidden = (message: string, hint: string): DbClusterError => new DbClusterError('FORBIDDEN', message, { hint })
