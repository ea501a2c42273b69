import type { Deadline } from '@dbcluster/base'
import {
  type Consistency,
  type Operation,
  type ResultMeta,
  type Statement,
  toDbClusterError,
} from '@dbcluster/protocol'
import type { FileReader } from '@dbcluster/reader'
import {
  type CheckedStatement,
  checkStatements,
  consistencyOf,
  type HeldLease,
  type ReadOperation,
  readLongWay,
  withIntegerArguments,
} from '@dbcluster/replica'
import { LONG_SQL_CHARS, plannerWithin, plannerWithoutForeignKeys, type SqlPlanner } from '@dbcluster/sql'
import { isPeek } from '../routing/peek.js'
import type { QueryComponents } from './components.js'
import { Meter } from './count-usage.js'
import type { GrantedLease } from './grant-lease.js'
import { narrowRefusal } from './narrow-tokens.js'

/** What a serving process needs to answer reads. */
export interface LeasedReadComponents {
  readonly reader: Pick<FileReader, 'read' | 'readTogether'>
  readonly planner: SqlPlanner
  /** Counts the reads that are answered here. The node counts all others. */
  readonly usage?: QueryComponents['usage'] | undefined
}

/** One operation that a serving process answers under a lease. */
export interface LeasedRead extends Pick<HeldLease, 'released'> {
  readonly operation: Operation
  readonly lease: GrantedLease
  /** When the request arrived, by `performance.now`. */
  readonly startedMs: number
  /** The request's time limit. */
  readonly time: { readonly deadline: Deadline; readonly timeoutMs: number }
}

/** A quick filter for obvious writes, so that they are not planned both here and in the node. The planner makes the final decision. */
const MAY_READ = /^(?!\s*(?:insert|update|delete|replace|create|drop|alter)\b)/i

/** The consistency of an operation that a serving process may be able to answer; undefined if only the node can. */
export const leasedLevel = (operation: Operation): Consistency | undefined => {
  // A lease keeps the database awake, which a peek must not do.
  if (operation.op === 'query')
    return isPeek(operation) || isLong([operation.statement]) ? undefined : consistencyOf(operation)
  // A lease proves only the scope `read`. `execute` needs a higher scope, even for a SELECT.
  if (operation.op !== 'batch' && operation.op !== 'transaction') return undefined
  const statements = operation.statements as readonly Statement[]
  return statements.every(({ sql }) => MAY_READ.test(sql)) && !isLong(statements) ? consistencyOf(operation) : undefined
}

/** Only the node plans a long request in steps. */
const isLong = (statements: readonly Pick<Statement, 'sql'>[]): boolean =>
  statements.reduce((sum, { sql }) => sum + sql.length, 0) >= LONG_SQL_CHARS

/**
 * Why a serving process leaves a read to the node, which can explain a failure, or try another replica.
 * - `lease`: the process has none. `write`: one of the statements writes. `refused`: the checks refuse the request.
 * - `unreadable`: only rqlited can give the rows. `error`: the read has failed, and not by its SQL or its limits.
 */
export type DeclineReason = 'lease' | 'write' | 'refused' | 'unreadable' | 'error'

/**
 * Checks an operation that has a {@link leasedLevel}, and answers it the long way.
 * @throws DbClusterError SQLite's error; `RESULT_TOO_LARGE`, `TIMEOUT`, `CANCELLED`
 */
export const leasedRead = async (
  components: LeasedReadComponents,
  { operation: given, lease, released, startedMs, time: { deadline, timeoutMs } }: LeasedRead,
): Promise<{ readonly result: unknown; readonly meta: ResultMeta } | DeclineReason> => {
  const { limits, file, account, rate, servedBy, narrow } = lease
  if (leasedLevel(given) === undefined || (narrow !== undefined && narrowRefusal(given) !== undefined)) return 'refused'
  const operation = lease.integerArguments ? withIntegerArguments(given as ReadOperation) : (given as ReadOperation)
  const { reader, usage } = components
  const planner = lease.foreignKeys === false ? plannerWithoutForeignKeys(components.planner) : components.planner
  const statements = readsOf({ planner: plannerWithin(planner, narrow), limits }, operation)
  if (typeof statements === 'string') return statements
  const meter = usage && account && new Meter(usage, account, { operation, timeoutMs, startedMs })
  const withObjects = operation.op === 'query' && operation.json === 'arraysAndObjects'
  try {
    const request = { operation, statements, limits, withObjects, deadline, narrow, lease: { file, released } }
    const answer = await readLongWay(reader, request)
    if (typeof answer === 'string') return answer
    const { result } = answer
    meter?.answered(statements, result)
    const consistency = (operation.op === 'query' && operation.consistency) || 'weak'
    const durationMs = performance.now() - startedMs
    return { result, meta: { servedBy, durationMs, attempts: 1, consistency, ...(rate && { rate }) } }
  } catch (thrown) {
    const error = deadline.error ?? toDbClusterError(thrown)
    // The node reports what a narrow token is refused, and removes from an error what such a token may not know.
    const isForNode = narrow !== undefined && (error.code === 'SQL_FORBIDDEN' || !error.code.startsWith('SQL'))
    if (deadline.error === undefined && (error.status >= 500 || isForNode)) return 'error'
    meter?.failed(statements, error)
    throw error
  }
}

const readsOf = (
  checks: Parameters<typeof checkStatements>[0],
  operation: ReadOperation,
): readonly CheckedStatement[] | 'write' | 'refused' => {
  try {
    const { statements, readOnly } = checkStatements(checks, operation)
    return readOnly ? statements : 'write'
  } catch {
    return 'refused'
  }
}
