/** What a credential may do; each scope includes those before it. */
export type Scope = 'read' | 'write' | 'admin'

/** An API key as its administrators see it: neither secret nor hash. */
export interface KeyInfo {
  readonly id: string
  /** Absent: it has none. */
  readonly name?: string
  /** The database with which it ends. Absent: it outlasts its databases. */
  readonly database?: string
  /** Empty for a key that only configurations know. */
  readonly app: string
  readonly scope: Scope | null
  /** Null: all of the app's. */
  readonly databases: readonly string[] | null
  readonly may_create: boolean
  /** RFC 3339; null: never. */
  readonly expires_at: string | null
  /** RFC 3339; null for a key that only configurations know. */
  readonly created_at: string | null
  readonly created_by: string
  /** Also true if it has ended with its database. */
  readonly revoked: boolean
}

/** A short-lived token for one database. */
export interface TokenInfo {
  /** A secret. Send it as you would send an API key. */
  readonly token: string
  readonly database: string
  readonly scope: 'read' | 'write'
  /** RFC 3339. */
  readonly expires_at: string
}

/** The result of a deletion. */
export interface DeleteResult {
  readonly deleted: true
  /** The valid keys whose lists have the name. They can open the next database of this name. Absent: there are none. */
  readonly keys?: readonly Pick<KeyInfo, 'id' | 'name'>[]
}

/** What the credential of a request stands for. */
export interface WhoamiResult {
  readonly app: string
  readonly scope: Scope
  /** `key:` and the id of the API key, or the subject of the token. */
  readonly subject: string
  /** Null: all of the app's. */
  readonly databases: readonly string[] | null
  readonly may_create: boolean
  /** It proves possession of the cluster key. */
  readonly operator: boolean
}

/** How much of its rate a credential has left on the node that it spoke to. */
export interface RateState {
  /** Requests in a burst. */
  readonly limit: number
  readonly remaining: number
  /** Seconds, rounded up, until all of them are there again. */
  readonly resetSeconds: number
}

/** The operations on API keys and tokens. */
export type KeysOperation =
  /** A new API key. Its secret stays with the caller: only the hash travels. */
  | {
      readonly op: 'createKey'
      readonly hash: string
      readonly scope: Scope
      /** Absent: the credential's own. Another one only by an operator. */
      readonly app?: string
      readonly databases?: string[]
      /** Absent: whether the scope is more than `read`. */
      readonly mayCreate?: boolean
      readonly expiresAtMs?: number
      readonly name?: string
      /** In place of `databases`: the key is for this existing database, and ends with it. */
      readonly endsWith?: string
    }
  /** A token for an existing database. It ends with that, and with the key that makes it. */
  | {
      readonly op: 'createToken'
      readonly database: string
      readonly scope?: 'read' | 'write'
      readonly lifeMs?: number
    }
  /** API keys of the credential's app; of one or of all apps for an operator. With `opening`, those whose lists have this database. */
  | { readonly op: 'listKeys'; readonly app?: string; readonly opening?: string }
  | { readonly op: 'revokeKey'; readonly id: string }

/** Their results. */
export interface KeysResults {
  readonly createKey: { readonly key: KeyInfo }
  readonly createToken: TokenInfo
  readonly listKeys: { readonly keys: readonly KeyInfo[] }
  readonly revokeKey: { readonly key: KeyInfo }
}
