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
import { backUpNow, checkBackups, listBackups, restoreNetwork } from './administration/backups.js'
import { manageKeys } from './administration/keys.js'
import { askMonitor, whoami } from './administration/monitor.js'
import { networkStatus } from './administration/network-status.js'
import { operateDatabase, operateNode } from './administration/operate.js'
import { restorableOf, restore } from './administration/restore.js'
import { changeLife, databaseStatus, inventory } from './administration/status.js'
import { checkMayCreate, checkQuota, notFound } from './admission/creation-checks.js'
import { type CheckedOperation, checkStatements } from './check-statements.js'
import type { Ask, DataAsk, QueryNode } from './components.js'
import { meterOf } from './count-usage.js'
import { atStatement } from './failures.js'
import { locate } from './routing/locate.js'
import { isPeek } from './routing/peek.js'
import type { Routed } from './routing/router.js'
import { beginDatabase, bringUpload } from './transfers/begin-database.js'
import { exportFollowing } from './transfers/begin-export.js'
import { serveTransfer } from './transfers/transfers.js'

/** A result, and what is worth telling of how it came about. */
export interface Performed {
  readonly result: unknown
  readonly meta?: Partial<ResultMeta>
}

/** Does what was asked, if the principal may: names are checked first, then the scope, then the statements. */
export const perform = async (node: QueryNode, ask: Ask): Promise<Performed> => {
  const { operation } = ask.request
  const { scope, readersToo } = OPERATIONS[operation.op]
  if (!('database' in operation)) {
    authorize(ask.principal, scope)
    return { result: await ask.deadline.wait(administer(node, ask, operation)) }
  }
  const name = internalName(ask.principal.app, operation.database)
  authorize(ask.principal, readersToo === true ? 'read' : scope, operation.database)
  if (isDataOperation(operation)) return onReplica(node, ask, { name, operation })
  return { result: await onDatabase(node, ask, { name, operation }) }
}

type DatabaseOperation = Extract<Operation, { readonly database: string }>

interface About<O extends DatabaseOperation> {
  readonly name: string
  readonly operation: O
}

/** What is asked of a database as a whole. */
const onDatabase = async (
  node: QueryNode,
  ask: Ask,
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
      const { record, created } = await ensured(node, ask, { name, operation })
      return { created, clusterId: record.decree.clusterId }
    }
    case 'status': {
      const record = coordinator.record(name)
      if (record === undefined || record.deleted) throw notFound(database)
      return databaseStatus(node, ask, record)
    }
    case 'usage':
      existing()
      return ask.deadline.wait(askMonitor(node, ask, operation))
    case 'locate':
      return locate(node, ask, existing())
    case 'backup':
      return backUpNow(node, ask, existing())
    case 'backupsOf':
      return { backups: (await restorableOf(node, ask, database)).map(({ info }) => info) }
    case 'checkBackups':
      return checkBackups(node, ask, database)
    case 'restore':
      authorize(ask.principal, OPERATIONS.restore.scope, operation.as)
      return restore(node, ask, operation)
    case 'hibernate':
    case 'wake':
      return changeLife(node, ask, { record: existing(), wanted: operation.op })
    case 'import':
      return beginDatabase(node, ask, { ...operation, bring: await bringUpload(node, operation.bytes) })
    case 'setReplication':
    case 'recover':
      return ask.deadline.wait(operateDatabase(node, existing().name, operation))
    case 'delete':
      await ask.deadline.wait(coordinator.ask({ kind: 'delete', name: existing().name }))
      return { deleted: true }
  }
}

