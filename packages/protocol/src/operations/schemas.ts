import type { DatabaseName, Flag, OnDatabase, Peek, TableName } from './fields.js'
import type { ListFilters, PageSize } from './results/lists.js'
import type { WriteResult } from './sql.js'

/** The operations on the schema of a database. */
export interface SchemaOperations {
  /** Lists the tables and views, with their columns. */
  schema: {
    traits: { scope: 'read'; leader: true; creates: true; repeatable: true; http: 'POST /v1/database/schema' }
    input: OnDatabase & {
      peek?: Peek
      /** Between nodes: the result has the data version, and no tables. @unlisted @form unsent */
      onlyVersion?: Flag
    }
    output: {
      readonly tables: readonly TableSchema[]
      /** Between nodes: the data version. @unlisted */
      readonly version?: number
    }
  }

  /** Shows how the schemas of two databases differ, without waking either database. */
  diff: {
    traits: { scope: 'read'; repeatable: true; http: 'GET /v1/database/diff' }
    input: OnDatabase & {
      /** The database to compare with, such as the source of a copy. */
      from: DatabaseName
    }
    output: SchemaDiff
  }

  /** Shows which databases differ from their template in schema or in applied schema migrations. It wakes none. */
  behind: {
    traits: { scope: 'read'; repeatable: true; http: 'GET /v1/databases/behind' }
    input: ListFilters & {
      /** The database to compare all with. @default for each database, the template of its sign-up @guess from */
      template?: DatabaseName
      /** The most names in each group. @default all */
      limit?: PageSize
    }
    output: BehindResult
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
  /** Whether `from` has had a write since `database` was branched from it, also through other branches. Absent: it is no branch of `from`, or is older than release 0.5.0. */
  readonly original_changed?: boolean
  /** Present if `database` stems from an earlier, deleted database of the name `from`. The present one may belong to another customer. */
  readonly original_deleted?: boolean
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

/** How the selected databases stand to their templates. Branches and restored copies count only with `copies`, or if `match` names them. */
export interface BehindResult {
  /** Each database is in one of these. `without_template` includes the templates themselves. */
  readonly counts: {
    readonly up_to_date: number
    readonly behind: number
    readonly different: number
    readonly ahead: number
    readonly unknown: number
    readonly without_template: number
  }
  /** The templates that they were compared with, sorted. */
  readonly templates: readonly string[]
  /** How many of those that are up to date became so in the last minute: the pace of a running migration. */
  readonly migrated_last_minute: number
  /** The databases that are not up to date: the 1,000 largest groups. */
  readonly groups: readonly SchemaGroup[]
}

/** Databases that differ from one template in the same way. */
export interface SchemaGroup {
  /**
   * `behind`: they lack a migration. `ahead`: they have all, and more. `different`: they have the same migrations, and other definitions.
   * `unknown`: the template was deleted, or no node has read one of the two schemas yet.
   */
  readonly state: 'behind' | 'different' | 'ahead' | 'unknown'
  /** Their template. If they lack only migrations of that template's own template, it is the latter. */
  readonly template: string
  /** The first 100 migrations that they lack. Null if the names could not be read now. */
  readonly missing: readonly string[] | null
  readonly count: number
  /** Sorted. */
  readonly databases: readonly string[]
}
