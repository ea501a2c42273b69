import { authorize } from '@dbcluster/auth'
import type { EnsuredDatabase } from '@dbcluster/coordinator'
import {
  type DatabaseRecord,
  type DataOperation,
  DbClusterError,
  internalName,
  isDataOperation,
  MONITOR_LEVEL,
  OPERATIONS,
  type Operation,
  type ResultMeta,
  splitInternalName,
  toDbClusterError,
} from '@dbcluster/protocol'
import { isRead, transactionControl } from '@dbcluster/sql'
import { backUpNow, checkBackups, listBackups, restoreNetwork } from '../admin/backups.js'
import { checkMayCreate, checkQuota, notFound } from '../admin/creation-checks.js'
import { manageKeys } from '../admin/keys.js'
import { callMonitor, whoami } from '../admin/monitor.js'
import { networkStatus } from '../admin/network-status.js'
import { operateDatabase, operateNode } from '../admin/operate.js'
import { restorableOf, restore } from '../admin/restore.js'
import { databaseStatus, inventory, sleepOrWake } from '../admin/status.js'
import { beginDatabase, receiveUpload } from '../admin/transfers/begin-database.js'
import { exportFollowing } from '../admin/transfers/begin-export.js'
import { serveTransfer } from '../admin/transfers/transfers.js'
import { type CheckedOperation, checkStatements } from '../database/check-statements.js'
import { atStatement } from '../database/failures.js'
import { locate } from '../routing/locate.js'
import { isPeek } from '../routing/peek.js'
import type { Routed } from '../routing/router.js'
import type { DataContext, QueryNode, RequestContext } from './components.js'
import { meterOf } from './count-usage.js'

/** A result, and what is worth telling of how it came about. */
export interface Performed {
  readonly result: unknown
  readonly meta?: Partial<ResultMeta>
}

/** Does what was asked, if the principal may: names are checked first, then the scope, then the statements. */
export const perform = async (node: QueryNode, context: RequestContext): Promise<Performed> => {
  const { operation } = context.request
  const { scope, readersToo } = OPERATIONS[operation.op]
  if (!('database' in operation)) {
    authorize(context.principal, scope)
    return { result: await context.deadline.wait(administer(node, context, operation)) }
  }
  const name = internalName(context.principal.app, operation.database)
  authorize(context.principal, readersToo === true ? 'read' : scope, operation.database)
  if (isDataOperation(operation)) return onReplica(node, context, { name, operation })
  return { result: await onDatabase(node, context, { name, operation }) }
}

type DatabaseOperation = Extract<Operation, { readonly database: string }>

interface About<O extends DatabaseOperation> {
  readonly name: string
  readonly operation: O
}

/** What is asked of a database as a whole. */
const onDatabase = async (
  node: QueryNode,
  context: RequestContext,
  { name, operation }: About<Exclude<DatabaseOperation, DataOperation>>,
): Promise<unknown> => {
  const { coordinator } = node
  const { database } = operation
  const existing = (): DatabaseRecord => {
    const record = coordinator.database(name)
    if (record === undefined) throw notFound(database)
    return record
  }
  switch (operation.op) {
    case 'open': {
      const { record, created } = await ensured(node, context, { name, operation })
      return { created, clusterId: record.decree.clusterId }
    }
    case 'status': {
      const record = coordinator.record(name)
      if (record === undefined || record.deleted) throw notFound(database)
      return databaseStatus(node, context, record)
    }
    case 'usage':
      existing()
      return context.deadline.wait(callMonitor(node, context, operation))
    case 'locate':
      return locate(node, context, existing())
    case 'backup':
      return backUpNow(node, context, existing())
    case 'backupsOf':
      return { backups: (await restorableOf(node, context, database)).map(({ info }) => info) }
    case 'checkBackups':
      return checkBackups(node, context, database)
    case 'restore':
      authorize(context.principal, OPERATIONS.restore.scope, operation.as)
      return restore(node, context, operation)
    case 'hibernate':
    case 'wake':
      return sleepOrWake(node, context, { record: existing(), wanted: operation.op })
    case 'import':
      return beginDatabase(node, context, { ...operation, fetchSeed: await receiveUpload(node, operation.bytes) })
    case 'setReplication':
    case 'recover':
      return context.deadline.wait(operateDatabase(node, existing().name, operation))
    case 'delete':
      await context.deadline.wait(coordinator.ask({ kind: 'delete', name: existing().name }))
      return { deleted: true }
  }
}

