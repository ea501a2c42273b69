/**
 * The settings of a database. Types, validators, OpenAPI, `db set` and the dashboard's form follow from this table.
 * Editors show the comment of a row to users of the SDK.
 */
export const SETTINGS = {
  /** Idle time before the database sleeps, such as `30s`; 0 keeps it awake. Null: the default of the nodes. */
  hibernation_timeout: {
    kind: 'duration',
    default: 'database.hibernation_timeout of the nodes',
    inheritedBy: ['restore'],
    property: 'hibernationTimeoutMs',
    title: 'Sleeps after',
    description: 'idle time before the database sleeps',
    zero: 'keeps the database awake',
  },
  /** Bytes that rows and indexes may take; 0 for no limit. A change also takes `10MiB`. Null: the default of the nodes. */
  max_size: {
    kind: 'size',
    default: 'database.max_size of the nodes',
    // Without the limit of its source, a copy would be a way around that limit.
    inheritedBy: ['restore', 'branch', 'sign-up'],
    property: 'maxSizeBytes',
    title: 'Size limit',
    description: 'a write fails if the database would exceed this size',
    zero: 'means no limit',
  },
  /** Writes, imports and restores fail with `DATABASE_READ_ONLY`. */
  read_only: {
    kind: 'switch',
    inheritedBy: ['restore'],
    property: 'readOnly',
    title: 'Read-only',
    description: 'the database refuses writes, imports and restores',
  },
  /** A deletion or replacement fails with `DATABASE_PROTECTED`. */
  protected: {
    kind: 'switch',
    inheritedBy: ['restore'],
    property: 'protected',
    title: 'Protected',
    description: 'the database cannot be deleted or replaced',
  },
  /** A libSQL client's 42 is bound as an INTEGER, and not as 42.0. */
  integer_arguments: {
    kind: 'switch',
    // The setting says how the rows were written, so it goes wherever they go.
    inheritedBy: ['restore', 'branch', 'sign-up', 'replacement'],
    property: 'integerArguments',
    title: 'Integer arguments',
    description: 'whole numbers are bound as INTEGERs, even if a client sends them as REALs',
  },
  /** When the nodes delete the database, as ISO 8601. A change also takes a duration from now, such as `2d`. Null: never. */
  expires_at: {
    kind: 'time',
    default: 'never',
    // A user restores a single database in order to keep it. A whole network comes back as it was.
    inheritedBy: ['network restore'],
    property: 'expiresAtMs',
    title: 'Expires',
    description: 'when the nodes delete the database',
  },
  /** In a change, labels that are not named stay. Null removes one, or all. */
  labels: {
    kind: 'labels',
    inheritedBy: ['restore'],
    property: 'labels',
    title: 'Labels',
    description: 'names and values by which you can filter databases',
  },
} as const satisfies Record<string, Setting>

/** A row of {@link SETTINGS}. */
export type Setting = SettingSchema & {
  /** The level that the network needs before a database can have the setting. Absent: all nodes know it. */
  readonly level?: number
  /** The new databases that take the value from their source. A database that is replaced keeps its own value. */
  readonly inheritedBy: readonly Heir[]
  /** The name in `DatabaseSettings`, with the unit. */
  readonly property: string
  /** The name in the dashboard. */
  readonly title: string
  readonly description: string
}

/** The kind of value. `default` names what applies without a value, and `zero` says what 0 does. A switch is off by default. */
type SettingSchema =
  | { readonly kind: 'switch' | 'labels'; readonly default?: never; readonly zero?: never }
  | { readonly kind: 'time'; readonly default: string; readonly zero?: never }
  | { readonly kind: 'duration' | 'size'; readonly default: string; readonly zero: string }

/** The ways to make a database from another one. docs/settings.md defines them. */
export type Heir = 'branch' | 'sign-up' | 'restore' | 'network restore' | 'replacement'

/** The name of a setting in the API, in `db set` and in records. */
export type SettingName = keyof typeof SETTINGS

/** A row with its name. */
export type NamedSetting = Setting & { readonly name: SettingName }

/** All rows, in the order in which they are shown. */
export const SETTING_ROWS = Object.entries(SETTINGS).map(([name, row]) => ({ name, ...row })) as readonly NamedSetting[]

/** The names of all settings. */
export const SETTING_NAMES: readonly SettingName[] = SETTING_ROWS.map(({ name }) => name)
