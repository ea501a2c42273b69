import {
  AWAITED_LIFE,
  checkAppName,
  checkDatabaseName,
  DbClusterError,
  type FindDatabase,
  type KeyRecord,
  type Principal,
} from '@dbcluster/protocol'
import { decodeJwt } from 'jose'
import { type ApiKeyRecord, parseApiKey } from './api-key.js'
import { checkLife } from './check-life.js'
import {
  isDatabaseToken,
  principalOfToken,
  signToken,
  type TokenClaims,
  type TokenKeys,
  verifyToken,
} from './database-token.js'
import { type JwtIssuer, readIssuer } from './jwt-issuer.js'
import { JwtVerifier } from './jwt-verifier.js'
import { expiryOfKey, principalOfKey } from './key-principal.js'
import { withLivesAt } from './named-lives.js'
import { operatorIssuer } from './operator-token.js'
import { isScope } from './scope.js'
import { unauthenticated } from './unauthenticated.js'

/** Longest credential that is looked at. */
export const CREDENTIAL_MAX_CHARS = 8_192

export interface AuthenticatorInit {
  /** Keys that are accepted. @default none */
  readonly apiKeys?: readonly ApiKeyRecord[]
  /** What the network knows of a key, asked for each request: a key that was revoked a moment ago is refused. @default nothing */
  readonly findKey?: (id: string) => KeyRecord | undefined
  /** What the network knows of a database, for the credentials that end with one. @default nothing */
  readonly findDatabase?: FindDatabase
  /** Secrets of tokens for one database, derived from the cluster keys that count. The first one signs. @default none */
  readonly tokenSecrets?: readonly Uint8Array[]
  /** The id of the network, which those tokens name. @default none */
  readonly networkId?: () => string | undefined
  /** Secrets of operator tokens, derived from the cluster keys that count. @default none */
  readonly operatorSecrets?: readonly Uint8Array[]
  /** Issuers whose tokens are accepted. @default none */
  readonly jwt?: readonly JwtIssuer[]
  /** How far clocks may be apart when a token's times are checked, in milliseconds. @default 5000 */
  readonly clockToleranceMs?: number
  /** The time, in milliseconds since 1970. @default Date.now */
  readonly nowMs?: () => number
  /** The clock for operator tokens, which commands on this machine sign. @default `nowMs` */
  readonly machineMs?: () => number
}

/** Tells who asks. */
export interface Authenticator {
  /**
   * Finds who sent an API key or a JWT. With `APP:KEY` the sender asks that the key belongs to this app.
   * @throws DbClusterError `UNAUTHENTICATED`; `details.reason` says why, as far as the asker may know
   * @throws DbClusterError `FORBIDDEN` when the key belongs to another app
   */
  authenticate(credential: string | undefined): Promise<Principal>
  /** How long a credential that was just accepted needs no further check, unless it is a key that gets revoked. */
  validForMs(credential: string): number
  /** When an API key or a JWT that was just accepted expires, in milliseconds since 1970. */
  expiryMs(credential: string): number
  /** The app of a key that the configuration has. */
  configuredApp(id: string): string | undefined
  /** The keys that the configuration has. */
  configuredKeys(): readonly ApiKeyRecord[]
  /**
   * Signs a token in the name of a credential that was just accepted. The caller has checked that this allows as much.
   * @throws DbClusterError `FORBIDDEN` if the credential is such a token itself; `NOT_ADMITTED`
   */
  signToken(credential: string, claims: Omit<TokenClaims, 'iss' | 'key'>): string
}

/**
 * Makes an authenticator of keys and issuers.
 * @throws DbClusterError `CONFIG_INVALID` for a key, a record or an issuer that cannot work
 */
