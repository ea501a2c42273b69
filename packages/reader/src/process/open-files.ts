import { Connection } from '../connection.js'
import { FirstOpens } from '../first-opens.js'
import type { DatabaseFile } from '../types.js'

/** The longest value that a result can hold; SQLite's own bound is larger. */
const VALUE_MAX_BYTES = 64 * 1024 * 1024
/** SQLite's page cache for the file that is being read, and for each of the others. */
const CACHE_KIB = { current: 2_000, other: 32 } as const

const isSameState = (a: DatabaseFile, b: DatabaseFile): boolean =>
  a.run === b.run && a.checksum === b.checksum && (a.frames ?? 0) === (b.frames ?? 0)

/** The files that a reader process has open. Opening one costs ten times as much as a short read. The scheduler limits their number. */
export class OpenFiles {
  readonly #byPath = new Map<string, Connection>()
  readonly #firstOpens = new FirstOpens((path) => this.close(path))
  #current: Connection | undefined

  /** Runs a read on a connection to the file. @throws ReadFailure `moved` */
  use<T>(file: DatabaseFile, read: (connection: Connection) => T): T {
    if (file.isReadOnce !== true || this.#byPath.has(file.path)) return read(this.connect(file))
    const connection = new Connection(file, VALUE_MAX_BYTES)
    try {
      return read(connection)
    } finally {
      connection.close()
    }
  }

  /** @throws ReadFailure `moved` */
  connect(file: DatabaseFile): Connection {
    let connection = this.#byPath.get(file.path)
    if (connection === undefined || !isSameState(connection.file, file) || !connection.isCurrent()) {
      this.close(file.path)
      connection = new Connection(file, VALUE_MAX_BYTES, connection)
      this.#byPath.set(file.path, connection)
      this.#firstOpens.onOpened(file.path)
    }
    if (connection !== this.#current) {
      if (this.#current !== undefined) this.#shrink(this.#current)
      this.#current = connection
      connection.limitCache(CACHE_KIB.current)
    }
    return connection
  }

  close(path: string): void {
    const connection = this.#byPath.get(path)
    this.#byPath.delete(path)
    if (connection === this.#current) this.#current = undefined
    connection?.close()
  }

  closeAll(): void {
    for (const path of this.#byPath.keys()) this.close(path)
  }

  /** SQLite reads the schema for this. A fault in it must not fail the read of another database. */
  #shrink(connection: Connection): void {
    try {
      connection.limitCache(CACHE_KIB.other)
    } catch {
      this.close(connection.file.path)
    }
  }
}
