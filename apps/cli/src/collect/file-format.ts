import { closeSync, openSync, readSync, statSync } from 'node:fs'
import { DbClusterError } from '@dbcluster/protocol'
import { DatabaseSync, type DatabaseSyncInstance } from '@photostructure/sqlite'

/** What a file collects. The file refuses a run in which any of these differs. */
export interface Subject {
  readonly app: string
  /** The selection, as `describeSelection` writes it. */
  readonly selection: string
  readonly sql: string
  readonly table: string
}

/** The one row of `dbcluster_collect`. */
export interface FileHeader extends Subject {
  /** The columns of the result, as JSON. Null until a database has given a result. */
  readonly columns: string | null
}

const FORMAT = 1
/** `dbcc` in ASCII. */
const APPLICATION_ID = 0x64626363
const APPLICATION_ID_OFFSET = 68
const MAGIC = 'SQLite format 3\0'

/** How long a write waits for another program that writes, such as a `CREATE INDEX` of the user. */
export const BUSY_TIMEOUT_MS = 60_000

/** The README of this package describes these tables for users. */
const SCHEMA = `
  PRAGMA application_id = ${APPLICATION_ID};
  CREATE TABLE dbcluster_collect (
    format INTEGER NOT NULL, app TEXT NOT NULL, selection TEXT NOT NULL, sql TEXT NOT NULL, table_name TEXT NOT NULL, columns TEXT,
    is_complete INTEGER NOT NULL DEFAULT 0, updated_at TEXT, needs_vacuum INTEGER NOT NULL DEFAULT 0);
  CREATE TABLE dbcluster_databases (database TEXT PRIMARY KEY, position TEXT NOT NULL, other_columns TEXT) WITHOUT ROWID;
  CREATE TABLE dbcluster_errors (database TEXT PRIMARY KEY, kind TEXT NOT NULL, code TEXT NOT NULL, message TEXT NOT NULL) WITHOUT ROWID;`

/**
 * Whether `path` is a file of `db collect`. False if the file is missing or empty.
 * This reads the header without SQLite, because SQLite may write to a file that it opens. Call it before this process opens the file:
 * closing a descriptor releases the locks of the process.
 * @throws DbClusterError `FILE_INVALID` for any other file
 */
export const isCollected = (path: string): boolean => {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats === undefined || (stats.isFile() && stats.size === 0)) return false
  const header = Buffer.alloc(APPLICATION_ID_OFFSET + 4)
  if (stats.isFile()) {
    const descriptor = openSync(path, 'r')
    try {
      readSync(descriptor, header, 0, header.length, 0)
    } finally {
      closeSync(descriptor)
    }
  }
  const isSqlite = header.toString('latin1', 0, MAGIC.length) === MAGIC
  if (isSqlite && header.readUInt32BE(APPLICATION_ID_OFFSET) === APPLICATION_ID) return true
  const what = isSqlite
    ? 'a SQLite file that `dbcluster db collect` did not make'
    : stats.isDirectory()
      ? 'a directory'
      : 'not a SQLite file'
  throw new DbClusterError('FILE_INVALID', `${path} is ${what}`, { hint: 'give --into the name of a new file' })
}

/** Opens the file. A new one is for its owner only, because it has the rows of many customers. */
export const openFile = (path: string): DatabaseSyncInstance => {
  closeSync(openSync(path, 'a', 0o600))
  const file = new DatabaseSync(path, { timeout: BUSY_TIMEOUT_MS, enableForeignKeyConstraints: false })
  try {
    file.exec('PRAGMA secure_delete = ON; PRAGMA synchronous = NORMAL')
    return file
  } catch (error) {
    file.close()
    throw error
  }
}

/**
 * Returns the header of a file that has rows of `subject`. Returns undefined if no database has given a result yet:
 * such a file takes any query, so that the user can correct a mistake.
 * @throws DbClusterError `CONFLICT` for a file of another subject, `FILE_INVALID` for another format
 */
export const readHeader = (file: DatabaseSyncInstance, path: string, subject: Subject): FileHeader | undefined => {
  if (isEmpty(file)) return undefined
  const row = file.prepare('SELECT * FROM dbcluster_collect').get()
  if (row?.format !== FORMAT) {
    throw new DbClusterError(
      'FILE_INVALID',
      `${path} has the format ${row?.format}, and this release knows ${FORMAT}`,
      {
        hint: 'use the release of dbcluster that made the file, or give --into the name of a new file',
      },
    )
  }
  const header = { ...row, table: row.table_name } as FileHeader
  if (header.columns === null) return undefined
  for (const [field, what] of DIFFERENCES) {
    if (header[field] === subject[field]) continue
    throw new DbClusterError('CONFLICT', `${path} was collected ${what}: ${header[field]}`, {
      hint: 'give --into the name of a new file, or delete this one to begin again',
    })
  }
  return header
}

const DIFFERENCES = [
  ['app', 'from another application'],
  ['sql', 'with another query'],
  ['selection', 'from another selection'],
  ['table', 'into another table'],
] as const

/** Prepares a file without results for `subject`. */
export const beginFile = (file: DatabaseSyncInstance, { app, selection, sql, table }: Subject): void => {
  file.exec('BEGIN IMMEDIATE')
  if (isEmpty(file)) file.exec(SCHEMA)
  file.exec('DELETE FROM dbcluster_collect; DELETE FROM dbcluster_databases; DELETE FROM dbcluster_errors')
  file
    .prepare('INSERT INTO dbcluster_collect (format, app, selection, sql, table_name) VALUES (?, ?, ?, ?, ?)')
    .run(FORMAT, app, selection, sql, table)
  // With a write-ahead log, readers and the collector never wait for each other.
  // The mode changes after the commit, because `isCollected` needs the application id in the main file.
  file.exec('COMMIT; PRAGMA journal_mode = WAL')
}

const isEmpty = (file: DatabaseSyncInstance): boolean => file.prepare('SELECT 1 FROM sqlite_schema').get() === undefined
