import { keyIdOf, mayCreateByDefault } from '@dbcluster/auth'
import { actorOf } from '@dbcluster/metadata'
import {
  checkDatabaseName,
  type DatabaseRecord,
  DbClusterError,
  hasKeyEnded,
  idOfKey,
  internalName,
  type KeyGrant,
  type KeyRecord,
  LIMITS,
  lifeIdOf,
  lifeOf,
  type Operation,
  type Principal,
  presentLifeOf,
} from '@dbcluster/protocol'
import type { AdminComponents } from '../components.js'
import { notFound } from '../find-database.js'

/** What a node needs to create keys. */
export type KeyComponents = Pick<AdminComponents, 'coordinator' | 'network' | 'nowMs' | 'time'>

/** The properties of a requested API key. `app` is an app whose keys the caller may manage. */
export type WantedKey = Omit<Extract<Operation, { op: 'createKey' }>, 'op'> & { readonly app: string }

/**
 * Creates an API key. A repeated request returns the same key. The caller must first check that the principal may manage the app's keys.
 * @throws DbClusterError `FORBIDDEN`, `QUOTA_EXCEEDED`, `INVALID_NAME`, `INVALID_VALUE`, `CONFLICT`, `DATABASE_NOT_FOUND`
 */
export const createKey = async (node: KeyComponents, principal: Principal, wanted: WantedKey): Promise<KeyRecord> => {
  const { coordinator } = node
  const grant = grantOf(node, principal, wanted)
  const id = keyIdOf(grant.hash)
  const keys = keysOfApp(node, grant.app)
  // If an identical key exists, return it instead of failing. The client may be repeating a request whose response was lost.
  const known = keys.find((key) => key.grant?.hash === grant.hash) ?? coordinator.key(id)
  if (known !== undefined) {
    if (known.grant !== undefined && sameGrant(known.grant, grant) && !hasEnded(node, known)) return known
    throw new DbClusterError('CONFLICT', `an API key with this secret exists already: ${idOfKey(known)}`, {
      hint: 'make another one',
    })
  }
  checkKeyQuota(node, grant.app, keys)
  // A client may compute a key's id from its hash, as `createApiKey` does. That gives the wrong id if the key reuses the record of an invalid key.
  // Therefore only a key with `name` or `life` may reuse a record: such a client sets neither.
  const mayReuse = (grant.name ?? grant.life) !== undefined
  if (!mayReuse && keys.length >= LIMITS.keyRecordsPerApp) throw tooManyRecords(grant.app)
  const free = mayReuse ? freeRecord(node, keys, grant.owner) : undefined
  const reuse = free && { round: (free.grant?.reuse?.round ?? 0) + 1, id: `${free.id}${id}` }
  // Do not `await` between `keysOfApp` above and this call. A concurrent request could otherwise choose the same record to reuse.
  return (await coordinator.ask({ kind: 'putKey', id: free?.id ?? id, grant: { ...grant, ...(reuse && { reuse }) } }))
    .key
}

/** All stored keys of an app, including those that are no longer valid. */
export const keysOfApp = ({ coordinator }: Pick<KeyComponents, 'coordinator'>, app: string): readonly KeyRecord[] =>
  coordinator.keys().filter((key) => key.grant?.app === app)

/** Whether a key was revoked, or became invalid when its databases were deleted. */
export const hasEnded = ({ coordinator }: Pick<KeyComponents, 'coordinator'>, key: KeyRecord): boolean =>
  hasKeyEnded(key, (name) => coordinator.record(name))

/** Whether a key still gives access: it is not revoked, has not expired, and was not invalidated by the deletion of its databases. */
export const isValid = (node: KeyComponents, key: KeyRecord): boolean =>
  !hasEnded(node, key) && node.nowMs() < (key.grant?.expiresAtMs ?? Number.POSITIVE_INFINITY)

/** Checks that the app is below its limit of valid keys. @throws DbClusterError `QUOTA_EXCEEDED` */
export const checkKeyQuota = (node: KeyComponents, app: string, keys = keysOfApp(node, app)): void => {
  if (keys.length < LIMITS.keysPerApp || keys.filter((key) => isValid(node, key)).length < LIMITS.keysPerApp) return
  throw new DbClusterError('QUOTA_EXCEEDED', `the app ${app} has ${LIMITS.keysPerApp} valid API keys already`, {
    hint: 'revoke keys that you do not need, or use tokens, which are not stored',
  })
}

