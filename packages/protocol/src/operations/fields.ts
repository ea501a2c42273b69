// Types of fields that several operations have. A field inherits the tags of its type, and the description unless it has its own.

/** The input of an operation that takes no fields. */
export type NoInput = Record<never, never>

/** The input of an operation on one database. */
export interface OnDatabase {
  readonly database: DatabaseName
}

/** The input of an operation that an operator can use for any app. */
export interface OfApp {
  /** For operators, who otherwise get all apps. */
  readonly app?: AppName
}

/**
 * The name of a database: at most 64 lower-case letters, digits, `-` and `_`. It starts with a letter or a digit.
 * @form name
 */
export type DatabaseName = ShortText

/** @maxLength LIMITS.appNameChars @option none */
export type AppName = string

/** @maxLength 256 */
export type ShortText = string

/** @maxLength 1_024 @form table */
export type TableName = string

/** @minimum 0 */
export type Count = number

// In a declaration, a plain `number` is an integer.
/** @schema { type: 'number' } */
export type Real = number

/** @default false @form ifTrue */
export type Flag = boolean

/** Only look: the read creates no database, wakes none, keeps none awake, and does not count as usage. */
export type Peek = Flag

/**
 * Whether the new database is woken at once. With `false`, it sleeps until its first write, and can be read meanwhile. That is much cheaper.
 * @default true @form ifFalse
 */
export type Wake = boolean

/** @schema TimestampSchema @form time */
export type TimeMs = number

/** @http expires_at @default never @guess expires expiresIn expiresInSeconds expiry expiration ttl */
export type ExpiryMs = TimeMs

/** RFC 3339. @format 'date-time' */
export type Timestamp = string

/** @maxLength 64 */
export type Position = string

/** @pattern JOB_ID_PATTERN @title '32 random hex digits' */
export type RandomId = string

/** @schema { type: 'object', additionalProperties: { type: 'string' } } */
export type Labels = Readonly<Record<string, string>>

/** The labels of a new database: at most 16. They take the scope `admin`. @maxProperties 64 * LIMITS.labels @form ifSet */
export type FirstLabels = Labels
