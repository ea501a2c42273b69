import type { Settings } from '@dbcluster/protocol'
import { DatabaseSync } from '@photostructure/sqlite'
import type { Read } from '../dump.js'

/** What the model expects of one database. */
export interface State {
  /** The statements that give its rows on plain SQLite. None: it is empty. */
  readonly script: readonly string[]
  readonly foreignKeys: boolean
  readonly settings: Settings
}

/** The settings of a new database. */
export const NO_SETTINGS: Settings = {
  hibernation_timeout: null,
  max_size: null,
  read_only: false,
  protected: false,
  integer_arguments: false,
  expires_at: null,
  labels: {},
}

/** The states of a database with new data. The node that makes it decides about foreign keys, and the nodes differ in that. */
export const newStates = (script: readonly string[]): readonly State[] =>
  [true, false].map((foreignKeys) => ({ script, foreignKeys, settings: NO_SETTINGS }))

/** Whether a database exists and has tables. */
export const isFilled = (state: State | undefined): state is State => state !== undefined && state.script.length > 0

/** The state after a transaction. Undefined if plain SQLite refuses one of its statements. */
export const commit = (state: State, statements: readonly string[]): State | undefined => {
  const plain = openPlain(state)
  try {
    for (const sql of statements) plain.exec(sql)
    return { ...state, script: [...state.script, ...statements] }
  } catch {
    return undefined
  } finally {
    plain.close()
  }
}

/** What {@link describe} gives for a database in this state. An absent database has no lines. */
export const expectedLines = async (state: State | undefined): Promise<readonly string[]> => {
  if (state === undefined) return []
  const plain = openPlain(state)
  const read: Read = async (sql) => plain.prepare(sql).all() as unknown as readonly (readonly unknown[])[]
  return describe(read, state.settings).finally(() => plain.close())
}

/** It leaves out the hash and the time of a migration. */
const SCHEMA = `SELECT type, name, (
    SELECT group_concat(c.name) FROM pragma_table_info(m.name) AS c WHERE c.name NOT IN ('sha256', 'applied_at')
  ) FROM sqlite_schema AS m WHERE name NOT LIKE 'sqlite%'`

/** A database as sorted lines: one for each setting, schema object and row. */
export const describe = async (read: Read, { labels, ...settings }: Settings): Promise<readonly string[]> => {
  const [schema, foreignKeys] = await Promise.all([read(SCHEMA), read('PRAGMA foreign_keys')])
  const selects = schema
    .filter(([type]) => type === 'table')
    .map(([, table, columns]) => `SELECT '${table}', json_array(${columns}) FROM ${table}`)
  return [
    ...Object.entries({ ...settings, foreign_keys: foreignKeys }),
    ...Object.entries(labels).map((label) => ['label', ...label]),
    ...schema,
    ...(selects.length === 0 ? [] : await read(selects.join(' UNION ALL '))),
  ]
    .map((words) => words.join(' ').trim())
    .sort()
}

const openPlain = ({ script, foreignKeys }: State) => {
  const plain = new DatabaseSync(':memory:', { returnArrays: true, enableForeignKeyConstraints: foreignKeys })
  for (const sql of script) plain.exec(sql)
  return plain
}
