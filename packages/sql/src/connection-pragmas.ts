import { Cursor } from './cursor.js'
import { asciiLower } from './identifier.js'
import { significantTokens } from './lexer.js'
import { type Pragma, parsePragma, switchesOn } from './pragma-syntax.js'
import { refusal } from './refusals.js'
import { splitTokens, startOfStatement } from './split.js'

/*
 * PRAGMAs that set up a connection. Drivers send them when they connect. Here, all clients share the connections, and replicas must
 * agree, so none of these PRAGMAs runs. A statement without any effect stands in for it, and gives an answer of the same shape.
 */

/** The name of the PRAGMA that stands in where SQLite gives no columns. SQLite ignores a name that it does not know. */
export const NO_EFFECT = 'no_effect'
const NOTHING = `PRAGMA ${NO_EFFECT}`

/** Whether a statement stands in for a PRAGMA that gives no columns, such as `PRAGMA foreign_keys = ON`. */
export const hasNoEffect = ({ sql }: { readonly sql: string }): boolean => sql === NOTHING

/** What stands in for a PRAGMA without an argument and with one. Undefined: it runs as it is. */
type StandIns = readonly [read: string | undefined, set: string]

const quiet = (columns: string): StandIns => [`SELECT ${columns}`, NOTHING]
/** SQLite answers these with the value in effect, also when it could not set another one. */
const answering = (columns: string): StandIns => [`SELECT ${columns}`, `SELECT ${columns}`]

/** Any value is accepted, because no result of a statement depends on it. */
const HARMLESS: ReadonlyMap<string, StandIns> = new Map<string, StandIns>([
  ['analysis_limit', answering('0 AS analysis_limit')],
  // SQLite, too, ignores these two for a database that exists.
  ['auto_vacuum', [undefined, NOTHING]],
  ['page_size', [undefined, NOTHING]],
  ['automatic_index', quiet('1 AS automatic_index')],
  // A write waits this long for an open transaction.
  ['busy_timeout', answering('5000 AS timeout')],
  ['cache_size', quiet('-2000 AS cache_size')],
  ['cache_spill', quiet('1 AS cache_spill')],
  ['cell_size_check', quiet('0 AS cell_size_check')],
  ['checkpoint_fullfsync', quiet('0 AS checkpoint_fullfsync')],
  // The real answer has a path of the host. SQLite, too, gives an empty one for a database without a file.
  ['database_list', answering("0 AS seq, 'main' AS name, '' AS file")],
  ['fullfsync', quiet('0 AS fullfsync')],
  ['hard_heap_limit', answering('0 AS hard_heap_limit')],
  ['incremental_vacuum', [NOTHING, NOTHING]],
  ['journal_mode', answering("'wal' AS journal_mode")],
  ['journal_size_limit', answering('-1 AS journal_size_limit')],
  ['locking_mode', answering("'normal' AS locking_mode")],
  ['mmap_size', answering('0 AS mmap_size')],
  ['optimize', answering('NULL AS optimize WHERE 0')],
  ['read_uncommitted', quiet('0 AS read_uncommitted')],
  ['shrink_memory', [NOTHING, NOTHING]],
  ['soft_heap_limit', answering('0 AS soft_heap_limit')],
  // FULL: a commit is on the disks of a majority before it is acknowledged.
  ['synchronous', quiet('2 AS synchronous')],
  ['temp_store', quiet('0 AS temp_store')],
  ['threads', answering('0 AS threads')],
  ['trusted_schema', quiet('1 AS trusted_schema')],
  ['wal_autocheckpoint', answering('0 AS wal_autocheckpoint')],
  ['wal_checkpoint', answering('0 AS busy, 0 AS log, 0 AS checkpointed')],
])

/** A setting that changes what statements do. Only the value in effect is accepted. */
interface Fixed {
  readonly isOn: boolean
  readonly standIns: StandIns
  /** What to do instead of switching it. */
  readonly hint: string
}

const off = (name: string, hint: string, standIns = quiet(`0 AS ${name}`)): readonly [string, Fixed] => [
  name,
  { isOn: false, standIns, hint },
]

const FOREIGN_KEYS_HINT =
  'to rebuild a table, send this PRAGMA and the migration on one connection of a libSQL client, as migrate() does; to load a dump, use `dbcluster db import`'
