import { isRead, returnsOwnRows, showsEarlierRowid } from '@dbcluster/sql'
import type { CheckedStatement } from '../check-statements.js'
import { GUARD } from '../entries/exact-rows.js'
import { readsLastCounts } from '../entries/write-units.js'
import type { Execution } from '../execution.js'
import type { LeaderSchema } from '../lookups/known-schema.js'
import { resultColumns } from '../lookups/result-columns.js'
import type { Program } from '../program.js'
import { type Description, needsColumns } from '../reads/describe.js'
import { costsOf } from '../trials/shape-costs.js'

/** The most statements of a write that joins a group. After a failure in the group, they run again. */
const STATEMENTS_MAX = 16

/** A write that may share a transaction of SQLite with other writes. */
export interface SmallWrite {
  /** The result columns of each statement that needs them. */
  readonly descriptions: readonly (Description | undefined)[]
  /** Whether each statement needs a guard for the size of its row. Empty if none does. */
  readonly guards: readonly boolean[]
}

/**
 * Decides whether a write may join a group. It must have no DDL and no PRAGMA, must not see the counts of other members, and all its
 * results must have a bound, because a response that is too large would fail the whole group.
 * @returns undefined if it needs an entry of its own
 * @throws DbClusterError `NOT_LEADER`, `DATABASE_UNAVAILABLE`, `TIMEOUT`, `CANCELLED`
 */
export const asSmallWrite = async (
  execution: Execution,
  schema: LeaderSchema,
  { statements, atomicity, foreignKeys, version }: Program,
): Promise<SmallWrite | undefined> => {
  if (!foreignKeys || statements.length > STATEMENTS_MAX || !statements.every(mayShare)) return undefined
  if (statements.some(({ plan }) => showsEarlierRowid(plan, schema.known))) return undefined
  // In a transaction, an assertion that fails on some replicas only would undo the group there. A batch's are not deterministic.
  if (atomicity === 'batch' && statements.some(({ assert }) => assert === true)) return undefined
  // The caller of an open transaction has had its rows already.
  if (version !== undefined || !statements.some(needsColumns)) return WITHOUT_ROWS
  const descriptions = await resultColumns(execution, { given: statements, sent: statements }, 0, schema)
  const guards = statements.map((one, at) => needsColumns(one) && !hasOwnRows(one, descriptions[at]))
  if (!guards.includes(true)) return { descriptions, guards: [] }
  const { resultBytesMax, resultRowsMax } = execution.limits
  const fitsLimits = resultBytesMax >= 2 * STATEMENTS_MAX * GUARD.bytes && resultRowsMax >= STATEMENTS_MAX
  if (!fitsLimits || (execution.foreignKeys && schema.effects.hasDeferredKeys)) return undefined
  if (guards.some((isGuarded, at) => isGuarded && !mayGuard(descriptions[at]))) return undefined
  const guarded = statements.flatMap(({ plan }, at) => (guards[at] ? [plan] : []))
  const costs = await costsOf(execution, schema, guarded)
  return costs.every((cost) => cost === 'row') ? { descriptions, guards } : undefined
}

const WITHOUT_ROWS: SmallWrite = { descriptions: [], guards: [] }

const mayShare = (one: CheckedStatement): boolean =>
  (one.plan.kind === 'write' || (one.plan.kind === 'read' && !one.plan.explain)) &&
  one.refusal === undefined &&
  !readsLastCounts(one)

/** Such a result is about as small as its statement. */
const hasOwnRows = ({ plan }: CheckedStatement, description: Description | undefined): boolean =>
  !isRead(plan) &&
  description !== undefined &&
  'mayBeLarge' in description &&
  !description.mayBeLarge &&
  returnsOwnRows(plan)

const mayGuard = (description: Description | undefined): boolean =>
  description !== undefined && 'columns' in description && description.columns.length <= GUARD.columns
