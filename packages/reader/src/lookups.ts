import { LruMap } from '@dbcluster/base'
import type { JsonRows } from '@dbcluster/protocol'
import { Connection } from './connection.js'
import { FirstOpens } from './first-opens.js'
import { openFilesMax } from './open-files-max.js'
import { ReadFailure } from './read-failure.js'
import { readTogether } from './read-together.js'
import { type Times, timed } from './times.js'
import type { DatabaseFile, ReadOutcome, ReadStatement, ReadsJob, ResultLimits } from './types.js'

/** So many files get SQLite's page cache of 2 MB. Further files get a small one, which limits the memory of all together. */
const LARGE_CACHES = 100
const SMALL_CACHE_KIB = 128
/** A reader process reads larger results, because copying them would block this process. */
const LOOKUP_MAX_BYTES = 256 * 1024
/** Of a table of the node that is read in this process. */
const HIDDEN_ROWS_MAX = 1_000
/** How long the transaction on a fixed file stays open. A snapshot of that replica waits for it. */
const KEEP_MS = 500

interface Opened {
  readonly connection: Connection
  /** The file of the last read. If the next read passes the same object, the file is not checked again. */
  file: DatabaseFile
}

/** Runs cheap reads in this process: rows by key, and small tables. */
export class Lookups {
  /** The least recently used file is closed first. */
  readonly #connections = new LruMap<Opened>(openFilesMax(), { onEvict: (opened) => this.#close(opened) })
  readonly #firstOpens = new FirstOpens((path) => this.release(path))
  /** Connections with an open transaction, while reads run together. */
  #together: Set<Connection> | undefined
  /** Connections with an open transaction on a fixed file. */
  readonly #kept = new Set<Connection>()
  #timer: NodeJS.Timeout | undefined

  /**
   * The rows of a cheap statement. Undefined if it is not cheap or cannot run here.
   * @throws ReadFailure `sqlite`, `moved`
   */
  read(file: DatabaseFile, statement: ReadStatement, limits: ResultLimits, times?: Times): JsonRows | undefined {
    return this.#attempt(file, (connection) =>
      connection.isCheap(statement, limits) ? timed(times, 0, () => connection.read(statement, limits)) : undefined,
    )
  }

  /**
   * The outcomes of all statements, if all are cheap and their rows are small together; otherwise undefined.
   * @throws ReadFailure `rows`, `unsupported`, `damaged`, `moved`
   */
  readTogether(job: ReadsJob, times?: Times): readonly ReadOutcome[] | undefined {
    const limits = { ...job.limits, bytesMax: Math.min(job.limits.bytesMax, LOOKUP_MAX_BYTES) }
    return this.#attempt(job.file, (connection) =>
      job.statements.every((statement) => connection.isCheap(statement, limits))
        ? readTogether(connection, { ...job, limits }, times)
        : undefined,
    )
  }

  /** Returns undefined after a failure that a reader process may not have, or reports more exactly. */
  #attempt<T>(file: DatabaseFile, read: (connection: Connection) => T): T | undefined {
    try {
      const connection = this.#connection(file)
      if (this.#together?.has(connection) !== true && !this.#kept.has(connection)) {
        if (file.isFixed === true) this.#keep(connection.begin())
        else this.#together?.add(connection.begin())
        // Under another schema, the read may no longer be cheap.
        connection.refresh()
      }
      return read(connection)
    } catch (error) {
      if (!(error instanceof ReadFailure) || error.reason === 'bytes') return undefined
      if (error.reason === 'moved' || error.reason === 'damaged') this.release(file.path)
      throw error
    }
  }

  /** Lets reads of one file share a transaction: to lock the file costs several times what a lookup does. */
  together(reads: () => void): void {
    this.#together = new Set()
    try {
      reads()
    } finally {
      for (const connection of this.#together) connection.end()
      this.#together = undefined
    }
  }

  /** Changes with each change of the schema. @throws ReadFailure `moved` */
  schemaVersion(file: DatabaseFile): unknown {
    return this.#connection(file).schemaVersion()
  }

  /** The number that `PRAGMA application_id` stores in the file's header. @throws ReadFailure `moved` */
  applicationId(file: DatabaseFile): number {
    return this.#connection(file).applicationId()
  }

  /** The rows of a query on a small table of the node, which holds only numbers; none if the table is missing. @throws ReadFailure */
  hiddenRows(file: DatabaseFile, sql: string): readonly (readonly number[])[] {
    try {
      const limits = { rowsMax: HIDDEN_ROWS_MAX, bytesMax: LOOKUP_MAX_BYTES }
      return JSON.parse(this.#connection(file).read({ sql, params: [] }, limits).rows) as number[][]
    } catch (error) {
      if (error instanceof ReadFailure && error.message.startsWith('no such table')) return []
      throw error
    }
  }

  /** Closes a file. */
  release(path: string): void {
    const opened = this.#connections.peek(path)
    if (opened !== undefined) this.#close(opened)
    this.#connections.delete(path)
  }

  /** Closes all files. */
  close(): void {
    for (const opened of this.#connections.values()) this.#close(opened)
    this.#connections.clear()
  }

  #close({ connection }: Opened): void {
    this.#together?.delete(connection)
    this.#kept.delete(connection)
    connection.close()
  }

  /** Reads over many databases seldom share a turn of the event loop, so each would lock its file. */
  #keep(connection: Connection): void {
    const endAll = (): void => {
      for (const kept of this.#kept) kept.end()
      this.#kept.clear()
      this.#timer = undefined
    }
    this.#timer ??= setTimeout(endAll, KEEP_MS).unref()
    this.#kept.add(connection)
  }

  #connection(file: DatabaseFile): Connection {
    const known = this.#connections.get(file.path)
    if (known !== undefined && this.#isCurrent(known, file)) {
      if (known.file !== file && this.#kept.delete(known.connection)) known.connection.end()
      known.file = file
      return known.connection
    }
    this.release(file.path)
    const connection = new Connection(file, LOOKUP_MAX_BYTES)
    this.#connections.set(file.path, { connection, file })
    if (this.#connections.size > LARGE_CACHES) connection.limitCache(SMALL_CACHE_KIB)
    this.#firstOpens.onOpened(file.path)
    return connection
  }

  #isCurrent({ connection, file }: Opened, wanted: DatabaseFile): boolean {
    return file === wanted || (file.run === wanted.run && connection.isCurrent())
  }
}
