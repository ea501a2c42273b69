import { statSync } from 'node:fs'
import { pathToFileURL } from 'node:url'
import { LruMap } from '@dbcluster/base'
import type { JsonRows } from '@dbcluster/protocol'
import { DatabaseSync, type DatabaseSyncInstance, type StatementSyncInstance } from '@photostructure/sqlite'
import { type ExactStatement, ExactStatements, keyOf } from './exact-statements.js'
import { ReadFailure } from './read-failure.js'
import { isSleeping, stampOf, verifyFrames, verifyNow } from './sleeping-files.js'
import type { DatabaseFile, ReadStatement, ResultLimits } from './types.js'
import { boundArguments } from './values.js'

/** Prepared statements that are kept. The least recently used one is evicted first. */
const PREPARED_MAX = 200
/** Longer statements are not kept. This limits the memory of the cache. */
const KEPT_SQL_MAX_CHARS = 8_192
/** How often a statement is tried while the schema keeps changing. */
const TRIES_MAX = 3
/** How long SQLite waits for a lock: rqlited holds one for moments, when it opens or closes the file. */
const BUSY_TIMEOUT_MS = 2_000

/** SQLite then indexes the log in its own memory. Its checkpoint at the close fails on the read-only file, but would sync the log first. */
const WITHOUT_SHARED_INDEX = 'PRAGMA locking_mode=EXCLUSIVE; PRAGMA synchronous=OFF'

interface Prepared extends ExactStatement {
  readonly rowsMax: number
}

/** A read-only connection to the SQLite file of a running rqlited. Every call is synchronous. */
export class Connection {
  readonly file: DatabaseFile
  readonly #database: DatabaseSyncInstance
  readonly #inode: number
  /** Of a file with a checksum, from before it was verified. */
  readonly #stamp: string | undefined
  /** The same of its write-ahead log, if the state has frames. */
  readonly #walStamp: string | undefined
  readonly #valueMaxBytes: number
  readonly #version: StatementSyncInstance
  readonly #begin: StatementSyncInstance
  readonly #end: StatementSyncInstance
  readonly #statements: ExactStatements
  readonly #prepared = new LruMap<Prepared>(PREPARED_MAX)
  #schemaVersion: unknown
  /** Whether the transaction of {@link begin} has found that version. It cannot see another one. */
  #isSchemaChecked = false

