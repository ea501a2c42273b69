import type { DataOperation, NarrowRights, RowsResult } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { schemaCheckOf, type TableKinds, transactionControl } from '@dbcluster/sql'
import type { CheckedStatement } from './check-statements.js'
import { atStatement } from './failures.js'

const KINDS = "SELECT lower(name), type = 'table' AND rootpage = 0 FROM sqlite_schema WHERE type IN ('table', 'view')"

/**
 * Checks those statements of a narrow token that only the schema can decide: `user_data` may be an ordinary table, or a part of a full-text table.
 * @returns false if the check needs the schema, and `read` has no rows
 * @throws DbClusterError as `schemaCheckOf` describes
 */
export const checkNarrowStatements = async (
  read: (statement: ReadStatement) => Promise<RowsResult | undefined>,
  { operation, statements }: { readonly operation: DataOperation; readonly statements: readonly CheckedStatement[] },
  rights: NarrowRights,
): Promise<boolean> => {
  const checks = statements.map(({ plan }) => schemaCheckOf(plan, rights))
  if (checks.every((check) => check === undefined)) return true
  const { rows } = (await read({ sql: KINDS, params: [] })) ?? {}
  if (rows === undefined) return false
  const kinds: TableKinds = new Map(rows.map(([name, isVirtual]) => [String(name), isVirtual ? 'virtual' : 'ordinary']))
  // The savepoints of an open transaction have no plans.
  const indexes =
    'statements' in operation
      ? operation.statements.flatMap(({ sql }, index) => (transactionControl(sql) ? [] : index))
      : undefined
  if (indexes === undefined) checks[0]?.(kinds)
  else for (const [at, check] of checks.entries()) atStatement(indexes[at] ?? at, () => check?.(kinds))
  return true
}
