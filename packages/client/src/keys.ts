import { checkDatabaseName, DbClusterError, type KeyInfo, type Scope, type TokenInfo } from '@dbcluster/protocol/client'
import { CALL_OPTIONS, type Caller, type CallOptions, randomId } from './caller.js'
import type { OptionNames } from './check-options.js'
import { EXPIRY_NAMES, timeOf } from './moment.js'

/** Settings of a new API key. */
export interface KeyOptions {
  /** A label for people: at most 128 characters. */
  readonly name?: string | undefined
  /**
   * The key opens only this database, which must exist, and ends when it is deleted. `undefined` is refused.
   * @default all databases of the app
   */
  readonly database?: string | undefined
  /** In place of `database`: the key opens every database that has one of these names, now or later. At most 1,000. */
  readonly databases?: readonly string[] | undefined
  /** Whether the key may create databases. @default true for the scopes `write` and `admin`, except with `database` */
  readonly mayCreate?: boolean | undefined
  /** @default 'write' */
  readonly scope?: Scope | undefined
  /** @default never */
  readonly expiresAt?: Date | string | undefined
}

/** A new API key. */
export interface CreatedKey extends KeyInfo {
  /** `dbc_<id>_<secret>`. Store it now: the nodes have only its hash. */
  readonly key: string
}

/** Settings of a token. */
export interface TokenOptions {
  /** @default 'read' */
  readonly scope?: 'read' | 'write' | undefined
  /** From 1 to 86,400. The token does not outlast the credential that makes it. @default 900 */
  readonly expiresInSeconds?: number | undefined
}

type KeyFilter = { readonly database?: string | undefined } & CallOptions

/** The options of a key that do not choose its databases. */
export const OWN_KEY_OPTIONS: OptionNames<Omit<KeyOptions, 'database' | 'databases' | 'mayCreate'>> = {
  name: '',
  scope: 'readOnly',
  expiresAt: EXPIRY_NAMES,
}
const KEY_FILTER_OPTIONS: OptionNames<KeyFilter> = {
  ...CALL_OPTIONS,
  database: 'for db databaseName',
  'createClient({ app })': 'app',
}
const KEY_OPTIONS: OptionNames<KeyOptions & CallOptions> = {
  ...KEY_FILTER_OPTIONS,
  ...OWN_KEY_OPTIONS,
  databases: 'dbs',
  mayCreate: 'create noCreate',
}
const TOKEN_OPTIONS: OptionNames<TokenOptions & CallOptions> = {
  ...CALL_OPTIONS,
  scope: '',
  expiresInSeconds: EXPIRY_NAMES,
}

/** The API keys of an app. All methods need an `admin` key for the whole app. */
export interface ClientKeys {
  /** Makes a key. Its secret does not leave this process. @throws DbClusterError `DATABASE_NOT_FOUND`, `QUOTA_EXCEEDED` */
  create(options?: KeyOptions & CallOptions): Promise<CreatedKey>
  /** The keys of the app, also revoked ones; with `database`, those that name it. */
  list(options?: KeyFilter): Promise<readonly KeyInfo[]>
  /** Ends a key and its tokens for good. @param id its id, or the whole key @throws DbClusterError `KEY_NOT_FOUND` */
  revoke(id: string, options?: CallOptions): Promise<KeyInfo>
}

/** Short-lived tokens. */
export interface ClientTokens {
  /**
   * Makes a token for one database, which any key of that database can do. Nothing is stored. The token ends with the database and with the key.
   * @throws DbClusterError `DATABASE_NOT_FOUND`, `FORBIDDEN`
   */
  create(database: string, options?: TokenOptions & CallOptions): Promise<TokenInfo>
}

/** The secret of a new key. */
export interface KeySecret {
  /** What the nodes get. */
  readonly hash: string
  /** The whole key, once the nodes have given it an id. */
  keyOf(id: string): string
}

/** Makes the secret of a key, by default of 256 random bits. @throws DbClusterError `CONFIG_INVALID` without Web Crypto */
export const createKeySecret = async (secret: string = randomId() + randomId()): Promise<KeySecret> => {
  if (crypto.subtle === undefined)
    throw new DbClusterError('CONFIG_INVALID', 'this page cannot make keys, because it has no crypto.subtle', {
      hint: 'serve it over HTTPS, or make the key on your server',
    })
  const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(secret)))
  const hex = Array.from(digest, (byte) => byte.toString(16).padStart(2, '0')).join('')
  return { hash: `sha256:${hex}`, keyOf: (id) => `dbc_${id}_${secret}` }
}

/** The part of a client that works with keys. */
export const createKeys = (caller: Caller): ClientKeys => ({
  create: async (options = {}) => {
    const { name, database, databases, mayCreate, scope = 'write', expiresAt } = options
    const unset = ['database', 'databases'].find((field) => field in Object(options))
    if (unset && database === undefined && databases === undefined)
      throw new DbClusterError('INVALID_REQUEST', `${unset} is undefined, so the key would open all databases`, {
        hint: 'pass the name; for a key of the whole app, leave the option out',
      })
    const { hash, keyOf } = await createKeySecret()
    const wanted = {
      ...(name !== undefined && { name }),
      ...(database !== undefined && { endsWith: checkDatabaseName(database) }),
      ...(databases !== undefined && { databases: databases.map((one) => checkDatabaseName(one)) }),
      ...(mayCreate !== undefined && { mayCreate }),
      ...(expiresAt !== undefined && { expiresAtMs: timeOf(expiresAt) }),
    }
    const { key } = (await caller.call<'createKey'>({ op: 'createKey', hash, scope, ...wanted }, options, KEY_OPTIONS))
      .result
    return { ...key, key: keyOf(key.id) }
  },
  list: async (options = {}) => {
    const { database } = options
    const filter = database === undefined ? {} : { opening: checkDatabaseName(database) }
    return (await caller.call<'listKeys'>({ op: 'listKeys', ...filter }, options, KEY_FILTER_OPTIONS)).result.keys
  },
  revoke: async (given, options) => {
    const id = /^dbc_([A-Za-z0-9]+)_/.exec(given)?.[1] ?? given
    return (await caller.call<'revokeKey'>({ op: 'revokeKey', id }, options)).result.key
  },
})

/** The part of a client that makes tokens. */
export const createTokens = (caller: Caller): ClientTokens => ({
  create: async (database, options = {}) => {
    const { scope = 'read', expiresInSeconds } = options
    const life = expiresInSeconds === undefined ? {} : { lifeMs: expiresInSeconds * 1_000 }
    const operation = { op: 'createToken', database: checkDatabaseName(database), scope, ...life } as const
    return (await caller.call<'createToken'>(operation, options, TOKEN_OPTIONS)).result
  },
})