  /**
   * Opens the file. Its rqlited must have answered a query before: until then it may still replace the file.
   * A file with a checksum is read whole first. `FileReader.verify` does that for a large one without blocking.
   * @param valueMaxBytes values and results beyond this fail with `bytes`
   * @param earlier the last connection to this path. Its pass over the main file still counts if that is unchanged
   * @throws ReadFailure `moved` when the file is not there, or not the file that rqlited writes; `damaged`
   */
  constructor(file: DatabaseFile, valueMaxBytes: number, earlier?: Connection) {
    this.file = file
    if (isSleeping(file)) {
      this.#stamp = stampOf(file.path).stamp
      if (earlier?.file.checksum !== file.checksum || earlier.#stamp !== this.#stamp) verifyNow(file)
    }
    // SQLite would stop at a damaged frame without an error, and would delete a log without a sound commit.
    if (file.frames) this.#walStamp = verifyFrames(file)
    this.#inode = inodeOf(file.path)
    this.#valueMaxBytes = valueMaxBytes
    this.#database = open(file, valueMaxBytes)
    this.#statements = new ExactStatements(this.#database)
    try {
      if (file.frames) this.#database.exec(WITHOUT_SHARED_INDEX)
      // Only a read opens the write-ahead log. Without one this file is not, or no longer, the file that rqlited writes.
      const [mode] = this.#row('PRAGMA journal_mode')
      this.#row('SELECT count(*) FROM sqlite_schema')
      if ((mode !== 'wal' && !file.isImmutable) || inodeOf(file.path) !== this.#inode) throw movedError(file)
      if (file.frames) verifyFrames(file, this.#walStamp)
      this.#version = this.#database.prepare('PRAGMA schema_version')
      this.#begin = this.#database.prepare('BEGIN')
      // COMMIT would fail after a read that met a damaged page.
      this.#end = this.#database.prepare('ROLLBACK')
      this.#reloadSchema()
    } catch (error) {
      this.#database.close()
      throw MACHINE_FAULT.test(messageOf(error)) || FILE_IS_GONE.test(messageOf(error)) ? readFailure(error) : error
    }
  }

  /** Whether the path still leads to the file that is open. rqlited replaces it when it installs a snapshot. A verified file must be unchanged. */
  isCurrent(): boolean {
    try {
      const { path } = this.file
      if (this.#walStamp !== undefined && stampOf(`${path}-wal`).stamp !== this.#walStamp) return false
      return this.#stamp === undefined ? inodeOf(path) === this.#inode : stampOf(path).stamp === this.#stamp
    } catch {
      return false
    }
  }

  /** Limits the pages that SQLite keeps in memory. */
  limitCache(kibibytes: number): void {
    this.#database.exec(`PRAGMA cache_size = ${-kibibytes}`)
  }

  /** Reads see the database as it is at the first of them, until {@link end}. */
  begin(): this {
    this.#begin.run()
    this.#isSchemaChecked = false
    return this
  }

  /** Idempotent: some errors end the transaction, too. */
  end(): void {
    if (this.#database.isTransaction) this.#end.run()
  }

  /** @throws ReadFailure `sqlite`, `rows`, `bytes`, `unsupported`, `moved` */
  read(statement: ReadStatement, limits: ResultLimits): JsonRows {
    const bound = boundArguments(statement)
    const own = { rowsMax: limits.rowsMax, bytesMax: Math.min(limits.bytesMax, this.#valueMaxBytes) }
    for (let tries = 1; ; tries += 1) {
      let failure: unknown
      let result: JsonRows | undefined
      try {
        result =
          statement.describesOnly === true
            ? this.#statements.describe(statement.sql)
            : this.#statements.run(this.#prepare(statement, limits), bound, own)
        if (this.#isSchemaChecked && this.#database.isTransaction) return result
      } catch (error) {
        failure = error
      }
      // Column names are those of the schema that the statement was prepared for, and PRAGMAs answer from the schema that
      // the connection remembers. Both hold if the schema is still the same after the read.
      const isSame = this.#currentSchemaVersion() === this.#schemaVersion
      this.#isSchemaChecked = isSame
      if (isSame && result !== undefined) return result
      if (isSame) throw readFailure(failure)
      if (tries === TRIES_MAX) throw movedError(this.file)
      this.#reloadSchema()
    }
  }

  /** Closes the file, and ends an open transaction. */
  close(): void {
    this.#prepared.clear()
    this.#database.close()
  }

  #prepare(statement: ReadStatement, { rowsMax }: ResultLimits): Prepared {
    const key = keyOf(statement)
    const known = this.#prepared.get(key)
    if (known?.rowsMax === rowsMax) return known
    const prepared: Prepared = { ...this.#statements.prepare(statement, rowsMax), rowsMax }
    if (statement.sql.length <= KEPT_SQL_MAX_CHARS) this.#prepared.set(key, prepared)
    return prepared
  }

  /**
   * Reading `sqlite_schema` makes the connection notice that the schema has changed. The version is read first, so that a change
   * between the two reads causes another reload.
   */
  #reloadSchema(): void {
    this.#prepared.clear()
    this.#statements.forgetSchema()
    const version = this.#currentSchemaVersion()
    this.#row('SELECT count(*) FROM sqlite_schema')
    this.#schemaVersion = version
  }

  #currentSchemaVersion(): unknown {
    return (this.#version.get() as unknown as readonly unknown[] | undefined)?.[0]
  }

  #row(sql: string): readonly unknown[] {
    return (this.#database.prepare(sql).all() as unknown as readonly (readonly unknown[])[])[0] ?? []
  }
}

/** Opens a file for one read, in this process. @throws ReadFailure */
export const readOnce = (file: DatabaseFile, statement: ReadStatement, limits: ResultLimits): JsonRows => {
  const connection = new Connection(file, limits.bytesMax)
  try {
    return connection.read(statement, limits)
  } finally {
    connection.close()
  }
}

/**
 * Lets SQLite rebuild the index of a file's write-ahead log, unless a process has the file open. After a crash of the machine, the
 * index may lack commits. @throws ReadFailure
 */
export const checkWalIndex = (path: string): void => {
  const database = open({ path, run: '' }, 1_024)
  try {
    database.exec('PRAGMA schema_version')
  } catch (error) {
    throw readFailure(error)
  } finally {
    database.close()
  }
}

const open = ({ path, isImmutable, frames }: DatabaseFile, valueMaxBytes: number): DatabaseSyncInstance => {
  const options = frames ? 'vfs=unix-none&mode=ro' : isImmutable && 'immutable=1'
  try {
    return new DatabaseSync(options ? `${pathToFileURL(path)}?${options}` : path, {
      readOnly: true,
      // That mode only restricts writes, and would refuse some schemas that rqlited accepts.
      defensive: false,
      returnArrays: true,
      // SQL still cannot load one. Only `addFastDistances` enables that, for a moment.
      allowExtension: true,
      timeout: BUSY_TIMEOUT_MS,
      // rqlited's SQLite takes "text" for a string where no column has that name.
      enableDoubleQuotedStringLiterals: true,
      // A read-only connection could still attach another tenant's file, and VACUUM INTO any path.
      limits: { attach: 0, length: valueMaxBytes },
    })
  } catch (cause) {
    throw new ReadFailure('moved', `${path} cannot be opened: ${messageOf(cause)}`)
  }
}

/** `stat` only: to open and close the file in this process would drop SQLite's locks on it. */
const inodeOf = (path: string): number => {
  try {
    return statSync(path).ino
  } catch (cause) {
    throw new ReadFailure('moved', `${path} cannot be found: ${messageOf(cause)}`)
  }
}

/** By shape and not `instanceof`: the binding's errors may come from another realm. */
const messageOf = (error: unknown): string =>
  typeof error === 'object' && error !== null && 'message' in error ? String(error.message) : String(error)

/** What SQLite says when the file under an open connection was replaced or cut. */
const FILE_IS_GONE = /^(?:disk I\/O error|unable to open database file|locking protocol)/

/** What SQLite says when it gets no memory, or no room for a temporary file. */
const MACHINE_FAULT = /^(?:out of memory|database or disk is full)$/

/** SQLite's error as a failure of a read. */
export const readFailure = (error: unknown): ReadFailure => {
  if (error instanceof ReadFailure) return error
  const message = messageOf(error)
  if (message === 'string or blob too big') return new ReadFailure('bytes', message)
  if (message.startsWith('database disk image is malformed')) return new ReadFailure('damaged', message)
  if (MACHINE_FAULT.test(message)) return new ReadFailure('unavailable', message)
  return new ReadFailure(FILE_IS_GONE.test(message) ? 'moved' : 'sqlite', message)
}

const movedError = ({ path }: DatabaseFile): ReadFailure =>
  new ReadFailure('moved', `rqlited has replaced ${path}, or is about to`)
