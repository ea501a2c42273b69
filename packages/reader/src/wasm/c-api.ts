/** An address in SQLite's memory. */
export type Pointer = number

/** A value of SQL. A bigint is an INTEGER, and a number is a REAL. */
export type Value = null | number | bigint | string | Uint8Array

type Called =
  | `bind_${'blob' | 'double' | 'int64' | 'null' | 'text' | 'parameter_count' | 'parameter_name'}`
  | `column_${'blob' | 'bytes' | 'count' | 'decltype' | 'double' | 'name' | 'type'}`
  | 'aggregate_context'
  | 'changes'
  | 'clear_bindings'
  | 'close_v2'
  | `create_${'function' | 'module' | 'window_function'}`
  | 'db_handle'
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
  | `result_${'blob' | 'double' | 'error' | 'int64' | 'text'}`
  | 'set_last_insert_rowid'
  | 'status'
  | 'step'
  | 'stmt_readonly'
  | 'stmt_status'
  | 'txn_state'
  | 'user_data'
  | `value_${'blob' | 'bytes' | 'double' | 'int64' | 'text' | 'type'}`
  | 'vfs_find'
  | '_wasm_db_config_ip'

/** SQLite's C functions (https://sqlite.org/c3ref/funclist.html). */
export type Exports = Readonly<Record<`sqlite3_${Called}`, (...values: readonly (number | bigint)[]) => number>> & {
  sqlite3_column_int64(statement: Pointer, column: number): bigint
  sqlite3_last_insert_rowid(database: Pointer): bigint
  emscripten_stack_get_current(): Pointer
  __wasm_call_ctors(): void
  readonly __indirect_function_table: WebAssembly.Table
}

/** https://sqlite.org/c3ref/constlist.html */
export const [OK, INTEGER, REAL, TEXT, BLOB, ROW, DONE] = [0, 1, 2, 3, 4, 100, 101]
/** Makes SQLite copy a value. */
export const TRANSIENT = -1