/** What is asked of the network rather than of one database. */
const administer = async (
  node: QueryNode,
  ask: Ask,
  operation: Exclude<Operation, DatabaseOperation>,
): Promise<unknown> => {
  switch (operation.op) {
    case 'list':
      return { databases: visibleDatabases(node, ask) }
    case 'networkStatus':
      return networkStatus(node, ask.principal.operator === true)
    case 'inventory':
      return inventory(node, ask, operation.app)
    case 'databases':
    case 'activity':
    case 'overview':
    case 'replicaMap':
    case 'capacity':
      return askMonitor(node, ask, operation)
    case 'whoami':
      return whoami(ask.principal)
    case 'backups':
      return listBackups(node, ask, operation.app)
    case 'restoreNetwork':
      return restoreNetwork(node, ask, operation.network)
    case 'createKey':
    case 'listKeys':
    case 'revokeKey':
      return manageKeys(node, ask.principal, operation)
    case 'drainNode':
    case 'forgetNode':
    case 'recoverNetwork':
      return operateNode(node, ask, operation)
    case 'transfer':
    case 'readPart':
    case 'writePart':
    case 'endTransfer':
      return serveTransfer(node, ask, operation)
  }
}

const visibleDatabases = ({ coordinator }: QueryNode, { principal }: Ask): readonly string[] => {
  const all = coordinator.databases(`${principal.app}_`).map((record) => splitInternalName(record.name).database)
  const { databases } = principal
  return databases === undefined ? all : all.filter((name) => databases.includes(name))
}

/** What needs the rows or the schema of a database. */
const onReplica = async (node: QueryNode, ask: Ask, about: About<DataOperation>): Promise<Performed> => {
  const { operation } = about
  // A node of an earlier release refuses the field. The first node has checked the level for all others.
  if ('peek' in operation && ask.hops === 0) node.coordinator.requireLevel?.(MONITOR_LEVEL, 'peek')
  // Before anything is created on its behalf.
  const { given, onlyReads, readOnly } = checked(node, ask, about)
  if (!onlyReads) authorizeWrites(node, ask, operation)
  const record = await usable(node, ask, about)
  if (operation.op === 'export') {
    const result = await exportFollowing(node, ask, { record, operation })
    if (result !== undefined) return { result, meta: { servedBy: node.network.peerId, attempts: 1 } }
  }
  const meter = meterOf(node, ask, { operation, record })
  let routed: Routed
  try {
    routed = await node.router.route(record, { given, readOnly, ...ask } as DataAsk)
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
const checked = (node: QueryNode, ask: Ask, { name, operation }: About<DataOperation>): CheckedOperation => {
  try {
    return checkStatements(node, operation)
  } catch (error) {
    meterOf(node, ask, { operation, record: node.coordinator.database(name) })?.refused(toDbClusterError(error))
    throw error
  }
}

/** In an open transaction only the write is refused, so the error says which statement that is. */
const authorizeWrites = ({ planner }: QueryNode, { principal }: Ask, operation: DataOperation): void => {
  const check = (): void => authorize(principal, OPERATIONS[operation.op].scope)
  if (operation.op !== 'interact') return check()
  const isWrite = ({ sql }: { readonly sql: string }): boolean => !transactionControl(sql) && !isRead(planner.plan(sql))
  atStatement(operation.statements.findIndex(isWrite), check)
}

const usable = async (node: QueryNode, ask: Ask, about: About<DataOperation>): Promise<DatabaseRecord> => {
  const record = node.coordinator.database(about.name)
  if (record !== undefined) return record
  // The node that asked us knows the database; we shall in a moment.
  if (ask.hops > 0) throw new DbClusterError('NOT_REPLICA', `this node does not know ${about.name} yet`)
  if (isPeek(about.operation)) throw notFound(about.operation.database, 'a peek creates none; list shows what is there')
  if (OPERATIONS[about.operation.op].creates !== true) throw notFound(about.operation.database)
  return (await ensured(node, ask, about)).record
}

/** The database, made if it is missing and the principal may. */
const ensured = async (
  node: QueryNode,
  ask: Ask,
  { name, operation }: About<DatabaseOperation>,
): Promise<EnsuredDatabase> => {
  const { coordinator, trail } = node
  const record = coordinator.database(name)
  if (record !== undefined) return { record, created: false }
  checkMayCreate(ask, operation.database)
  try {
    checkQuota(node, ask.principal.app)
    const made = await ask.deadline.wait(coordinator.ask({ kind: 'ensure', name }))
    if (made.created) trail.creation(ask)
    return made
  } catch (error) {
    trail.creation(ask, toDbClusterError(error).code)
    throw error
  }
}
