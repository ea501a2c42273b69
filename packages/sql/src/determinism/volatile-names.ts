/** At which positions (from 0) these functions take a time value, and with how few arguments they mean now by themselves. */
interface TimeFunction {
  readonly timeValues: readonly number[]
  /** With exactly this many arguments the time value is left out, which is `'now'`. */
  readonly nowAtCount: number | undefined
}

/** SQLite's date and time functions (https://sqlite.org/lang_datefunc.html), by name in lower case. */
export const TIME_FUNCTIONS: ReadonlyMap<string, TimeFunction> = new Map<string, TimeFunction>([
  ...['date', 'time', 'datetime', 'julianday', 'unixepoch'].map(
    (name) => [name, { timeValues: [0], nowAtCount: 0 }] as const,
  ),
  ['strftime', { timeValues: [1], nowAtCount: 1 }],
  ['timediff', { timeValues: [0, 1], nowAtCount: undefined }],
])

/** Keywords for now. In quotes they name functions too: `"current_date"()`. */
export const TIME_KEYWORDS: ReadonlySet<string> = new Set(['current_date', 'current_time', 'current_timestamp'])

/** The generators of libSQL and Turso. All but `uuid7` give version 4. */
export const UUID_FUNCTIONS: ReadonlySet<string> = new Set(['uuid', 'uuid4', 'uuid7', 'gen_random_uuid'])

/** Functions with another value at each call. */
export const RANDOM_FUNCTIONS: ReadonlySet<string> = new Set(['random', 'randomblob', ...UUID_FUNCTIONS])

/** A text that does not match calls none of them. Many columns are named uuid, so a parenthesis or a comment must follow. */
export const MAY_BE_RANDOM = /random|uuid[47]?["`\]]?\s*[(/-]/i

/** Functions that tell what the connection did before; each replica's connection has its own past. */
export const CONNECTION_FUNCTIONS: ReadonlySet<string> = new Set(['changes', 'last_insert_rowid'])

/** Functions that tell of the process, its build or its files: replicas may differ at any time. */
export const REPLICA_FUNCTIONS: ReadonlySet<string> = new Set([
  'fts5_source_id',
  'sqlite_compileoption_get',
  'sqlite_compileoption_used',
  'sqlite_offset',
  'sqlite_source_id',
  'sqlite_version',
  'total_changes',
])

/** The table-valued PRAGMA functions whose rows follow from the schema and the file's header alone. */
export const SCHEMA_PRAGMA_FUNCTIONS: ReadonlySet<string> = new Set([
  'pragma_foreign_key_list',
  'pragma_index_info',
  'pragma_index_list',
  'pragma_index_xinfo',
  'pragma_table_info',
  'pragma_table_xinfo',
  'pragma_user_version',
])
