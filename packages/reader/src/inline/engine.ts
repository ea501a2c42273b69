import { DATABASE_HEADER } from '@dbcluster/base'
import { REAL_TEXTS } from '../functions/real-texts.js'
import { SqliteInstance } from '../wasm/instance.js'
import type { Pointer } from '../wasm/sqlite-memory.js'
import { execute, TRANSIENT } from '../wasm/statements.js'
import { Budget } from './budget.js'
import type { PageSource } from './page-source.js'

/** https://sqlite.org/c3ref/constlist.html */
const [OK, IO_ERROR, NOT_FOUND, CANNOT_OPEN] = [0, 10, 12, 14]
const OPEN = { readOnly: 1, readWrite: 2, mainDatabase: 0x100 } as const
const CONFIG = { foreignKeys: 1002, stablePlans: 1007, quotedTextsInDml: 1013, quotedTextsInDdl: 1014 } as const
/** UTF-8, deterministic, and not for definitions. */
const FUNCTION_FLAGS = 0x1 | 0x800 | 0x80000
/** The offsets of functions in `sqlite3_vfs`. */
const VFS = { xOpen: 24, xAccess: 32, xFullPathname: 36 } as const

/** V8 compiles each function of SQLite at its first call. This calls the usual ones, so that no read spends its budget on that. */
const WARM_UP = `CREATE TABLE t (id INTEGER PRIMARY KEY, a TEXT NOT NULL DEFAULT '' REFERENCES t, b, UNIQUE (a, b));
  INSERT INTO t VALUES (1, 'a', 1.5), (2, 'b', 2); EXPLAIN SELECT 1; SELECT json_group_array(sql), max(type = 'view') FROM sqlite_schema;
  UPDATE t SET b = b + 1 WHERE id = 1 RETURNING b; DELETE FROM t WHERE id = 3;
  SELECT t.*, count(*), (SELECT max(id) FROM t) FROM t LEFT JOIN t AS u ON u.a = t.a WHERE t.id IN (1, 2) GROUP BY t.b ORDER BY 3 LIMIT 1`

/** The SQLite of the calling process. It reads one file at a time, writes none, and ends when its budget is spent. */
export class InlineEngine {
  readonly sqlite: SqliteInstance
  readonly budget = new Budget()
  /** Whether SQLite has read the file since {@link workOn}, and not only its cache. */
  hasReadPages = false
  /** Grows with each text that a connection keeps. */
  keptBytes = 0
  readonly #onProgress: Pointer
  readonly #realTexts = new Map<string, Pointer>()
  #file: PageSource | undefined

  constructor(module: WebAssembly.Module) {
    this.sqlite = new SqliteInstance(module)
    this.#onProgress = this.sqlite.addressOf('i', () => Number(this.budget.check()))
    this.#installFileSystem()
    for (const [name, convert] of REAL_TEXTS) this.#realTexts.set(name, this.#functionOf(convert))
    const database = this.#open(':memory:', OPEN.readWrite)
    execute(this.sqlite, database, WARM_UP)
    this.sqlite.c.sqlite3_close_v2(database)
  }

  /** Whether this engine has to be replaced. */
  get isBroken(): boolean {
    return this.sqlite.lacks.isOutOfMemory || this.sqlite.hasOverflowed
  }

  /** Directs SQLite's reads to this file from now on. */
  workOn(file: PageSource): void {
    this.#file = file
    this.hasReadPages = false
  }

  /** Opens a connection to that file, with the options of reader processes. @param view gives it those of rqlited instead */
  connect(view?: { readonly foreignKeys: boolean }): Pointer {
    const database = this.#open('file', view === undefined ? OPEN.readOnly : OPEN.readWrite)
    const set = (option: number, isOn: boolean): number =>
      this.sqlite.c.sqlite3__wasm_db_config_ip(database, option, Number(isOn), 0)
    set(CONFIG.quotedTextsInDml, true)
    set(CONFIG.quotedTextsInDdl, true)
    set(CONFIG.foreignKeys, view?.foreignKeys === true)
    // Without stable plans, SQLite compiles a statement with `LIMIT ?` again for each run. But a view must choose rqlited's plans.
    set(CONFIG.stablePlans, view === undefined)
    for (const [name, address] of view === undefined ? this.#realTexts : []) {
      const { c } = this.sqlite
      this.sqlite.withCopy(name, (text) =>
        c.sqlite3_create_function(database, text, 1, FUNCTION_FLAGS, 0, address, 0, 0),
      )
    }
    return database
  }

