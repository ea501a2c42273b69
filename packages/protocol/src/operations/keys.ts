import type { AppName, DatabaseName, ExpiryMs, NoInput, OfApp, OnDatabase, Timestamp } from './fields.js'

/** The operations on API keys and tokens. */
export interface KeyOperations {
  /** Shows what the credential of this request may do. */
  whoami: {
    traits: { scope: 'read'; repeatable: true; level: 3; http: 'GET /v1/whoami' }
    input: NoInput
    output: WhoamiResult
  }

  /** Makes an API key known, by the hash of its secret. The secret stays with the caller. */
  createKey: {
    traits: { scope: 'admin'; audit: 'createKey'; http: 'POST /v1/keys' }
    input: {
      hash: KeyHash
      /** What the key may do. The SDK's default is `write`. @option scope @guess readOnly */
      scope: Scope
      /** @level 4 */
      name?: KeyName
      /** The key opens only this database, which must exist, and ends when it is deleted. @default all databases of the app */
      endsWith?: KeyDatabase
      /** Another app than the credential's own; for operators. */
      app?: AppName
      /**
       * In place of `database`: the key opens every database that has one of these names, now or later.
       * @schema KeyDatabasesSchema @form names @guess dbs
       */
      databases?: string[]
      /**
       * Whether the key may create databases.
       * @default true for the scopes `write` and `admin`, except with `database` @guess create noCreate
       */
      mayCreate?: boolean
      expiresAtMs?: ExpiryMs
    }
    output: { readonly key: KeyInfo }
  }

  /** Makes a short-lived token for one database. The token ends with the database, and with the key that makes it. */
  createToken: {
    traits: { scope: 'read'; repeatable: true; level: 4; http: 'POST /v1/tokens' }
    input: OnDatabase & {
      /** @default 'read' */
      scope?: 'read' | 'write'
      /**
       * From a second to a day. The token does not outlast the credential that makes it.
       * @default 15 minutes @form tokenLife @http expires_in @option expiresInSeconds
       * @guess expires expiresAt expiresIn expiry expiration ttl
       */
      lifeMs?: number
    }
    output: TokenInfo
  }

  /** Lists the API keys of this app, also revoked ones, without their hashes. */
  listKeys: {
    traits: { scope: 'admin'; repeatable: true; http: 'GET /v1/keys' }
    input: OfApp & {
      /** Only the keys that name this database. */
      opening?: KeyDatabase
    }
    output: { readonly keys: readonly KeyInfo[] }
  }

  /** Ends an API key for good, on every node and gateway. */
  revokeKey: {
    traits: { scope: 'admin'; audit: 'revokeKey'; http: 'DELETE /v1/keys/{id}' }
    input: { id: KeyId }
    output: { readonly key: KeyInfo }
  }
}

/** @schema KeyIdSchema @title 'the id of an API key: the part between "dbc_" and the next "_"' */
type KeyId = string

/** @schema KeyHashSchema @title '"sha256:" and the SHA-256 of the secret, as 64 lower-case hex digits' */
export type KeyHash = string

/** A label for people. @schema KeyNameSchema @title KeyNameSchema.description */
export type KeyName = string

/** @http database @level 4 @guess for db databaseName */
type KeyDatabase = DatabaseName

/** What a credential may do; each scope includes those before it. */
export type Scope = 'read' | 'write' | 'admin'

/** An API key as its administrators see it: neither secret nor hash. */
export interface KeyInfo {
  /** The part between `dbc_` and the secret. */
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
  readonly expires_at: Timestamp | null
  /** RFC 3339; null for a key that only configurations know. */
  readonly created_at: Timestamp | null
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
  readonly expires_at: Timestamp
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
