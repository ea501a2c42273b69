import type { DatabaseName, OnDatabase, Peek, TableName } from './fields.js'
import type { WriteResult } from './sql.js'

/** The operations on the schema of a database. */
export interface SchemaOperations {
  /** Lists the tables and views, with their columns. */
  schema: {
    traits: { scope: 'read'; leader: true; creates: true; repeatable: true; http: 'POST /v1/database/schema' }
    input: OnDatabase & { peek?: Peek }
    output: { readonly tables: readonly TableSchema[] }
  }

  /** Shows how the schema of a database differs from that of another one. It wakes neither. */
  diff: {
    traits: { scope: 'read'; repeatable: true; level: 4; http: 'GET /v1/database/diff' }
    input: OnDatabase & {
      /** The database to compare it with, such as its source. */
      from: DatabaseName
    }
    output: SchemaDiff
  }

  /** Creates a table. */
  createTable: {
    traits: { scope: 'write'; leader: true; creates: true; http: 'POST /v1/database/create-table' }
    input: OnDatabase & {
      /** A CREATE TABLE or CREATE VIRTUAL TABLE statement. @maxLength LIMITS.sqlBytes @form sql */
      schema: string
    }
    /** @irregular */
    output: WriteResult
  }

  /** Drops a table. */
  dropTable: {
    traits: { scope: 'write'; leader: true; audit: 'dropTable'; http: 'POST /v1/database/drop-table' }
    input: OnDatabase & {
      /** @http table_name */
      table: TableName
    }
    /** @irregular */
    output: WriteResult
  }
}

/** One table of a schema. */
export interface TableSchema {
  readonly name: string
  readonly columns: readonly string[]
  /** The `CREATE` text. */
  readonly sql: string
  readonly type: 'table' | 'view'
}

/** How one schema differs from another. Comments, spaces, and the case and quotes of names do not count. */
export interface SchemaDiff {
  /** Tables first, and then by name. Empty: the schemas are the same. */
  readonly changes: readonly SchemaChange[]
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