  /** Lets a connection check the budget after so many instructions. */
  checkEvery(database: Pointer, instructions: number): void {
    this.sqlite.c.sqlite3_progress_handler(database, instructions, this.#onProgress, 0)
  }

  /** The address of a function of SQL that takes one REAL. */
  #functionOf(convert: (real: number) => string | number): Pointer {
    const { sqlite } = this
    const { c } = sqlite
    return sqlite.addressOf('iiiv', (context: Pointer, _: number, values: Pointer) => {
      const result = convert(c.sqlite3_value_double(sqlite.pointerAt(values)))
      if (typeof result === 'number') c.sqlite3_result_double(context, result)
      else sqlite.withCopy(result, (text, bytes) => c.sqlite3_result_text(context, text, bytes, TRANSIENT))
    })
  }

  #open(name: string, flags: number): Pointer {
    const { sqlite } = this
    sqlite.withCopy(name, (text) => sqlite.c.sqlite3_open_v2(text, sqlite.out, flags, 0))
    return sqlite.pointerAt(sqlite.out)
  }

  /** One instruction can read many pages, so each page checks the budget too. */
  readonly #read = (_: Pointer, address: Pointer, length: number, offset: bigint): number => {
    const [file, at] = [this.#file as PageSource, Number(offset)]
    const target = new Uint8Array(this.sqlite.heap.buffer, address, length)
    if (at + length > DATABASE_HEADER.bytes) {
      this.hasReadPages = true
      try {
        if (this.budget.check() || !file.read(target, at)) return IO_ERROR
      } catch {
        return IO_ERROR
      }
    }
    if (at < DATABASE_HEADER.bytes) file.header.copy(target, 0, at)
    return OK
  }

  /** Changes the default file system (https://sqlite.org/vfs.html), which keeps its clock. Sorts and temporary tables stay in memory. */
  #installFileSystem(): void {
    const { sqlite } = this
    const store = (address: Pointer, value: number): number => {
      if (address !== 0) sqlite.heap.writeUInt32LE(value, address)
      return OK
    }
    const [ok, okWithArgument] = [sqlite.addressOf('i', () => OK), sqlite.addressOf('ii', () => OK)]
    const methods = Object.values({
      iVersion: 1,
      xClose: ok,
      xRead: sqlite.addressOf('iiij', this.#read),
      xWrite: sqlite.addressOf('iiij', () => IO_ERROR),
      xTruncate: sqlite.addressOf('ij', () => IO_ERROR),
      xSync: okWithArgument,
      xFileSize: sqlite.addressOf('ii', (_: Pointer, out: Pointer) => {
        sqlite.heap.writeBigInt64LE(BigInt((this.#file as PageSource).bytes), out)
        return OK
      }),
      xLock: okWithArgument,
      xUnlock: okWithArgument,
      xCheckReservedLock: 0,
      xFileControl: sqlite.addressOf('iii', () => NOT_FOUND),
      xSectorSize: ok,
      xDeviceCharacteristics: ok,
    })
    const io = sqlite.allocate(4 * methods.length)
    for (const [at, value] of methods.entries()) store(io + 4 * at, value)

    const open = (...[, , id, flags, out]: readonly [Pointer, Pointer, Pointer, number, Pointer]): number => {
      const isDatabase = (flags & OPEN.mainDatabase) !== 0
      store(id, isDatabase ? io : 0)
      return isDatabase ? store(out, flags) : CANNOT_OPEN
    }
    const exists = (...[, , , out]: readonly [Pointer, Pointer, number, Pointer]): number => store(out, 0)
    const fullPath = (...[, , , out]: readonly [Pointer, Pointer, number, Pointer]): number =>
      store(out, '/'.charCodeAt(0))
    const vfs = sqlite.c.sqlite3_vfs_find(0)
    store(vfs + VFS.xOpen, sqlite.addressOf('iiiii', open))
    store(vfs + VFS.xAccess, sqlite.addressOf('iiii', exists))
    store(vfs + VFS.xFullPathname, sqlite.addressOf('iiii', fullPath))
  }
}
