import { pathToFileURL } from 'node:url'
import { DatabaseSync, type DatabaseSyncInstance, type DatabaseSyncOptions } from '@photostructure/sqlite'

export type Database = DatabaseSyncInstance

/** How long SQLite waits for a lock: rqlited holds one for moments, when it opens or closes the file. */
const BUSY_TIMEOUT_MS = 5_000

/**
 * Opens a database for one job. Foreign keys are off, as in the program `sqlite3`. SQLite does not sync
 * the file: no copy is needed after its node stops, and a sync would delay the writes of all other databases.
 */
export const openDatabase = (path: string, options: DatabaseSyncOptions = {}): Database => {
  const database = new DatabaseSync(path, {
    returnArrays: true,
    readBigInts: true,
    enableForeignKeyConstraints: false,
    // rqlited's SQLite takes "text" for a string where no column has that name.
    enableDoubleQuotedStringLiterals: true,
    // That mode only restricts writes, and refuses some schemas that rqlited accepts.
    defensive: options.readOnly !== true,
    timeout: BUSY_TIMEOUT_MS,
    ...options,
  })
  database.exec('PRAGMA synchronous = OFF')
  return database
}

/** The name under which SQLite takes no locks on a file, and ignores its write-ahead log. */
export const immutable = (path: string): string => `${pathToFileURL(path).href}?immutable=1`

/** Opens a file that nobody writes, and that may be hostile. It needs no locks, and no log beside it. */
export const openCopy = (path: string, { defensive = false } = {}): Database => {
  const database = openDatabase(immutable(path), { readOnly: true, defensive })
  database.exec('PRAGMA trusted_schema = OFF')
  return database
}

/** All rows of a query, as arrays. */
export const rowsOf = <Row extends readonly unknown[]>(
  database: Database,
  sql: string,
  ...values: unknown[]
): readonly Row[] => database.prepare(sql).all(...values) as unknown as readonly Row[]

/** The first value of a query. */
export const firstValue = (database: Database, sql: string): unknown => rowsOf(database, sql)[0]?.[0]
