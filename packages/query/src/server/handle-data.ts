import { checkStillListed, ensureDatabase, notFound, notKnownYet } from '@dbcluster/admin'
import { authorize } from '@dbcluster/auth'
import { endLogOfPages } from '@dbcluster/jobs'
import { settingsOf } from '@dbcluster/metadata'
import {
  commitInSteps,
  type DatabaseRecord,
  type DataOperation,
  DbClusterError,
  internalName,
  isKeyed,
  needsLeader,
  OPERATIONS,
  type Principal,
  type ResultMeta,
  toDbClusterError,
} from '@dbcluster/protocol'
import {
  atStatement,
  type CheckedOperation,
  checkStatements,
  checkWritable,
  damageError,
  planAhead,
  type RequestContext,
  withIntegerArguments,
} from '@dbcluster/replica'
import {
  checkInTransaction,
  isRead,
  plannerWithin,
  plannerWithoutForeignKeys,
  transactionControl,
} from '@dbcluster/sql'
import { isPeek } from '../routing/peek.js'
import type { QueryNode } from './components.js'
import { meterOf } from './count-usage.js'
import { readHere } from './read-here.js'

/** A result, and how it came about. */
export interface Handled {
  readonly result: unknown
  readonly meta?: Partial<ResultMeta>
}

/** Handles an operation on the rows or the schema of a database: checks its statements, finds or creates the database, and routes it. */
export const handleData = async (node: QueryNode, context: RequestContext, given: DataOperation): Promise<Handled> => {
  const { principal, deadline } = context
  // It comes first, because the database's record may change meanwhile.
  const planning = planAhead(checksFor(node, undefined, principal), given, deadline)
  const own = planning === undefined ? node : { planner: await planning, limits: node.limits }
  if (planning !== undefined) await checkStillListed(node, context, given.database)
  const known = node.coordinator.database(internalName(principal.app, given.database))
  const isPlainQuery = given.op === 'query' && given.since === undefined
  const short = isPlainQuery && known !== undefined ? readHere(node, context, given, known) : undefined
  if (typeof short === 'object') return short
  if (short !== undefined) context.declined = short
  // Work that has begun goes on.
  if (context.hops === 0 && !continuesTransaction(given)) node.lag.check()
  const operation = settingsOf(known).integerArguments ? withIntegerArguments(given) : given
  const checks = checksFor(own, known, principal)
  let checked: CheckedOperation
  try {
    checked = checkStatements(checks, operation)
  } catch (error) {
    meterOf(node, context, { operation, record: known })?.refused(toDbClusterError(error))
    throw error
  }
  const { onlyReads, readOnly } = checked
  if (!onlyReads) authorizeWrites(checks, context, { operation, record: known })
  const damaged = damageError(known, !needsLeader(operation))
  if (damaged !== undefined) throw damaged
  const record = known ?? (await create(node, context, operation))
  // Check again for a new database, because only its record shows whether foreign keys are enforced.
  const { statements } = record === known ? checked : checkStatements(checksFor(own, record, principal), operation)
  context.checked = statements
  const route = { record, operation, statements, readOnly, principal, deadline, context, local: node.operations }
  const meter = meterOf(node, context, { operation, record })
  const routed = commitInSteps(operation, (step) =>
    node.router.route(step === operation ? route : { ...route, operation: step }),
  )
  const { result, servedBy, attempts, wokeMs } = await routed.catch((error: unknown) => {
    if (!readOnly) node.stamper.onWrite(record.name, operation, statements)
    meter?.failed(statements, toDbClusterError(error))
    throw error
  })
  if (!readOnly) node.stamper.onWrite(record.name, operation, statements)
  meter?.answered(statements, result)
  if (!readOnly && context.hops === 0 && statements.some(({ plan }) => plan.verb === 'VACUUM'))
    await afterVacuum(node, record.name)
  const consistency = (operation.op === 'query' && operation.consistency) || 'weak'
  const meta = readOnly ? { servedBy, attempts, consistency } : { servedBy, attempts }
  return { result, meta: wokeMs === 0 ? meta : { ...meta, wokeMs } }
}

/** With VACUUM, an owner gets rid of deleted values, but the log of pages still has them. Embedded replicas need nearly all pages anyway. */
const afterVacuum = async (node: QueryNode, name: string): Promise<void> => {
  if (node.coordinator.database(name)?.sync === undefined) return
  await endLogOfPages(node, name).catch((cause: unknown) => {
    const message = `VACUUM has run, but the log of pages may still have deleted values: ${toDbClusterError(cause).message}`
    throw new DbClusterError('OUTCOME_UNKNOWN', message, { hint: 'run VACUUM again when most nodes are up', cause })
  })
}

const continuesTransaction = (operation: DataOperation): boolean =>
  operation.op === 'interact' && operation.transaction !== undefined

type Checks = Pick<QueryNode, 'planner' | 'limits'>

const checksFor = (node: Checks, record: DatabaseRecord | undefined, { narrow }: Principal): Checks => {
  const planner = record?.decree.foreignKeys === false ? plannerWithoutForeignKeys(node.planner) : node.planner
  return { planner: plannerWithin(planner, narrow), limits: node.limits }
}

/** Checks that the caller may write. In an open transaction, the error has the index of the first write, because only that statement is refused. */
const authorizeWrites = (
  { planner }: Checks,
  { principal }: RequestContext,
  { operation, record }: { readonly operation: DataOperation; readonly record: DatabaseRecord | undefined },
): void => {
  const check = (): void => {
    authorize(principal, OPERATIONS[operation.op].scope)
    // The commit checks this too, but an early refusal avoids a wake. A keyed write goes on, so that a retry learns whether it was already applied.
    if (!isKeyed(operation)) checkWritable(record)
  }
  if (operation.op !== 'interact') return check()
  const isWrite = ({ sql }: { readonly sql: string }): boolean =>
    !transactionControl(sql) && !isRead(checkInTransaction(planner, sql))
  atStatement(operation.statements.findIndex(isWrite), check)
}

/** Creates the missing database, if the operation may. */
const create = async (node: QueryNode, context: RequestContext, operation: DataOperation): Promise<DatabaseRecord> => {
  const { database } = operation
  const name = internalName(context.principal.app, database)
  if (context.hops > 0) throw notKnownYet(name)
  if (isPeek(operation)) throw notFound(database, 'a peek creates none; list shows what is there')
  if (OPERATIONS[operation.op].creates !== true) throw notFound(database)
  if (continuesTransaction(operation) && node.coordinator.record(name)?.deleted === true) throw deletedUnder(database)
  return (await ensureDatabase(node, context, database)).record
}

const deletedUnder = (database: string): DbClusterError =>
  new DbClusterError('TRANSACTION_NOT_FOUND', `the database ${database} was deleted, which has ended the transaction`, {
    hint: 'a new transaction would create an empty database of this name',
    details: { fate: 'unknown' },
  })
