/** One row of sqlite_schema. The schemas before and after a definition share their other rows, so rows are keys of caches. */
export interface SchemaRow {
  readonly type: string
  readonly name: string
  /** The table that a trigger or index is on. */
  readonly table: string
  readonly sql: string
  /** The text is what the node expects after a RENAME of the same request. SQLite may have changed it differently. */
  readonly isEstimate?: boolean
}