const grantOf = (node: KeyComponents, principal: Principal, wanted: WantedKey): KeyGrant => {
  const { coordinator, network, nowMs } = node
  const { app, hash, scope, name, endsWith, expiresAtMs } = wanted
  if (expiresAtMs !== undefined && expiresAtMs <= nowMs())
    throw new DbClusterError('INVALID_VALUE', 'the time in expires_at has passed', {
      hint: 'send a time in the future',
    })
  const member = coordinator.roster?.members.find(({ peerId }) => peerId === network.peerId)
  return {
    app,
    scope,
    hash,
    createdAtMs: nowMs(),
    createdBy: principal.subject,
    ...(endsWith === undefined ? rightsByName(node, principal, wanted) : rightsByLife(node, endsWith, wanted)),
    ...(expiresAtMs !== undefined && { expiresAtMs }),
    ...(name !== undefined && { name }),
    ...(member && { owner: actorOf(member.peerId, member.incarnation) }),
  }
}

type Rights = Pick<KeyGrant, 'databases' | 'mayCreate' | 'life' | 'lifeId' | 'since'>

const rightsByName = (node: KeyComponents, principal: Principal, wanted: WantedKey): Rights => {
  const { app, scope, databases } = wanted
  databases?.forEach(checkDatabaseName)
  const mayCreate = wanted.mayCreate ?? (mayCreateByDefault(scope) && principal.mayCreate !== false)
  if (mayCreate && principal.mayCreate === false)
    throw new DbClusterError('FORBIDDEN', 'a credential that may not create databases cannot make a key that may', {
      hint: 'leave it out',
    })
  const since = (databases ?? [])
    .map((database) => [database, presentLifeOf(node.coordinator.record(internalName(app, database)))] as const)
    .filter(([, generation]) => generation > 1)
  return { mayCreate, ...(databases && { databases }), ...(since.length > 0 && { since: Object.fromEntries(since) }) }
}

const rightsByLife = ({ coordinator }: KeyComponents, database: string, wanted: WantedKey): Rights => {
  if (wanted.databases !== undefined || wanted.mayCreate === true)
    throw new DbClusterError(
      'INVALID_VALUE',
      `a key that ends with ${database} opens no other database, and creates none`,
      {
        hint: 'leave out databases and may_create',
      },
    )
  const record = coordinator.database(internalName(wanted.app, database))
  if (record === undefined) throw notFound(database, 'create it first: a key that ends with it cannot')
  return { databases: [database], mayCreate: false, ...lifeInKey(record) }
}

/** The fields of a key that ends with this database. */
export const lifeInKey = (record: DatabaseRecord): Pick<KeyGrant, 'life' | 'lifeId'> => {
  const lifeId = lifeIdOf(record)
  return { life: lifeOf(record), ...(lifeId && { lifeId }) }
}

/** Picks the record that a new key may overwrite: this node's oldest invalid key. Picks none until the app has `endedKeysKept` invalid keys. */
const freeRecord = (
  node: KeyComponents,
  keys: readonly KeyRecord[],
  owner: string | undefined,
): KeyRecord | undefined => {
  const reachedMs = node.time.reachedMs()
  const ended = keys.filter(
    (key) => hasEnded(node, key) || (key.grant?.expiresAtMs ?? Number.POSITIVE_INFINITY) <= reachedMs,
  )
  if (ended.length < LIMITS.endedKeysKept || owner === undefined) return undefined
  const ageOf = ({ grant }: KeyRecord): number => grant?.createdAtMs ?? 0
  return ended.filter(({ grant }) => grant?.owner === owner).sort((a, b) => ageOf(a) - ageOf(b))[0]
}

const sameGrant = (a: KeyGrant, b: KeyGrant): boolean =>
  JSON.stringify([a.app, a.scope, a.hash, a.mayCreate, a.databases, a.expiresAtMs, a.name, a.life]) ===
  JSON.stringify([b.app, b.scope, b.hash, b.mayCreate, b.databases, b.expiresAtMs, b.name, b.life])

const tooManyRecords = (app: string): DbClusterError =>
  new DbClusterError('QUOTA_EXCEEDED', `the app ${app} has had ${LIMITS.keyRecordsPerApp} API keys without a name`, {
    hint: 'give the key a name. It can then take the record of a revoked key',
  })
