import type { Pointer } from '../../wasm/sqlite-memory.js'
import { createOptionalFunctions } from './optional-functions.js'
import { createStandIn, STAND_IN_FUNCTIONS, STAND_IN_MODULES } from './stand-in-tables.js'
import { installViewVfs, type ViewFiles } from './view-vfs.js'
import type { WasmSqlite } from './wasm-sqlite.js'

/** What SQLite calls while it works for a view. */
export interface ViewCallbacks extends ViewFiles {
  /** Whether the running statement must end. */
  isLate(): boolean
  /** A statement has used a table that is only a stand-in. */
  onStandIn(): void
}

/** Modules that only this build has. */
const EXTRA_MODULES = ['sqlite_dbpage', 'sqlite_stmt', 'bytecode', 'tables_used']
/** Instructions of SQLite between two checks of the time: less than a millisecond. */
const CHECK_INSTRUCTIONS = 2_000

/** The SQLite of one process. It works for one view at a time. */
export class ViewEngine {
  readonly sqlite: WasmSqlite
  readonly #standIn: Pointer
  readonly #onProgress: Pointer
  readonly #addFunctions: (database: Pointer) => void
  #running: ViewCallbacks | undefined

  constructor(sqlite: WasmSqlite) {
    const running = (): ViewCallbacks => this.#running as ViewCallbacks
    this.sqlite = sqlite
    installViewVfs(sqlite, running)
    this.#standIn = createStandIn(sqlite, () => running().onStandIn())
    this.#addFunctions = createOptionalFunctions(sqlite)
    this.#onProgress = sqlite.library.wasm.installFunction('i(p)', () => Number(running().isLate()))
  }

  /** Directs SQLite's calls to this view from now on. */
  workFor(view: ViewCallbacks): void {
    this.#running = view
  }

  /** Opens the database of that view, with the options of rqlited's SQLite. */
  connect(foreignKeys: boolean): Pointer {
    const { sqlite } = this
    const [{ c }, { capi }] = [sqlite, sqlite.library]
    sqlite.withCopy('view', (name) => c.sqlite3_open_v2(name, sqlite.out, capi.SQLITE_OPEN_READWRITE, 0))
    const database = sqlite.pointerAt(sqlite.out)
    c.sqlite3__wasm_db_config_ip(database, capi.SQLITE_DBCONFIG_ENABLE_FKEY, Number(foreignKeys), 0)
    c.sqlite3__wasm_db_config_ip(database, capi.SQLITE_DBCONFIG_DQS_DML, 1, 0)
    c.sqlite3__wasm_db_config_ip(database, capi.SQLITE_DBCONFIG_DQS_DDL, 1, 0)
    c.sqlite3_limit(database, capi.SQLITE_LIMIT_ATTACHED, 0)
    c.sqlite3_progress_handler(database, CHECK_INSTRUCTIONS, this.#onProgress, 0)
    const setModule = (name: string, module: Pointer): number =>
      sqlite.withCopy(name, (text) => c.sqlite3_create_module(database, text, module, 0))
    for (const name of STAND_IN_MODULES) setModule(name, this.#standIn)
    for (const name of EXTRA_MODULES) setModule(name, 0)
    for (const name of STAND_IN_FUNCTIONS)
      sqlite.withCopy(name, (text) => c.sqlite3_overload_function(database, text, -1))
    this.#addFunctions(database)
    return database
  }
}
