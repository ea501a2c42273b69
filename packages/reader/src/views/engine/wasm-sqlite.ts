import type { Sqlite3Static } from '@sqlite.org/sqlite-wasm'

/** An address in SQLite's memory. */
export type Pointer = number

type Called =
  | `bind_${'blob' | 'double' | 'int64' | 'null' | 'text' | 'parameter_count' | 'parameter_name'}`
  | `column_${'blob' | 'bytes' | 'count' | 'decltype' | 'double' | 'name' | 'type'}`
  | 'aggregate_context'
  | 'changes'
  | 'clear_bindings'
  | 'close_v2'
  | `create_${'function' | 'module' | 'window_function'}`
  | 'declare_vtab'
  | 'errmsg'
  | 'exec'
  | 'extended_errcode'
  | 'finalize'
  | 'get_autocommit'
  | 'limit'
  | 'open_v2'
  | 'overload_function'
  | 'prepare_v2'
  | 'progress_handler'
  | 'reset'
  | `result_${'double' | 'text'}`
  | 'set_last_insert_rowid'
  | 'step'
  | 'txn_state'
  | 'user_data'
  | `value_${'double' | 'int64' | 'text' | 'type'}`
  | '_wasm_db_config_ip'

/** SQLite's C functions (https://sqlite.org/c3ref/funclist.html). The library's wrappers cost more than most of these calls. */
type Exports = Readonly<Record<`sqlite3_${Called}`, (...values: readonly (number | bigint)[]) => number>> & {
  sqlite3_column_int64(statement: Pointer, column: number): bigint
  sqlite3_last_insert_rowid(database: Pointer): bigint
  emscripten_stack_get_current(): Pointer
}

/** The build has this much stack, and does not check it. Its variables lie right below. */
const STACK_BYTES = 512 * 1024
const UNUSED_STACK = Buffer.alloc(32 * 1024)

/** SQLite's own build for WebAssembly, and access to its memory. */
export class WasmSqlite {
  readonly library: Sqlite3Static
  readonly c: Exports
  /** Takes the pointer that a C function returns through an argument. */
  readonly out: Pointer
  readonly #stackEnd: Pointer
  #heap: Buffer = Buffer.alloc(0)

  private constructor(library: Sqlite3Static) {
    this.library = library
    this.c = library.wasm.exports as Exports
    this.out = library.wasm.alloc(8)
    this.#stackEnd = this.c.emscripten_stack_get_current() - STACK_BYTES
  }

  static async load(): Promise<WasmSqlite> {
    const { default: init } = await import('@sqlite.org/sqlite-wasm')
    return new WasmSqlite(await init())
  }

  /** The whole memory. It is valid until the next call of SQLite, which may grow it. */
  get heap(): Buffer {
    if (this.#heap.length === 0) this.#heap = Buffer.from(this.library.wasm.heap8u().buffer)
    return this.#heap
  }

  /** Whether a deeply nested statement has reached the end of the stack. Nothing in the memory can be trusted then. */
  get hasOverflowed(): boolean {
    return UNUSED_STACK.compare(this.heap, this.#stackEnd, this.#stackEnd + UNUSED_STACK.length) !== 0
  }

  pointerAt(address: Pointer): Pointer {
    return this.heap.readUInt32LE(address)
  }

  textAt(address: Pointer): string {
    return this.heap.toString('utf8', address, this.heap.indexOf(0, address))
  }

  /** Copies a value into the memory for the time of `use`, with a zero behind it. */
  withCopy<T>(value: string | Uint8Array, use: (address: Pointer, bytes: number) => T): T {
    const bytes = Buffer.byteLength(value)
    const address = this.library.wasm.alloc(bytes + 1)
    try {
      if (typeof value === 'string') this.heap.write(value, address, bytes)
      else this.heap.set(value, address)
      this.heap[address + bytes] = 0
      return use(address, bytes)
    } finally {
      this.library.wasm.dealloc(address)
    }
  }
}
