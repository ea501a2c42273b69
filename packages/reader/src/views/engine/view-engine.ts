import type { Pointer } from '../../wasm/c-api.js'
import { Engine, type Work, type WriterOptions } from '../../wasm/engine.js'
import type { SqliteFile } from '../../wasm/file-system.js'
import { createOptionalFunctions } from './optional-functions.js'
import { createStandIn, STAND_IN_FUNCTIONS, STAND_IN_MODULES } from './stand-in-tables.js'

/** What SQLite calls while it works for a view. */
export interface ViewWork extends Required<Work> {
  /** A statement has used a table that is only a stand-in. */
  onStandIn(): void
}

/** Modules that only this build has. */
const EXTRA_MODULES = ['sqlite_dbpage', 'sqlite_stmt', 'bytecode', 'tables_used']
/** Instructions of SQLite between two checks of the time: less than a millisecond. */
const CHECK_INSTRUCTIONS = 2_000

/** The engine in a process for views. It has stand-ins and functions for what rqlited's SQLite has and this build lacks. */
export class ViewEngine extends Engine<ViewWork> {
  readonly #standIn = createStandIn(this.sqlite, () => this.work.onStandIn())
  readonly #addFunctions = createOptionalFunctions(this.sqlite)

  /** Opens the database of a view. */
  connect(file: SqliteFile, options: WriterOptions): Pointer {
    const database = this.connectPlain(file, options)
    this.#addFunctions(database)
    return database
  }

  /** The same without the added functions. */
  connectPlain(file: SqliteFile, options: WriterOptions): Pointer {
    const [{ sqlite }, database] = [this, this.open(file, options)]
    const { c } = sqlite
    this.checkEvery(database, CHECK_INSTRUCTIONS)
    const setModule = (name: string, module: Pointer): number =>
      sqlite.withCopy(name, (text) => c.sqlite3_create_module(database, text, module, 0))
    for (const name of STAND_IN_MODULES) setModule(name, this.#standIn)
    for (const name of EXTRA_MODULES) setModule(name, 0)
    for (const name of STAND_IN_FUNCTIONS)
      sqlite.withCopy(name, (text) => c.sqlite3_overload_function(database, text, -1))
    return database
  }
}