export const createAuthenticator = (init: AuthenticatorInit): Authenticator => {
  const keys = readKeys(init.apiKeys ?? [])
  const nowMs = init.nowMs ?? Date.now
  const lookup: TokenKeys = {
    configured: keys,
    findKey: init.findKey ?? (() => undefined),
    findDatabase: init.findDatabase ?? (() => undefined),
    secrets: init.tokenSecrets ?? [],
    networkId: init.networkId ?? (() => undefined),
    nowMs,
  }
  const clockToleranceMs = init.clockToleranceMs ?? 5_000
  const verifier = new JwtVerifier({
    issuers: [
      ...(init.operatorSecrets ?? []).map(operatorIssuer),
      ...(init.jwt ?? []).map((one) => readIssuer(one, nowMs)),
    ],
    clockToleranceMs,
    nowMs,
    machineMs: init.machineMs,
  })
  const principalOfJwt = async (token: string): Promise<Principal> => {
    const { principal, issuedAtMs } = await verifier.verify(token)
    // A time in the future, such as one in milliseconds, would come after every deletion.
    const isPast = (issuedAtMs ?? 0) <= nowMs() + clockToleranceMs
    return withLivesAt(principal, isPast ? issuedAtMs : undefined, lookup.findDatabase)
  }
  return {
    configuredApp: (id) => keys.get(id)?.app,
    configuredKeys: () => [...keys.values()],
    signToken: (credential, claims) => signFor(lookup, withoutApp(credential), claims),
    expiryMs: (credential) => {
      const key = withoutApp(credential)
      return key.startsWith('dbc_') ? expiryOfKey(lookup, key) : (decodeJwt(key).exp ?? 0) * 1_000
    },
    validForMs: (credential) => {
      const key = withoutApp(credential)
      if (isDatabaseToken(key)) return Math.max(0, verifyToken(lookup, key).exp * 1_000 - nowMs())
      return Math.max(0, (key.startsWith('dbc_') ? expiryOfKey(lookup, key) : verifier.validUntilMs(key)) - nowMs())
    },
    authenticate: async (credential) => {
      if (credential === undefined || credential === '')
        throw unauthenticated('missing', 'the request has no credential')
      if (credential.length > CREDENTIAL_MAX_CHARS) {
        throw unauthenticated('malformed', `the credential is longer than ${CREDENTIAL_MAX_CHARS} characters`)
      }
      // Neither keys nor tokens contain a colon.
      const colon = credential.indexOf(':')
      const key = credential.slice(colon + 1)
      // Told apart by the form alone; either way is refused for what it is not.
      const own = key.startsWith('dbc_') ? principalOfKey : isDatabaseToken(key) ? principalOfToken : undefined
      const principal = own?.(lookup, key) ?? (await principalOfJwt(key))
      // The server refuses a key that waits for a restore, after it has noted that its database is wanted.
      if (principal.life !== AWAITED_LIFE) checkLife(principal, lookup.findDatabase)
      if (colon >= 0) checkApp(principal, credential.slice(0, colon))
      return principal
    },
  }
}

const withoutApp = (credential: string): string => credential.slice(credential.indexOf(':') + 1)

const signFor = (keys: TokenKeys, credential: string, claims: Omit<TokenClaims, 'iss' | 'key'>): string => {
  if (isDatabaseToken(credential))
    throw new DbClusterError('FORBIDDEN', 'a token for one database cannot make another token', {
      hint: 'make it on your server, with an API key',
    })
  const [[secret], iss, key] = [keys.secrets, keys.networkId(), parseApiKey(credential)?.id]
  if (secret !== undefined && iss !== undefined) return signToken(secret, { iss, ...claims, ...(key && { key }) })
  throw new DbClusterError('NOT_ADMITTED', 'this node is not a member of a network yet, so it signs no tokens', {
    hint: 'send the request to another node',
  })
}

/** Finds the key of another app before it creates or deletes anything there. */
const checkApp = (principal: Principal, app: string): void => {
  if (principal.app === app) return
  throw new DbClusterError('FORBIDDEN', `this key belongs to the app ${principal.app}, not ${app}`, {
    hint: `use a key of the app ${app}, or change the setting app of the client`,
    details: { app: principal.app },
  })
}

const readKeys = (records: readonly ApiKeyRecord[]): ReadonlyMap<string, ApiKeyRecord> => {
  const keys = new Map<string, ApiKeyRecord>()
  for (const record of records) {
    checkKeyRecord(record)
    if (keys.has(record.id)) throw refuseKey(record.id, 'is listed twice')
    keys.set(record.id, record)
  }
  return keys
}

const checkKeyRecord = ({ id, app, scope, hash, databases }: ApiKeyRecord): void => {
  if (!/^[A-Za-z0-9]{1,64}$/.test(id)) throw refuseKey(id, 'has an invalid id: expected 1 to 64 letters and digits')
  if (!/^sha256:[0-9a-f]{64}$/.test(hash))
    throw refuseKey(id, 'has an invalid hash: expected sha256:<64 hex characters>')
  if (!isScope(scope)) throw refuseKey(id, `has the scope ${JSON.stringify(scope)}: expected read, write or admin`)
  try {
    checkAppName(app)
    databases?.forEach(checkDatabaseName)
  } catch (cause) {
    throw refuseKey(id, 'has an invalid name of an app or a database', cause)
  }
}

const refuseKey = (id: string, what: string, cause?: unknown): DbClusterError =>
  new DbClusterError('CONFIG_INVALID', `the API key ${JSON.stringify(id.slice(0, 64))} ${what}`, {
    hint: 'copy the record exactly as `dbcluster keys api` printed it',
    cause,
  })
