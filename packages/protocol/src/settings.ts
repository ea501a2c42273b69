import { formatSize } from './units.js'

/** The settings of one database, as the API shows them. */
export interface Settings {
  /** Idle time before it sleeps, such as `30s`; `0` keeps it awake. Null: `database.hibernation_timeout` of the nodes. */
  readonly hibernation_timeout: string | null
  /** Bytes that its rows and indexes may take; 0 for no limit. Null: `database.max_size` of the nodes. */
  readonly max_size: number | null
  /** It takes no writes, and is not replaced. */
  readonly read_only: boolean
  /** It is neither deleted nor replaced. */
  readonly protected: boolean
  /** Whole numbers are bound as INTEGERs, also those that a client sends as REALs. Nodes below level 4 do not report it. */
  readonly integer_arguments?: boolean
  /** When the nodes delete it, as ISO 8601 in UTC. Null: never. */
  readonly expires_at: string | null
  readonly labels: Readonly<Record<string, string>>
}

/** A change of {@link Settings}. What is absent stays, and null unsets. */
export interface SettingsChange {
  /** A duration such as `30s`, or 0. */
  readonly hibernation_timeout?: string | number | null
  /** A size such as `10MiB`, or bytes. */
  readonly max_size?: string | number | null
  readonly read_only?: boolean | null
  readonly protected?: boolean | null
  readonly integer_arguments?: boolean | null
  /** A time with its zone, such as `2030-01-31T12:00:00Z`, or a duration from now, such as `2d` or `1h30m`. */
  readonly expires_at?: string | null
  /** Labels that are not named stay. Null removes one, or all. */
  readonly labels?: Readonly<Record<string, string | null>> | null
}

/** The names of all settings. */
export const SETTING_NAMES = [
  'hibernation_timeout',
  'max_size',
  'read_only',
  'protected',
  'expires_at',
  'labels',
  'integer_arguments',
] as const

/** A database with all its settings. */
export interface SettingsResult extends Settings {
  readonly database: string
}

/** What can be asked about settings. Neither creates a database or wakes one. */
export type SettingsOperation =
  | { readonly op: 'settings'; readonly database: string }
  | ({ readonly op: 'changeSettings'; readonly database: string } & SettingsChange)

/** Result of each, by name. */
export interface SettingsResults {
  readonly settings: SettingsResult
  readonly changeSettings: SettingsResult
}

/** A `max_size` as a user would write it. */
export const formatMaxSize = (bytes: number): string => (bytes === 0 ? '0' : formatSize(bytes))
