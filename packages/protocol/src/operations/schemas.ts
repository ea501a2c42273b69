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

  /** Shows how the schemas of two databases differ, without waking either database. */
  diff: {
    traits: { scope: 'read'; repeatable: true; level: 4; http: 'GET /v1/database/diff' }
    input: OnDatabase & {
      /** The database to compare with, such as the source of a copy. */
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
    /** The result of the CREATE statement. @irregular */
    output: WriteResult
  }

  /** Drops a table. */
  dropTable: {
    traits: { scope: 'write'; leader: true; audit: 'dropTable'; http: 'POST /v1/database/drop-table' }
    input: OnDatabase & {
      /** The name of the table to drop. @http table_name */
      table: TableName
    }
    /** The result of the DROP TABLE statement. @irregular */
    output: WriteResult
  }
}

/** One table of a schema. */
export interface TableSchema {
  readonly name: string
  readonly columns: readonly string[]
  /** The CREATE statement that defines the table or view. */
  readonly sql: string
  readonly type: 'table' | 'view'
}

/** The differences between two schemas. The comparison ignores comments, whitespace, and the case and quoting of names. */
export interface SchemaDiff {
  /** The differences, with tables first, and then sorted by name. Empty if the schemas are the same. */
  readonly changes: readonly SchemaChange[]
}

/** A table, index, view or trigger that differs between two schemas. */
export interface SchemaChange {
  readonly type: 'table' | 'index' | 'view' | 'trigger'
  readonly name: string
  /** `added` means that the object exists only in `database`, and `removed` that it exists only in `from`. */
  readonly change: 'added' | 'removed' | 'changed'
  /** A diff of the CREATE statement, with one line per column. A line begins with `+` (only in `database`), `-` (only in `from`), or a space. */
  readonly lines: readonly string[]
}
