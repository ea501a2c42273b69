import type { DataOperation } from '@dbcluster/protocol'
import type { NarrowRights } from '@dbcluster/protocol/internal'
import { transactionControl } from '@dbcluster/sql'
import { schemaCheckOf, type TableKinds } from '@dbcluster/sql/internal'
import type { CheckedStatement } from './check-statements.js'
import type { Execution } from './execution.js'
import { atStatement, readFailure } from './failures.js'
import { readForWrite } from './lookups/read-for-write.js'

const KINDS = "SELECT lower(name), type = 'table' AND rootpage = 0 FROM sqlite_schema WHERE type IN ('table', 'view')"

/**
 * Checks those writes of a narrow token that only the schema can decide: `user_data` may be an ordinary table, or a part of a full-text table.
 * @throws DbClusterError as `schemaCheckOf` describes
 */
export const checkNarrowWrites = async (
  execution: Execution,
  { operation, statements }: { readonly operation: DataOperation; readonly statements: readonly CheckedStatement[] },
  rights: NarrowRights,
): Promise<void> => {
  const checks = statements.map(({ plan }) => schemaCheckOf(plan, rights))
  if (checks.every((check) => check === undefined)) return
  const { rows } = await readForWrite(execution, { sql: KINDS, params: [] }).catch((error: unknown) => {
    throw readFailure(error, execution.deadline)
  })
  const kinds: TableKinds = new Map(rows.map(([name, isVirtual]) => [String(name), isVirtual ? 'virtual' : 'ordinary']))
  if (!('statements' in operation)) return checks[0]?.(kinds)
  // The savepoints of an open transaction have no plans.
  const indexes = operation.statements.flatMap(({ sql }, index) => (transactionControl(sql) ? [] : index))
  for (const [at, check] of checks.entries()) atStatement(indexes[at] ?? at, () => check?.(kinds))
}
