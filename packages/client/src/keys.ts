import { checkDatabaseName, DbClusterError } from '@dbcluster/protocol/client'
import { bytesToHex } from '@noble/hashes/utils.js'
import type { KeyInfo, TokenInfo } from '../generated/operations.js'
import { CALL_OPTIONS, type Caller, type CallOptions } from './caller.js'
import { checkCredentialOptions, type OptionNames } from './check-options.js'
import { type OptionsOf, optionNames } from './options.js'
import { randomId } from './random-id.js'

/** Settings of a new API key. `undefined` is refused as its `database`, because the key would open all. */
export interface KeyOptions extends OptionsOf<'createKey'> {}

/** A new API key. */
export interface CreatedKey extends KeyInfo {
  /** `dbc_<id>_<secret>`. Store it now: the nodes have only its hash. */
  readonly key: string
}

/** Settings of a token. */
export interface TokenOptions extends OptionsOf<'createToken'> {}

type KeyFilter = OptionsOf<'listKeys'> & CallOptions

const APP_HINT: OptionNames = { 'createClient({ app })': 'app' }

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
  const hex = bytesToHex(digest)
  return { hash: `sha256:${hex}`, keyOf: (id) => `dbc_${id}_${secret}` }
}

/** The part of a client that works with keys. */
export const createKeys = (caller: Caller): ClientKeys => ({
  create: async (options = {}) => {
    checkCredentialOptions('createKey', options, optionNames('createKey', { ...CALL_OPTIONS, ...APP_HINT }))
    const { database, databases } = options
    const unset = ['database', 'databases'].find((field) => field in Object(options))
    if (unset && database === undefined && databases === undefined)
      throw new DbClusterError('INVALID_REQUEST', `${unset} is undefined, so the key would open all databases`, {
        hint: 'pass the name; for a key of the whole app, leave the option out',
      })
    const { hash, keyOf } = await createKeySecret()
    const { key } = await caller.send({ op: 'createKey', hash, scope: 'write' }, options)
    return { ...key, key: keyOf(key.id) }
  },
  list: async (options) => (await caller.send({ op: 'listKeys' }, options, APP_HINT)).keys,
  revoke: async (given, options) => {
    const id = /^dbc_([A-Za-z0-9]+)_/.exec(given)?.[1] ?? given
    return (await caller.send({ op: 'revokeKey', id }, options)).key
  },
})

/** The part of a client that makes tokens. */
export const createTokens = (caller: Caller): ClientTokens => ({
  create: async (database, options) => {
    checkCredentialOptions('createToken', options, optionNames('createToken', CALL_OPTIONS))
    if (options && 'tables' in Object(options) && options.tables === undefined && options.rowsOnly === undefined)
      throw new DbClusterError('INVALID_REQUEST', 'tables is undefined, so the token would not be narrow', {
        hint: 'pass the names, or set rowsOnly',
      })
    return caller.send({ op: 'createToken', database: checkDatabaseName(database), scope: 'read' }, options)
  },
})
