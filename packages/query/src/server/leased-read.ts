import type { Deadline } from '@dbcluster/base'
import {
  type Consistency,
  type Operation,
  type ResultMeta,
  type Statement,
  toDbClusterError,
} from '@dbcluster/protocol'
import type { Caller, FileReader } from '@dbcluster/reader'
import {
  answerRead,
  type CheckedStatement,
  checkStatements,
  consistencyOf,
  type HeldLease,
  type ReadContext,
  type ReadOperation,
  read,
  withIntegerArguments,
} from '@dbcluster/replica'
import { plannerWithoutForeignKeys, type SqlPlanner } from '@dbcluster/sql'
import { LONG_SQL_CHARS, plannerWithin, schemaCheckOf } from '@dbcluster/sql/internal'
import { isPeek } from '../routing/peek.js'
import type { NodeComponents } from './components.js'
import { Meter } from './count-usage.js'
import type { GrantedLease } from './grant-lease.js'
import { narrowRefusal } from './narrow-tokens.js'

/** What a serving process needs to answer reads. */
export interface LeasedReadComponents {
  readonly reader: Pick<FileReader, 'read' | 'readCheap'> & Partial<Pick<FileReader, 'readTogether'>>
  readonly planner: SqlPlanner
  /** Counts the reads that are answered here. The node counts all others. */
  readonly usage?: NodeComponents['usage'] | undefined
}

/** One operation that a serving process answers under a lease. */
export interface LeasedRead extends Pick<HeldLease, 'released'> {
  readonly operation: Operation
  readonly lease: GrantedLease
  /** When the request arrived, by `performance.now`. */
  readonly startedMs: number
  /** The request's time limit. If absent, the process answers only a single read that needs no reader process. */
  readonly time?: { readonly deadline: Deadline; readonly timeoutMs: number }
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

const NEVER_ABORTED: Caller = { signal: new AbortController().signal }

/**
 * Answers an operation from the file, with the code that the node uses.
 * @returns undefined if the node has to answer. The node can explain the failure, or try another replica
 * @throws DbClusterError SQLite's error; `RESULT_TOO_LARGE`, `TIMEOUT`, `CANCELLED`
 */
export const leasedRead = async (
  components: LeasedReadComponents,
  { operation: given, lease, released, startedMs, time }: LeasedRead,
): Promise<{ readonly result: unknown; readonly meta: ResultMeta } | undefined> => {
  if (leasedLevel(given) === undefined) return undefined
  if (lease.narrow !== undefined && narrowRefusal(given) !== undefined) return undefined
  const operation = lease.integerArguments ? withIntegerArguments(given as ReadOperation) : (given as ReadOperation)
  const { limits, file, account, rate, servedBy } = lease
  const { reader, usage } = components
  const planner = lease.foreignKeys === false ? plannerWithoutForeignKeys(components.planner) : components.planner
  const statements = readsOf({ planner: plannerWithin(planner, lease.narrow), limits }, operation)
  if (statements === undefined) return undefined
  const { narrow } = lease
  if (narrow && statements.some(({ plan }) => schemaCheckOf(plan, narrow))) return undefined
  const context: ReadContext =
    time === undefined
      ? { reader: { read: (job, _, times) => reader.readCheap(job, times) }, limits, deadline: NEVER_ABORTED }
      : { reader, limits, deadline: time.deadline }
  const meter = usage && account && new Meter(usage, account, { operation, timeoutMs: time?.timeoutMs, startedMs })
  const withObjects = operation.op === 'query' && operation.json === 'arraysAndObjects'
  try {
    const request = { operation, statements, limits, withObjects }
    const result = await answerRead((reads) => read(context, { file, released }, reads), request)
    if (result === undefined) return undefined
    meter?.answered(statements, result)
    const consistency = (operation.op === 'query' && operation.consistency) || 'weak'
    const durationMs = performance.now() - startedMs
    return { result, meta: { servedBy, durationMs, attempts: 1, consistency, ...(rate && { rate }) } }
  } catch (thrown) {
    const error = time?.deadline.error ?? toDbClusterError(thrown)
    // The node also removes from an error what a narrow token may not know.
    const isForNode = error.status >= 500 || (lease.narrow !== undefined && !error.code.startsWith('SQL'))
    if (time === undefined || (time.deadline.error === undefined && isForNode)) return undefined
    meter?.failed(statements, error)
    throw error
  }
}

/** The checked statements; undefined if one of them writes or is refused. */
const readsOf = (
  checks: Parameters<typeof checkStatements>[0],
  operation: ReadOperation,
): readonly CheckedStatement[] | undefined => {
  try {
    const { statements, readOnly } = checkStatements(checks, operation)
    return readOnly ? statements : undefined
  } catch {
    return undefined
  }
}
