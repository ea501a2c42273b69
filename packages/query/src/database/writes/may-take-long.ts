import { toDbClusterError, valuesOf } from '@dbcluster/protocol'
import type { ReadStatement } from '@dbcluster/reader'
import { assertionSql } from '@dbcluster/rqlite'
import { isRead, type StatementPlan } from '@dbcluster/sql'
import { bytesOfStatements, type CheckedStatement } from '../check-statements.js'
import type { Execution } from '../execution.js'
import { type ReadContext, type RowsOutcome, read } from '../reads/read.js'
import { boundRead } from '../reads/read-statement.js'
import { costOf, type PlanStep } from './plan-cost.js'

/** Steps from row to row that SQLite makes in a few seconds. */
const STEPS_MAX = 1e8
/** A rehearsal copies the database, which takes about as long as this many scans of it. */
const PASSES_MAX = 8
/** No row of a table, and no element of an argument, is much smaller. */
const ROW_MIN_BYTES = 16
const ELEMENT_MIN_BYTES = 2

/** Only a statement that matches this can have more than one loop. Texts in quotes match too, which costs no more than a check. */
const HAS_QUERY = /\bselect\b|\bupdate\b.*\bfrom\b|\bin\b\s*[^\s(]/is

const hasQuery = ({ plan }: CheckedStatement): boolean =>
  plan.recursive ||
  (plan.kind === 'read' ? !plan.explain : HAS_QUERY.test(plan.sql) && !/^CREATE (?:VIEW|TRIGGER)$/.test(plan.verb))

const mayScan = (one: CheckedStatement): boolean => hasQuery(one) || /^(?:UPDATE|DELETE)$/.test(one.plan.verb)

/** Whether statements need {@link mayTakeLong} at all. A few that each pass over one table at most do not. */
export const needsEstimate = (statements: readonly CheckedStatement[]): boolean =>
  statements.some(hasQuery) || (statements.length > PASSES_MAX && statements.filter(mayScan).length > PASSES_MAX)

/** What is about to go to rqlited. */
export interface Estimated {
  /** How many of the request's statements ran before, and are known to end. */
  readonly known: number
  /** Size of the database. */
  readonly fileBytes: number
}

/**
 * Whether the statements of a request with writes may keep rqlited busy for long, or give it too many rows. A reader process gives
 * the plan of each statement. It also runs the reads among them, on the database as it is before the writes.
 * @throws DbClusterError `TIMEOUT`; `NOT_LEADER`, `DATABASE_UNAVAILABLE` where another try may help
 */
export const mayTakeLong = async (execution: Execution, { known, fileBytes }: Estimated): Promise<boolean> => {
  const { statements } = execution
  const queriesAfter = (isDefinition: (plan: StatementPlan) => boolean): readonly CheckedStatement[] => {
    const at = statements.findIndex(({ plan }) => plan.kind === 'ddl' && isDefinition(plan))
    return at < 0 ? [] : statements.slice(Math.max(known, at + 1)).filter(hasQuery)
  }
  // Plans are made for the schema of the file. A new table or index makes none of them worse, but other definitions can.
  if (queriesAfter(({ verb }) => /^(?:DROP|ALTER)/.test(verb)).length > 0) return true
  const added = statements.slice(known).filter(mayScan)
  const plans = await tryOnFile(execution, added)
  if (plans === undefined || queriesAfter(() => true).some(({ plan }) => plans.get(plan.sql) === undefined)) return true
  // Rows that the statements bring with them. A read was tried on all others.
  let newRows = bytesOfStatements(statements) / ELEMENT_MIN_BYTES
  const oldRows = fileBytes / ROW_MIN_BYTES
  const stepsMax = Math.max(STEPS_MAX, PASSES_MAX * oldRows)
  let steps = 0
  for (const { plan } of added) {
    const cost = costOf(plans.get(plan.sql) ?? [], isRead(plan) ? newRows : oldRows + newRows)
    steps += cost
    if (plan.isInsert) newRows += cost
  }
  return steps > stepsMax
}

/** @returns the plans by the statements' texts, and none for those that do not compile; undefined if the reads give too much */
const tryOnFile = async (
  execution: Execution,
  statements: readonly CheckedStatement[],
): Promise<ReadonlyMap<string, readonly PlanStep[] | undefined> | undefined> => {
  const distinct = [...new Map(statements.map((one) => [one.plan.sql, one])).values()]
  const explained = distinct.map((one): ReadStatement => {
    const bound = boundRead(one.plan, one.args)
    return { ...bound, sql: `EXPLAIN QUERY PLAN ${bound.sql}` }
  })
  const reads = statements.filter(({ plan }) => isRead(plan))
  const { database, deadline, reader } = execution
  const lease = await database.leaseForWrite('none', deadline)
  const tryOut = (tried: readonly ReadStatement[], limits: ReadContext['limits']): ReturnType<typeof read> =>
    read({ reader, limits, deadline }, lease, { statements: tried, stopsAtFailure: false })
  try {
    const outcomes = await tryOut(explained, PLAN_LIMITS)
    if (outcomes === undefined) return undefined
    if (reads.length > 0) await tryOut(reads.map(asTried), execution.limits)
    return new Map(distinct.map(({ plan }, at) => [plan.sql, stepsOf(outcomes[at])]))
  } catch (error) {
    if (toDbClusterError(error).code === 'RESULT_TOO_LARGE') return undefined
    throw error
  }
}

const asTried = ({ plan, args, assert }: CheckedStatement): ReadStatement => {
  const bound = boundRead(plan, args)
  return assert === true ? { ...bound, sql: assertionSql(bound.sql) } : bound
}

/** Plans are the node's own rows: the limits for results of applications do not apply. */
const PLAN_LIMITS = { resultRowsMax: 100_000, resultBytesMax: 16 * 1024 * 1024 }

const stepsOf = (outcome: RowsOutcome | undefined): readonly PlanStep[] | undefined =>
  outcome === undefined || 'error' in outcome
    ? undefined
    : valuesOf(outcome).rows.map(([id, parent, , detail]) => ({
        id: Number(id),
        parent: Number(parent),
        detail: String(detail),
      }))
