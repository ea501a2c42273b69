import type { SqlArgs, SqlValue } from '@dbcluster/protocol'
import { toHex } from '@exodus/bytes/hex.js'
import { type BoundStatement, bindTyped } from './bind.js'
import { restoreDefaults as withoutMarkers } from './determinism/marker.js'
import { decodeExactRows, exactColumn } from './exact-values.js'
import type { StatementPlan } from './plan.js'
import type { SqlPlanner } from './planner.js'
import { planCreateTable as planTable } from './tables.js'

/** @deprecated {@link bind} needs none: its statements work on every rqlited. */
export interface BindEncoding {
  readonly blobs: 'inline' | 'array'
  readonly hexText: 'inline' | 'plain'
}

/**
 * Puts arguments to a statement's parameters, in SQLite's own order. The placeholder of a blob becomes `unhex(?N)`.
 * @param encoding deprecated. With it, bytes are hexadecimal digits already, so that the parameters can be sent as JSON
 * @throws DbClusterError `INVALID_VALUE` for arguments that do not fit the statement, or that SQLite cannot hold
 */
export const bind = (plan: StatementPlan, args: SqlArgs | undefined, encoding?: BindEncoding): BoundStatement => {
  // Plain arguments give plain parameters.
  const bound = bindTyped(plan, args) as BoundStatement
  if (encoding === undefined) return bound
  return {
    sql: bound.sql,
    params: bound.params.map((value) => (value instanceof Uint8Array ? toHex(value) : value)),
  }
}

/** @deprecated Use {@link StatementPlan}: the table is its `target`, and `IF NOT EXISTS` its `conditional`. */
export interface CreateTablePlan {
  readonly plan: StatementPlan
  readonly table: string
  readonly ifNotExists: boolean
}

/**
 * Plans a text that is exactly one CREATE TABLE or CREATE VIRTUAL TABLE.
 * @throws DbClusterError as `planStatement` does, and `SQL_FORBIDDEN` for any other statement
 */
export const planCreateTable = (planner: SqlPlanner, sql: string): StatementPlan & CreateTablePlan => {
  const plan = planTable(planner, sql)
  return { plan, table: plan.target ?? '', ifNotExists: plan.conditional, ...plan }
}

/** @deprecated Use `originalDefinition`, which also removes what else replicas store in a definition. */
export const restoreDefaults = withoutMarkers

/** @deprecated Use `wrapForExactValues` or `exactReturning`. */
export const exactValue = (column: string): string => exactColumn(column)

/** @deprecated An expression for the first letters of the columns' storage classes. {@link exactValue} needs none. */
export const storageClasses = (columns: readonly string[]): string => {
  if (columns.length <= 1) return `substr(typeof(${columns[0]}),1,1)`
  const middle = columns.length >> 1
  return `(${storageClasses(columns.slice(0, middle))}||${storageClasses(columns.slice(middle))})`
}

/** @deprecated Use `decodeExactRows`. This takes a row of {@link exactValue}s with {@link storageClasses} in the last position. */
export const decodeExactRow = (row: readonly unknown[], columnCount: number): SqlValue[] =>
  decodeExactRows([row.slice(0, -1)], columnCount).rows[0] as SqlValue[]
