/** What a credential may do; each scope includes those before it. */
export type Scope = 'read' | 'write' | 'admin'

/** An API key as its administrators see it: neither secret nor hash. */
export interface KeyInfo {
  readonly id: string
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
  readonly revoked: boolean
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
