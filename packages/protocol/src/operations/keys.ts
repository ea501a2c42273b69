import type { AppName, DatabaseName, ExpiryMs, NoInput, OfApp, OnDatabase, Timestamp } from './fields.js'

/** The operations on API keys and tokens. */
export interface KeyOperations {
  /** Shows what the credential of this request may do. */
  whoami: {
    traits: { scope: 'read'; repeatable: true; narrow: true; http: 'GET /v1/whoami' }
    input: NoInput
    output: WhoamiResult
  }

  /** Registers an API key that you generated yourself; you send only the hash of its secret. */
  createKey: {
    traits: { scope: 'admin'; audit: 'createKey'; http: 'POST /v1/keys' }
    input: {
      hash: KeyHash
      /** What the key may do. The SDK's default is `write`. @option scope @guess readOnly */
      scope: Scope
      /** A human-readable label for the key. */
      name?: KeyName
      /** Limits the key to this database, which must exist. Deleting the database revokes the key. @default all databases of the app */
      endsWith?: KeyDatabase
      /** Lets an operator create the key for an app other than the credential's own. */
      app?: AppName
      /**
       * Limits the key to databases with these names, including databases that are created later. Use either this field or `database`.
       * @schema KeyDatabasesSchema
       * @form names
       * @guess dbs
       */
      databases?: string[]
      /**
       * Whether the key may create databases.
       * @default true for the scopes `write` and `admin`, unless `database` is set
       * @guess create noCreate
       */
      mayCreate?: boolean
      expiresAtMs?: ExpiryMs
    }
    output: { readonly key: KeyInfo }
  }

  /** Creates a short-lived token for one database. The token stops working if the database is deleted or the caller's key becomes invalid. */
  createToken: {
    traits: { scope: 'read'; repeatable: true; http: 'POST /v1/tokens' }
    input: OnDatabase & {
      /** What the token may do. @default 'read' */
      scope?: 'read' | 'write'
      /**
       * The token's lifetime, from a second to a day. The token expires no later than the credential that creates it.
       * @default 15 minutes
       * @form tokenLife
       * @http expires_in
       * @option expiresInSeconds
       * @guess expires expiresAt expiresIn expiry expiration ttl
       */
      lifeMs?: number
      /**
       * Makes a narrow token, as a browser needs it. It only reads and writes rows: no DDL, export, jobs, status or settings.
       * @default false @form ifTrue @guess narrow
       */
      rowsOnly?: boolean
      /**
       * The only tables and views that the token's statements may name. It makes the token narrow.
       * @default all @minItems 1 @maxItems LIMITS.tablesPerToken @guess table
       */
      tables?: TokenTable[]
    }
    output: TokenInfo
  }

  /** Lists the API keys of this app, including revoked keys; hashes are never shown. */
  listKeys: {
    traits: { scope: 'admin'; repeatable: true; http: 'GET /v1/keys' }
    input: OfApp & {
      /** Lists only the keys that have this database in their `databases` list. */
      opening?: KeyDatabase
    }
    output: { readonly keys: readonly KeyInfo[] }
  }

  /** Revokes an API key permanently, on every node and gateway. */
  revokeKey: {
    traits: { scope: 'admin'; audit: 'revokeKey'; http: 'DELETE /v1/keys/{id}' }
    input: { id: KeyId }
    output: { readonly key: KeyInfo }
  }
}

/** The name of a table or view, without quotes. @minLength 1 @maxLength 256 */
type TokenTable = string

/** The id of an API key. @schema KeyIdSchema @title 'the id of an API key: the part between "dbc_" and the next "_"' */
type KeyId = string

/** The hash of an API key's secret. @schema KeyHashSchema @title '"sha256:" and the SHA-256 of the secret, as 64 lower-case hex digits' */
export type KeyHash = string

/** A human-readable label for an API key. @schema KeyNameSchema @title KeyNameSchema.description */
export type KeyName = string

/**
 * The name of a database that an API key may access.
 * @http database
 * @guess for db databaseName
 */
type KeyDatabase = DatabaseName

/** What a credential may do. `write` includes `read`, and `admin` includes both. */
export type Scope = 'read' | 'write' | 'admin'

/** An API key as its administrators see it, without the secret and the hash. */
export interface KeyInfo {
  /** The key's id. In the full API key, the id stands between `dbc_` and the secret. */
  readonly id: string
  /** The key's label, if it has a label. */
  readonly name?: string
  /** The database that the key is tied to, if any. Deleting this database revokes the key. */
  readonly database?: string
  /** The key's app. Empty for a key that is defined only in configuration files. */
  readonly app: string
  readonly scope: Scope | null
  /** The databases that the key may access. Null means all databases of the app. */
  readonly databases: readonly string[] | null
  readonly may_create: boolean
  /** The expiry time (RFC 3339). Null if the key never expires. */
  readonly expires_at: Timestamp | null
  /** The creation time (RFC 3339). Null for a key that is defined only in configuration files. */
  readonly created_at: Timestamp | null
  readonly created_by: string
  /** True if the key was revoked, either directly or by the deletion of its database. */
  readonly revoked: boolean
}

/** A short-lived token for one database. */
export interface TokenInfo {
  /** The token, which is a secret. Send it as you would send an API key. */
  readonly token: string
  readonly database: string
  readonly scope: 'read' | 'write'
  /** The expiry time (RFC 3339). */
  readonly expires_at: Timestamp
  /** Present for a narrow token, which only reads and writes rows. */
  readonly rows_only?: true
  /** The only tables that a narrow token may use, in lower case. */
  readonly tables?: readonly string[]
}

/** The identity and the permissions of a request's credential. */
export interface WhoamiResult {
  readonly app: string
  readonly scope: Scope
  /** The caller's identity. For an API key, this is `key:` followed by the key's id. For a token, it is the token's subject. */
  readonly subject: string
  /** The databases that the credential may access. Null means all databases of the app. */
  readonly databases: readonly string[] | null
  readonly may_create: boolean
  /** Whether the caller is an operator. An operator has the cluster key. */
  readonly operator: boolean
  /** RFC 3339: the time of the network. Count durations from it, because your own clock may be wrong. Nodes before 0.7.0 omit it. */
  readonly time?: Timestamp
  /** Present for a narrow token, which only reads and writes rows. */
  readonly rows_only?: true
  /** The only tables that a narrow token may use, in lower case. */
  readonly tables?: readonly string[]
}
