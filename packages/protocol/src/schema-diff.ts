/** Compares the schema of `database` with that of `from`. It wakes neither of them. */
export interface DiffOperation {
  readonly op: 'diff'
  readonly database: string
  readonly from: string
}

/** A table, index, view or trigger whose definition differs. */
export interface SchemaChange {
  readonly type: 'table' | 'index' | 'view' | 'trigger'
  readonly name: string
  /** `added`: only `database` has it. `removed`: only `from` has it. */
  readonly change: 'added' | 'removed' | 'changed'
  /** The definition, with a line for each column. Each begins with `+` (only in `database`), `-` (only in `from`), or a space. */
  readonly lines: readonly string[]
}

/** How one schema differs from another. Comments, spaces, and the case and quotes of names do not count. */
export interface SchemaDiff {
  /** Tables first, and then by name. Empty: the schemas are the same. */
  readonly changes: readonly SchemaChange[]
}
