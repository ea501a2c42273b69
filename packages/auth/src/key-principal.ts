import {
  databasesOfKey,
  type FindDatabase,
  idOfKey,
  type KeyGrant,
  type KeyRecord,
  type Principal,
  recordOfKey,
} from '@dbcluster/protocol'
import { type ApiKeyRecord, parseApiKey, secretMatches } from './api-key.js'
import { checkLifeId } from './check-life.js'
import { withOwnPast } from './named-lives.js'
import { mayCreateByDefault } from './scope.js'
import { databaseDeleted, unauthenticated } from './unauthenticated.js'

/** Where keys are looked up. */
export interface KeyLookup {
  readonly configured: ReadonlyMap<string, ApiKeyRecord>
  readonly findKey: (id: string) => KeyRecord | undefined
  readonly findDatabase: FindDatabase
  readonly nowMs: () => number
}

type Grant = Omit<ApiKeyRecord, 'id'> & Pick<KeyGrant, 'life' | 'lifeId' | 'since'>

/** What an unknown id is compared with, so that it takes as long as a wrong secret. */
const NO_HASH = `sha256:${'0'.repeat(64)}`

/**
 * Whom an API key stands for. A key of the configuration ends with a revocation in the metadata as any other does.
 * @throws DbClusterError `UNAUTHENTICATED`; a caller without the secret learns only that
 */
export const principalOfKey = (lookup: KeyLookup, credential: string): Principal => {
  const presented = parseApiKey(credential)
  if (presented === undefined) throw unauthenticated('malformed', 'the API key is not of the form dbc_<id>_<secret>')
  const { grant, record } = find(lookup, presented.id)
  const matches = secretMatches(presented.secret, grant?.hash ?? NO_HASH)
  return principalOf(presented.id, { grant: matches ? grant : undefined, record }, lookup)
}

/** The same for the key that has made a token. The token's signature stands for the secret. */
export const principalOfKeyId = (lookup: KeyLookup, id: string): Principal => principalOf(id, find(lookup, id), lookup)

/** When a key expires, in milliseconds since 1970. It does not check the secret. */
export const expiryOfKey = (lookup: KeyLookup, credential: string): number => {
  const { grant } = find(lookup, parseApiKey(credential)?.id ?? '')
  return grant === undefined ? 0 : (grant.expiresAtMs ?? Number.POSITIVE_INFINITY)
}

interface Found {
  readonly grant: Grant | undefined
  readonly record: KeyRecord | undefined
}

const find = ({ configured, findKey }: KeyLookup, id: string): Found => {
  const record = recordOfKey(findKey, id)
  // The key has ended, and another one has its record.
  if (record !== undefined && idOfKey(record) !== id) return { grant: undefined, record: undefined }
  return { grant: record?.grant ?? configured.get(id), record }
}

const principalOf = (id: string, { grant, record }: Found, lookup: KeyLookup): Principal => {
  if (grant === undefined) throw unauthenticated('unknown_key', 'the API key is not known here')
  if (record?.revoked === true) throw unauthenticated('revoked', 'the API key was revoked')
  if (grant.expiresAtMs !== undefined && lookup.nowMs() >= grant.expiresAtMs) {
    throw unauthenticated('expired', 'the API key has expired')
  }
  const { app, scope, life, since, mayCreate = mayCreateByDefault(scope) } = grant
  const databases = databasesOfKey(grant, record)
  if (record?.without !== undefined && databases?.length === 0) throw databaseDeleted()
  checkLifeId(grant, lookup.findDatabase)
  const principal = {
    app,
    scope,
    mayCreate,
    subject: `key:${id}`,
    ...(databases && { databases }),
    ...(life !== undefined && { life }),
    ...(since && { since }),
  }
  return record?.grant === undefined ? withOwnPast(principal, lookup.findDatabase) : principal
}
