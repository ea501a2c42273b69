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
  | 'free'
  | 'get_autocommit'
  | 'limit'
  | 'malloc'
  | 'open_v2'
  | 'overload_function'
  | 'prepare_v2'
  | 'progress_handler'
  | 'reset'
  | `result_${'double' | 'text'}`
  | 'set_last_insert_rowid'
  | 'step'
  | 'stmt_status'
  | 'txn_state'
  | 'user_data'
  | `value_${'double' | 'int64' | 'text' | 'type'}`
  | 'vfs_find'
  | '_wasm_db_config_ip'

/** SQLite's C functions (https://sqlite.org/c3ref/funclist.html). The library's wrappers cost more than most of these calls. */
export type Exports = Readonly<Record<`sqlite3_${Called}`, (...values: readonly (number | bigint)[]) => number>> & {
  sqlite3_column_int64(statement: Pointer, column: number): bigint
  sqlite3_last_insert_rowid(database: Pointer): bigint
  emscripten_stack_get_current(): Pointer
}

/** https://sqlite.org/c3ref/constlist.html */
export const [INTEGER, REAL, TEXT, BLOB, ROW, DONE] = [1, 2, 3, 4, 100, 101]

/** The builds have this much stack, and do not check it. Their variables lie right below. */
const STACK_BYTES = 512 * 1024
const UNUSED_STACK = Buffer.alloc(32 * 1024)

/** The functions and the memory of one of SQLite's own builds for WebAssembly. */
export class SqliteMemory {
  readonly c: Exports
  /** Takes the pointer that a C function returns through an argument. */
  readonly out: Pointer
  readonly #currentBuffer: () => ArrayBufferLike
  readonly #stackEnd: Pointer
  #heap: Buffer = Buffer.alloc(0)

  constructor(c: Exports, currentBuffer: () => ArrayBufferLike) {
    this.c = c
    this.#currentBuffer = currentBuffer
    this.out = this.allocate(8)
    this.#stackEnd = c.emscripten_stack_get_current() - STACK_BYTES
  }

  /** The whole memory. It is valid until the next call of SQLite, which may grow it. */
  get heap(): Buffer {
    if (this.#heap.length === 0) this.#heap = Buffer.from(this.#currentBuffer())
    return this.#heap
  }

  /** Whether a deeply nested statement has reached the end of the stack. Nothing in the memory can be trusted then. */
  get hasOverflowed(): boolean {
    return UNUSED_STACK.compare(this.heap, this.#stackEnd, this.#stackEnd + UNUSED_STACK.length) !== 0
  }

  /** @throws RangeError if the memory cannot grow */
  allocate(bytes: number): Pointer {
    const address = this.c.sqlite3_malloc(bytes)
    if (address === 0) throw new RangeError('out of memory')
    return address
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
    const address = this.allocate(bytes + 1)
    try {
      if (typeof value === 'string') this.heap.write(value, address, bytes)
      else this.heap.set(value, address)
      this.heap[address + bytes] = 0
      return use(address, bytes)
    } finally {
      this.c.sqlite3_free(address)
    }
  }
}
