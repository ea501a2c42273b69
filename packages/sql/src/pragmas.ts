import { NO_EFFECT } from './connection-pragmas.js'
import type { Cursor } from './cursor.js'
import { asciiLower } from './identifier.js'
import { parsePragma } from './pragma-syntax.js'
import { refusal } from './refusals.js'
import { SEAL_PRAGMA } from './seal.js'

/** What may follow the name of an allowed PRAGMA: nothing, or one argument. */
type ArgumentShape = 'none' | 'optional' | 'sets'

/**
 * The PRAGMAs that SQLite runs (https://sqlite.org/pragma.html). Those of shape `none` would set something if they had an
 * argument, and those of shape `sets` may do so: what they set belongs to the database or to a transaction, and is the same on every
 * replica. `database_list` is not here: it shows paths of the host.
 */
const ALLOWED: ReadonlyMap<string, ArgumentShape> = new Map<string, ArgumentShape>([
  ['application_id', 'sets'],
  ['auto_vacuum', 'none'],
  ['collation_list', 'none'],
  ['compile_options', 'none'],
  ['defer_foreign_keys', 'sets'],
  ['encoding', 'none'],
  ['foreign_key_check', 'optional'],
  ['foreign_key_list', 'optional'],
  ['foreign_keys', 'none'],
  ['freelist_count', 'none'],
  ['function_list', 'none'],
  ['index_info', 'optional'],
  ['index_list', 'optional'],
  ['index_xinfo', 'optional'],
  ['integrity_check', 'optional'],
  ['journal_size_limit', 'none'],
  ['module_list', 'none'],
  ['page_count', 'none'],
  ['page_size', 'none'],
  ['pragma_list', 'none'],
  ['quick_check', 'optional'],
  ['schema_version', 'none'],
  ['table_info', 'optional'],
  ['table_list', 'optional'],
  ['table_xinfo', 'optional'],
  ['user_version', 'sets'],
])

const HINT = `these PRAGMAs work here: ${[...ALLOWED.keys()].join(', ')}. Those that only tune a connection are accepted, and have no effect`

/** For PRAGMAs that people are used to: another way. */
const OTHER_WAYS: ReadonlyMap<string, string> = new Map([
  ['data_version', 'it compares connections, and clients share them here: keep a counter in a table'],
  ['database_list', 'it shows paths of the host. There is one database, and its name is main'],
  ['max_page_count', 'the limit would hold for one replica only: leave this PRAGMA out'],
  ['schema_version', 'SQLite sets it. Keep your own number in PRAGMA user_version'],
])

/**
 * Whether the table-valued function `pragma_…` of this name only looks. It takes its argument as data and never sets
 * anything, but some act (`pragma_optimize`) and some show paths.
 */
export const isAllowedPragmaFunction = (name: string): boolean => ALLOWED.has(asciiLower(name).slice('pragma_'.length))

/**
 * Reads the rest of a PRAGMA, whose keyword has been passed.
 * @returns whether it sets something
 * @throws DbClusterError `SQL_FORBIDDEN`, `SQL_ERROR`
 */
export const readPragma = (cursor: Cursor): boolean => {
  const { schema, name, argument, offset } = parsePragma(cursor)
  if (name === SEAL_PRAGMA && argument !== undefined) return true
  const shape = name === NO_EFFECT ? 'none' : ALLOWED.get(name)
  const hint = OTHER_WAYS.get(name) ?? HINT
  if (schema !== 'main') {
    throw refusal('SQL_FORBIDDEN', 'a PRAGMA may only name the schema main', 'leave the schema out', offset)
  }
  if (shape === undefined) throw refusal('SQL_FORBIDDEN', `PRAGMA ${name.slice(0, 64)} is not allowed`, hint, offset)
  if (argument === undefined) return false
  if (shape === 'none') throw refusal('SQL_FORBIDDEN', `PRAGMA ${name} can be read here, not set`, hint, offset)
  return shape === 'sets'
}
