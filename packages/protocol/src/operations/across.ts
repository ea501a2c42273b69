import type { JsonRows, RowsResult } from '../encoding/json-rows.js'
import type { ErrorBody } from '../errors.js'
import type { Consistency } from './consistency.js'
import type { DatabaseName, Flag } from './fields.js'
import type { ListFilters, PageSize } from './results/lists.js'
import type { SentStatement } from './sql.js'

/** The operations that read many databases. */
export interface AcrossOperations {
  /** Runs one read statement in each selected database, for one page of them. It wakes none. */
  queryAll: {
    traits: { scope: 'read'; repeatable: true; long: true; http: 'POST /v1/databases/query' }
    input: AcrossRange & {
      statement: SentStatement
      /** How fresh the rows of an awake database must be. `none` counts as `weak`. @default 'weak' */
      consistency?: Consistency
      /** Whether each result has `types` and `reals`. */
      types?: Flag
    }
    /** @irregular */
    output: AcrossPage
  }

  /** Lists which of the selected databases have changed since their positions, for one page of them. It wakes none. */
  changes: {
    traits: { scope: 'read'; repeatable: true; long: true; http: 'POST /v1/databases/changes' }
    input: AcrossRange
    /** @irregular */
    output: AcrossPage
  }
}

/** A range of the selected databases, in the order of their names. */
export interface AcrossRange extends ListFilters {
  /** The page begins after this name: `continue_after` of the page before. @default the first database */
  readonly after?: DatabaseName
  /** The last name of the range. Set it if `since` has only a part of your positions. @default the last database */
  readonly until?: DatabaseName
  /** The most databases on the page. The node ends a page earlier after a second or 4 MiB. @default 1000 */
  readonly limit?: PageSize
  /**
   * The position that you have of each database in the range, by name. Unchanged databases are then left out.
   * @schema { type: 'object', maxProperties: LIMITS.databasesPerPage, additionalProperties: { type: 'string', maxLength: 128 } }
   */
  readonly since?: Readonly<Record<string, string>>
  /** The time limit for one database. @minimum 1 @maximum 600_000 @default 30000 @http database_timeout_ms */
  readonly databaseTimeoutMs?: number
}

/** What has become of a database since its position. `deleted` also means that it has left the selection. */
export type ChangeKind = 'created' | 'changed' | 'replaced' | 'deleted'

/** One page of a read of many databases. */
export interface AcrossPage {
  /** In the order of the names. A name that was deleted and used again has two entries. */
  readonly results: readonly AcrossEntry[]
  /** How many databases the page covers, including the unchanged ones. */
  readonly count: number
  /** How many databases are selected. Only a request without `after` gets it. */
  readonly total?: number
  /** `after` for the next page; null at the end of the range. */
  readonly continue_after: string | null
}

/** One database on a page. An entry with nothing but a position is unchanged, and that position makes the next request cheaper. */
export interface AcrossEntry {
  readonly database: string
  /** Absent in a query without `since`. */
  readonly change?: ChangeKind
  /** Replaces the position that you have. Beside an error, it means that the statement fails in the present data. */
  readonly position?: string
  readonly result?: JsonRows | RowsResult
  readonly error?: ErrorBody
}

/** Whether the statement has failed in the data of a database. Other errors say that the database could not be read now. */
export const isStatementFailure = ({ code }: Pick<ErrorBody, 'code'>): boolean =>
  code.startsWith('SQL') || code === 'RESULT_TOO_LARGE'
