import { mayHaveTwoTexts, printedAsText, REAL_FUNCTIONS } from '@dbcluster/sql'
import type { DatabaseSyncInstance } from '@photostructure/sqlite'
import type { Pointer } from '../wasm/c-api.js'
import { loadModule, SqliteInstance } from '../wasm/instance.js'
import { compile } from '../wasm/statements.js'

const READ_WRITE = 2

/** Makes a function that converts a REAL on the SQLite of private views, which is that of rqlited. It starts at the first call. */
const createWriter = (): ((query: string, real: number) => string) => {
  let engine: { readonly sqlite: SqliteInstance; readonly database: Pointer } | undefined
  const statements = new Map<string, Pointer>()
  return (query, real) => {
    if (engine === undefined) {
      const sqlite = new SqliteInstance(loadModule('views'))
      sqlite.withCopy(':memory:', (name) => sqlite.c.sqlite3_open_v2(name, sqlite.out, READ_WRITE, 0))
      engine = { sqlite, database: sqlite.pointerAt(sqlite.out) }
    }
    const { sqlite, database } = engine
    const statement = statements.get(query) ?? (compile(sqlite, database, query)?.statement as Pointer)
    statements.set(query, statement)
    const { c } = sqlite
    c.sqlite3_reset(statement)
    c.sqlite3_bind_double(statement, 1, real)
    c.sqlite3_step(statement)
    const start = c.sqlite3_column_blob(statement, 0)
    return sqlite.heap.toString('latin1', start, start + c.sqlite3_column_bytes(statement, 0))
  }
}

// It keeps only three statements, which all connections of a process share.
const write = createWriter()

/** A REAL with only one text stays a REAL, so that `DISTINCT` still takes 1.0 for 1. */
const text = (real: number): string | number => (mayHaveTwoTexts(real) ? write("SELECT ? || ''", real) : real)

/** The functions that give a read the texts that rqlited makes of a REAL, by their names. */
export const REAL_TEXTS: ReadonlyMap<string, (real: number) => string | number> = new Map([
  [REAL_FUNCTIONS.text, text],
  [REAL_FUNCTIONS.json, (real) => write('SELECT json_quote(?)', real)],
  [REAL_FUNCTIONS.quote, (real) => write('SELECT quote(?)', real)],
])

/** Gives a connection the functions that `withRealTexts` calls. */
export const addRealTexts = (database: DatabaseSyncInstance): void => {
  const options = { deterministic: true, directOnly: true, useBigIntArguments: true }
  // An operand with a random part can be a REAL at its test, and no REAL at this call.
  for (const [name, convert] of REAL_TEXTS)
    database.function(name, options, (value: unknown) => (typeof value === 'number' ? convert(value) : value))
  database.function(REAL_FUNCTIONS.printed, options, (value: unknown, format: unknown, position: unknown) =>
    typeof value === 'number' && printedAsText(String(format))[Number(position)] === true ? text(value) : value,
  )
}
