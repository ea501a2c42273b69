import type { KeyInfo, Scope } from './credential-info.js'
import type { SettingsChange } from './settings-forms.js'

/** What a database has from its first moment. A repeated sign-up must have the same. */
export interface SignUp {
  /** The template: a database whose present rows it begins with. @default it is empty */
  readonly from?: string
  /** They take the scope `admin`, as `settings` do. */
  readonly labels?: Readonly<Record<string, string>>
  readonly settings?: Omit<SettingsChange, 'labels'>
  /**
   * Whose sign-up this is, such as the id of a user. It tells apart two customers who choose one name. The nodes store only a hash.
   * At most `LIMITS.ownerChars` characters.
   */
  readonly owner?: string
}

/** Makes a database, whole or not at all. It can be repeated. */
export interface CreateOperation extends SignUp {
  readonly op: 'create'
  readonly database: string
  /** 32 random hex digits that all retries of one call share. @default the node chooses them */
  readonly call?: string
  /** An API key that ends with the database, by the hash of its secret. Its scope is `write` by default. */
  readonly key?: {
    readonly hash: string
    readonly scope?: Scope
    readonly name?: string
    readonly expiresAtMs?: number
  }
}

/** The outcome of a sign-up. */
export interface CreateResult {
  readonly database: string
  /** False: an earlier call with the same arguments has made it, and this one has left it as it is. */
  readonly created: boolean
  /** The key that was asked for. A repeat without `owner` gets none. */
  readonly key?: KeyInfo
}
