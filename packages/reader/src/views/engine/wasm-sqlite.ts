import type { Sqlite3Static } from '@sqlite.org/sqlite-wasm'
import { type Exports, SqliteMemory } from '../../wasm/sqlite-memory.js'

/** The build of SQLite that private views run, with its library for JavaScript. */
export class WasmSqlite extends SqliteMemory {
  readonly library: Sqlite3Static

  private constructor(library: Sqlite3Static) {
    super(library.wasm.exports as Exports, () => library.wasm.heap8u().buffer)
    this.library = library
  }

  static async load(): Promise<WasmSqlite> {
    const { default: init } = await import('@sqlite.org/sqlite-wasm')
    return new WasmSqlite(await init())
  }
}