/** What is asked of the network rather than of one database. */
const administer = async (
  node: QueryNode,
  context: RequestContext,
  operation: Exclude<Operation, DatabaseOperation>,
): Promise<unknown> => {
  switch (operation.op) {
    case 'list':
      return { databases: visibleDatabases(node, context) }
    case 'networkStatus':
      return networkStatus(node, context.principal.operator === true)
    case 'inventory':
      return inventory(node, context, operation.app)
    case 'databases':
    case 'activity':
    case 'overview':
    case 'replicaMap':
    case 'capacity':
      return callMonitor(node, context, operation)
    case 'whoami':
      return whoami(context.principal)
    case 'backups':
      return listBackups(node, context, operation.app)
    case 'restoreNetwork':
      return restoreNetwork(node, context, operation.network)
    case 'createKey':
    case 'listKeys':
    case 'revokeKey':
      return manageKeys(node, context.principal, operation)
    case 'drainNode':
    case 'forgetNode':
    case 'recoverNetwork':
      return operateNode(node, context, operation)
    case 'transfer':
    case 'readPart':
    case 'writePart':
    case 'endTransfer':
      return serveTransfer(node, context, operation)
  }
}

const visibleDatabases = ({ coordinator }: QueryNode, { principal }: RequestContext): readonly string[] => {
  const all = coordinator.databases(`${principal.app}_`).map((record) => splitInternalName(record.name).database)
  const { databases } = principal
  return databases === undefined ? all : all.filter((name) => databases.includes(name))
}

/** What needs the rows or the schema of a database. */
const onReplica = async (node: QueryNode, context: RequestContext, about: About<DataOperation>): Promise<Performed> => {
  const { operation } = about
  // A node of an earlier release refuses the field. The first node has checked the level for all others.
  if ('peek' in operation && context.hops === 0) node.coordinator.requireLevel?.(MONITOR_LEVEL, 'peek')
  // Before anything is created on its behalf.
  const { given, onlyReads, readOnly } = checked(node, context, about)
  if (!onlyReads) authorizeWrites(node, context, operation)
  const record = await usable(node, context, about)
  if (operation.op === 'export') {
    const result = await exportFollowing(node, context, { record, operation })
    if (result !== undefined) return { result, meta: { servedBy: node.network.peerId, attempts: 1 } }
  }
  const meter = meterOf(node, context, { operation, record })
  let routed: Routed
  try {
    routed = await node.router.route(record, { given, readOnly, ...context } as DataContext)
  } catch (error) {
    meter?.failed(given, toDbClusterError(error))
    throw error
  }
  const { result, servedBy, attempts, wokeMs } = routed
  meter?.answered(given, result)
  const consistency = (operation.op === 'query' && operation.consistency) || 'weak'
  const meta = readOnly ? { servedBy, attempts, consistency } : { servedBy, attempts }
  return { result, meta: wokeMs === 0 ? meta : { ...meta, wokeMs } }
}

/** A statement that is refused counts as an error of its database, if that exists. */
const checked = (
  node: QueryNode,
  context: RequestContext,
  { name, operation }: About<DataOperation>,
): CheckedOperation => {
  try {
    return checkStatements(node, operation)
  } catch (error) {
    meterOf(node, context, { operation, record: node.coordinator.database(name) })?.refused(toDbClusterError(error))
    throw error
  }
}

/** In an open transaction only the write is refused, so the error says which statement that is. */
const authorizeWrites = ({ planner }: QueryNode, { principal }: RequestContext, operation: DataOperation): void => {
  const check = (): void => authorize(principal, OPERATIONS[operation.op].scope)
  if (operation.op !== 'interact') return check()
  const isWrite = ({ sql }: { readonly sql: string }): boolean => !transactionControl(sql) && !isRead(planner.plan(sql))
  atStatement(operation.statements.findIndex(isWrite), check)
}

const usable = async (
  node: QueryNode,
  context: RequestContext,
  about: About<DataOperation>,
): Promise<DatabaseRecord> => {
  const record = node.coordinator.database(about.name)
  if (record !== undefined) return record
  // The node that asked us knows the database; we shall in a moment.
  if (context.hops > 0) throw new DbClusterError('NOT_REPLICA', `this node does not know ${about.name} yet`)
  if (isPeek(about.operation)) throw notFound(about.operation.database, 'a peek creates none; list shows what is there')
  if (OPERATIONS[about.operation.op].creates !== true) throw notFound(about.operation.database)
  return (await ensured(node, context, about)).record
}

/** The database, made if it is missing and the principal may. */
const ensured = async (
  node: QueryNode,
  context: RequestContext,
  { name, operation }: About<DatabaseOperation>,
): Promise<EnsuredDatabase> => {
  const { coordinator, trail } = node
  const record = coordinator.database(name)
  if (record !== undefined) return { record, created: false }
  checkMayCreate(context, operation.database)
  try {
    checkQuota(node, context.principal.app)
    const made = await context.deadline.wait(coordinator.ask({ kind: 'ensure', name }))
    if (made.created) trail.creation(context)
    return made
  } catch (error) {
    trail.creation(context, toDbClusterError(error).code)
    throw error
  }
}