const ALIAS_HINT = 'name the columns of a result with AS'

const FIXED: ReadonlyMap<string, Fixed> = new Map<string, Fixed>([
  ['foreign_keys', { isOn: true, standIns: [undefined, NOTHING], hint: FOREIGN_KEYS_HINT }],
  ['short_column_names', { isOn: true, standIns: quiet('1 AS short_column_names'), hint: ALIAS_HINT }],
  off('case_sensitive_like', 'use GLOB, which distinguishes upper and lower case', [NOTHING, NOTHING]),
  off('count_changes', 'the answer to each write has the number of rows that it changed'),
  off('full_column_names', ALIAS_HINT),
  off('ignore_check_constraints', 'correct the rows, or rebuild the table without the CHECK'),
  off('legacy_alter_table', 'create the new table under another name, copy the rows, drop the old one, then rename'),
  off('query_only', 'use a key that can only read, or a libSQL transaction in the mode read'),
  off('recursive_triggers', 'let the trigger do all of the work, for example with WITH RECURSIVE in a subquery'),
  off('reverse_unordered_selects', 'write ORDER BY'),
  off(
    'secure_delete',
    'deleted rows also stay in the Raft log and in backups for a time',
    answering('0 AS secure_delete'),
  ),
  off('writable_schema', 'change the schema with ALTER TABLE, or rebuild the table'),
])

/** These list what an object has. Without an argument they give their columns and no rows. */
const OF_AN_OBJECT = /^(?:table_x?info|index_x?info|index_list|foreign_key_list)$/

/**
 * The statement that runs instead of a PRAGMA about the connection; undefined for any other statement.
 * @param cursor at the beginning of the statement
 * @throws DbClusterError `SQL_FORBIDDEN` for a value that would change what statements do; `SQL_ERROR`
 */
export const pragmaStandIn = (cursor: Cursor): string | undefined => {
  if (!cursor.accept('PRAGMA')) return undefined
  const pragma = parsePragma(cursor)
  const { schema, name, argument } = pragma
  // Tools look for a table in both schemas. `TemporaryTables` answers for those of a transaction.
  if (schema === 'temp' && OF_AN_OBJECT.test(name)) return `PRAGMA ${name}`
  if (schema !== 'main') return undefined
  if (argument === undefined) return (HARMLESS.get(name) ?? FIXED.get(name)?.standIns)?.[0]
  if (name === 'encoding') return /^utf-?8$/.test(asciiLower(argument)) ? NOTHING : refuseEncoding(pragma)
  const fixed = FIXED.get(name)
  if (fixed === undefined) return HARMLESS.get(name)?.[1]
  if (switchesOn(pragma) === fixed.isOn) return fixed.standIns[1]
  const message = `PRAGMA ${name} cannot be switched ${fixed.isOn ? 'off' : 'on'} here: it would change what the statements of all clients do`
  throw refusal('SQL_FORBIDDEN', message, fixed.hint, pragma.offset)
}

const refuseEncoding = ({ offset }: Pragma): never => {
  throw refusal('SQL_FORBIDDEN', 'PRAGMA encoding cannot be changed: texts are UTF-8', 'leave this PRAGMA out', offset)
}

/**
 * Recognizes `PRAGMA foreign_keys` in any spelling, for callers that keep this setting for their client.
 * @returns undefined for any other text. `on` is undefined if the statement only reads the setting
 * @throws DbClusterError `SQL_ERROR` for a PRAGMA that is not understood
 */
export const foreignKeysPragma = (sql: string): { readonly on: boolean | undefined } | undefined => {
  const start = startOfStatement(sql, 0)
  if (!/^pragma$/i.test(sql.slice(start, start + 6))) return undefined
  const tokens = significantTokens(sql)
  const [range, second] = splitTokens(sql, tokens)
  const cursor = new Cursor(sql, tokens, range?.from, range?.end)
  if (second !== undefined || !cursor.accept('PRAGMA')) return undefined
  const pragma = parsePragma(cursor)
  if (pragma.name !== 'foreign_keys' || pragma.schema !== 'main') return undefined
  return { on: pragma.argument === undefined ? undefined : switchesOn(pragma) }
}
