import { memoized } from '@dbcluster/base'
import type { JsonRows, Operation, ResultMeta, Statement, ValueFormat } from '@dbcluster/protocol'
import type { FileReader, MoveReason, ReadStatement } from '@dbcluster/reader'
import { boundRead, withIntegerArguments } from '@dbcluster/replica'
import { LONG_SQL_CHARS, plannerWithin, readsCatalog, type StatementPlan, schemaCheckOf } from '@dbcluster/sql'
import type { GrantedLease } from './grant-lease.js'
import type { LeasedReadComponents } from './leased-read.js'

type Query = Extract<Operation, { readonly op: 'query' }>

/**
 * Why a read leaves the short way, beside the reasons of the reader.
 * - `consistency`: it is a peek, or needs a read through Raft.
 * - `lease`: this process has no valid lease on the file.
 * - `refused`: the checks refuse its text or its arguments. The long way reports the error.
 * - `busy`: reads have used up this turn of the event loop.
 */
export type LongWayReason = MoveReason | 'consistency' | 'lease' | 'refused' | 'busy'

/** What the short way works with. */
export interface ReadNowComponents extends Pick<LeasedReadComponents, 'planner' | 'usage'> {
  readonly reader: Pick<FileReader, 'readNow'>
}

/** One read, and the lease that it may use. */
export interface ShortRead {
  readonly operation: Query
  readonly lease:
    | (Pick<GrantedLease, 'file' | 'limits' | 'servedBy' | 'narrow' | 'integerArguments' | 'rate'> & {
        readonly account?: GrantedLease['account'] | undefined
      })
    | undefined
}

/** The rows of a read, and how long SQLite has taken. */
export interface ShortAnswer {
  readonly result: JsonRows
  readonly meta: ResultMeta
  readonly ownMs: number
}

/**
 * The short way of a read: all its stages, without a wait, a timer or a promise. The node has checked the credential for the lease.
 * @param format @default JSON
 * @returns the answer, or why the read has to take the long way. Nothing has been counted then
 */
export const readNow = (
  { planner, reader, usage }: ReadNowComponents,
  { operation, lease }: ShortRead,
  format?: ValueFormat,
): ShortAnswer | LongWayReason => {
  const startedMs = performance.now()
  const { consistency = 'weak' } = operation
  if (operation.peek === true || (consistency !== 'weak' && consistency !== 'none')) return 'consistency'

  if (lease === undefined) return 'lease'
  if (operation.statement.sql.length >= LONG_SQL_CHARS) return 'size'
  const { file, account, servedBy, rate } = lease

  const { statement: given } = lease.integerArguments ? withIntegerArguments(operation) : operation
  let plan: StatementPlan
  let statement: ReadStatement
  try {
    plan = plannerWithin(planner, lease.narrow).plan(given.sql)
    if (!isOrdinaryRead(plan) || (lease.narrow && schemaCheckOf(plan, lease.narrow))) return 'statement'
    statement = boundRead(plan, (given as Statement).args, given)
  } catch {
    return 'refused'
  }
  if (operation.json === 'arraysAndObjects') statement = { withObjects: true, ...statement }

  const times: number[] = []
  const limits = { rowsMax: lease.limits.resultRowsMax, bytesMax: lease.limits.resultBytesMax }
  const result = reader.readNow({ file, statement, limits }, times, format)
  if (typeof result === 'string') return result

  const [ownMs = 0, durationMs] = [times[0], performance.now() - startedMs]
  const counted = {
    source: plan,
    ownMs,
    isRead: true,
    rowsReturned: result.count,
    rowsChanged: 0,
    code: undefined,
  }
  if (account !== undefined) usage?.count(account, { statements: [counted], durationMs, code: undefined })
  return { result, ownMs, meta: { servedBy, durationMs, attempts: 1, consistency, ...(rate && { rate }) } }
}

/** Reads of the catalog are rewritten. The other rewritten reads use functions or virtual tables, for which the reader moves them. */
const isOrdinaryRead = memoized((plan: StatementPlan): boolean => plan.kind === 'read' && !readsCatalog(plan))
