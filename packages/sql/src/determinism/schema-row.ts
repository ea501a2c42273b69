/** One row of sqlite_schema. */
export interface SchemaRow {
  readonly type: string
  readonly name: string
  /** The table that a trigger or index is on. */
  readonly table: string
  readonly sql: string
  /** The text is what the node expects after a RENAME of the same request. SQLite may have changed it differently. */
  readonly isEstimate?: boolean
}

/** Computes something once for each row. The schemas before and after a definition share their other rows. */
export const perRow = <T extends object | boolean>(compute: (row: SchemaRow) => T): ((row: SchemaRow) => T) => {
  const known = new WeakMap<SchemaRow, T>()
  return (row) => {
    let value = known.get(row)
    if (value === undefined) {
      value = compute(row)
      known.set(row, value)
    }
    return value
  }
}
