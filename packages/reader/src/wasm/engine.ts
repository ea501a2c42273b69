import type { Pointer } from './c-api.js'
import { installFileSystem, type SqliteFile } from './file-system.js'
import { SqliteInstance } from './instance.js'

/** What SQLite calls while it runs a statement. */
export interface Work {
  /** Whether the statement must end. */
  isLate(): boolean
  /** An empty file for a journal, a sort or a temporary table. @default SQLite gets none */
  openTemporary?(): SqliteFile
  /** Takes the error of a file. SQLite only sees an I/O error. */
  onFailure?(error: unknown): void
  /** While it is true, all reads and writes fail. */
  readonly hasFailed?: boolean
}

/** The options of a connection that may write. It gets those of rqlited's SQLite. */
export interface WriterOptions {
  readonly foreignKeys: boolean
}

/** https://sqlite.org/c3ref/constlist.html */
const OPEN = { readOnly: 1, readWrite: 2 } as const
const CONFIG = { foreignKeys: 1002, stablePlans: 1007, quotedTextsInDml: 1013, quotedTextsInDdl: 1014 } as const
const LIMIT_ATTACHED = 7

/** The driver of SQLite's builds for WebAssembly. Its connections read files of ours, and it runs one statement at a time. */
export class Engine<W extends Work> {
  readonly sqlite: SqliteInstance
  /** Set it before each call of SQLite. */
  work!: W
  readonly #onProgress: Pointer
  #opening: SqliteFile | undefined

  constructor(module: WebAssembly.Module) {
    this.sqlite = new SqliteInstance(module)
    this.#onProgress = this.sqlite.addressOf('i', () => Number(this.work.isLate()))
    installFileSystem(this.sqlite, {
      open: (isDatabase) => (isDatabase ? this.#opening : this.work.openTemporary?.()),
      hasFailed: () => this.work.hasFailed === true,
      onFailure: (error) => this.work.onFailure?.(error),
    })
  }

  /** Opens a connection to a file, or to an empty database in memory. @param writer @default it is read-only */
  open(file: SqliteFile | ':memory:', writer?: WriterOptions): Pointer {
    const { sqlite } = this
    const flags = writer === undefined ? OPEN.readOnly : OPEN.readWrite
    this.#opening = file === ':memory:' ? undefined : file
    sqlite.withCopy(file === ':memory:' ? file : 'file', (name) => sqlite.c.sqlite3_open_v2(name, sqlite.out, flags, 0))
    this.#opening = undefined
    const database = sqlite.pointerAt(sqlite.out)
    const set = (option: number, isOn: boolean): number =>
      sqlite.c.sqlite3__wasm_db_config_ip(database, option, Number(isOn), 0)
    set(CONFIG.quotedTextsInDml, true)
    set(CONFIG.quotedTextsInDdl, true)
    set(CONFIG.foreignKeys, writer?.foreignKeys === true)
    // Without stable plans, SQLite compiles a statement with `LIMIT ?` again for each run. But a writer must choose rqlited's plans.
    set(CONFIG.stablePlans, writer === undefined)
    sqlite.c.sqlite3_limit(database, LIMIT_ATTACHED, 0)
    return database
  }

  /** Lets a connection call {@link Work.isLate} after so many instructions. */
  checkEvery(database: Pointer, instructions: number): void {
    this.sqlite.c.sqlite3_progress_handler(database, instructions, this.#onProgress, 0)
  }
}
