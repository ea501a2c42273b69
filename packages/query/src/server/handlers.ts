import {
  answerNetworkStatus,
  callMonitor,
  changeReservations,
  changeSettings,
  createToken,
  databaseStatus,
  deleteDatabase,
  ensureDatabase,
  existing,
  inventory,
  invite,
  listBackups,
  listBackupsOf,
  listDatabases,
  listHistory,
  listJobs,
  locate,
  manageKeys,
  moveReplica,
  notFound,
  notKnownYet,
  operateDatabase,
  operateNode,
  restoreNetwork,
  settingsResult,
  shipEnded,
  shipHistory,
  sleepOrWake,
  whoami,
} from '@dbcluster/admin'
import { authorize, checkLife } from '@dbcluster/auth'
import {
  answerFence,
  beginJob,
  checkUnreserved,
  finishPurge,
  previewErasure,
  previewRestore,
  serveJob,
  signUp,
} from '@dbcluster/jobs'
import {
  DbClusterError,
  internalName,
  isDataOperation,
  type JobKind,
  LEVEL,
  levelFor,
  mayChange,
  nodeOfTransfer,
  OLDEST_LEVEL,
  OPERATIONS,
  type Operation,
  type OperationName,
  stateOfKeyLife,
} from '@dbcluster/protocol'
import type { RequestContext } from '@dbcluster/replica'
import { routeSync } from '../sync/route-sync.js'
import { listBehind, schemaDiff } from './compare-databases.js'
import type { QueryNode } from './components.js'
import { type Handled, handleData } from './handle-data.js'
import { narrowRefusal } from './narrow-tokens.js'
import { revokeKey } from './revoke-key.js'
import { transactionOutcome } from './transaction-outcome.js'

type Of<O extends OperationName> = Operation & { readonly op: O }
type Handler<O extends OperationName, R = Promise<Handled>> = (
  node: QueryNode,
  context: RequestContext,
  operation: Of<O>,
) => R

/** Runs a request if its principal may. Names are checked first, then the scope, then the statements. */
export const handle = (node: QueryNode, context: RequestContext): Promise<Handled> => {
  const { principal } = context
  const { operation } = context.request
  const { scope, readersToo } = OPERATIONS[operation.op]
  const name = 'database' in operation ? internalName(principal.app, operation.database) : ''
  const refusal = principal.narrow && narrowRefusal(operation, context.hops)
  if (refusal !== undefined) throw refusal
  if ('database' in operation) authorize(principal, readersToo === true ? 'read' : scope, operation.database)
  else authorize(principal, scope)
  if (principal.life !== undefined) checkOwner(node, context)
  // During an upgrade, the node that the client reached refuses what an older node would not understand.
  if (context.hops === 0 && node.coordinator.level < LEVEL && levelFor(operation) > OLDEST_LEVEL)
    node.coordinator.requireLevel(levelFor(operation), `this request for ${operation.op}`)
  const handler = HANDLERS[operation.op] as Handler<OperationName>
  if (context.hops > 0 || !usesRows(operation) || !node.reserved.has(name)) return handler(node, context, operation)
  return context.deadline
    .wait(checkUnreserved(node, context, operation.database))
    .then(() => handler(node, context, operation))
}

/** Checks that the credential's database still exists. This node's metadata may be newer or older than that of the node that accepted the credential. */
const checkOwner = ({ coordinator, reserved }: QueryNode, { principal, hops }: RequestContext): void => {
  const name = internalName(principal.app, principal.databases?.[0] ?? '')
  const record = coordinator.record(name)
  if (reserved.has(name)) reserved.request(name)
  if (hops > 0 && stateOfKeyLife(principal, () => record) === 'unknown') throw notKnownYet(name)
  checkLife(principal, () => record)
}

/** Whether an operation creates its database, or reads or writes what it holds now. */
const usesRows = (operation: Operation): operation is Operation & { readonly database: string } =>
  isDataOperation(operation) || ['open', 'branch', 'promote', 'watch', 'sync'].includes(operation.op)

/** Wraps a handler that observes the deadline itself, or that must finish to report whether it has changed something. */
const untimed =
  <O extends OperationName>(work: Handler<O, unknown>): Handler<O> =>
  async (node, context, operation) => ({ result: await work(node, context, operation) })

/** Wraps a handler so that the request fails at its deadline, even if the work continues. */
const timed = <O extends OperationName>(work: Handler<O, unknown>): Handler<O> =>
  untimed((node, context, operation) =>
    context.deadline.wait(Promise.resolve(work(node, context, operation))).catch((cause: unknown) => {
      if (cause !== context.deadline.error || !mayChange(operation.op)) throw cause
      throw new DbClusterError('OUTCOME_UNKNOWN', `${operation.op} was not finished when its request ended`, {
        hint: 'it may still happen: check the status before you repeat it',
        cause,
      })
    }),
  )

const job: Handler<JobKind> = async (node, context, operation) => {
  const result = await beginJob(node, context, operation)
  return { result, meta: { servedBy: nodeOfTransfer(result.transfer) } }
}

const open: Handler<'open', unknown> = async (node, context, { database }) => {
  const { record, created } = await ensureDatabase(node, context, database)
  return { created, clusterId: record.decree.clusterId }
}

/** An embedded replica that opens creates its database, as a query does. */
const sync: Handler<'sync', unknown> = async (node, context, operation) => {
  if (operation.step === 'info' && context.hops === 0) await ensureDatabase(node, context, operation.database)
  return routeSync(node, context, operation)
}

const across: Handler<'queryAll' | 'changes', unknown> = (node, context, operation) => {
  node.lag.check()
  return node.across.read({ node, context, run: (peek) => handle(node, peek) }, operation)
}

/** A database that is still being created has a status too. */
const status: Handler<'status', unknown> = (node, context, { database }) => {
  const record = node.coordinator.record(internalName(context.principal.app, database))
  if (record === undefined || record.deleted) throw notFound(database)
  return databaseStatus(node, context, record)
}

const changeSleep: Handler<'hibernate' | 'wake', unknown> = (node, context, { op, database }) =>
  sleepOrWake(node, context, { record: existing(node, context, database), wanted: op })

const operate: Handler<'setReplication' | 'recover', unknown> = (node, context, operation) =>
  operateDatabase(node, existing(node, context, operation.database).name, operation)

const keys: Handler<'createKey' | 'listKeys', unknown> = (node, { principal }, operation) =>
  manageKeys(node, principal, operation)

/** One handler for each line of `OPERATIONS`. */
const HANDLERS: { readonly [O in OperationName]: Handler<O> } = {
  // The rows and the schema of a database.
  query: handleData,
  execute: handleData,
  batch: handleData,
  transaction: handleData,
  interact: handleData,
  outcome: untimed(transactionOutcome),
  schema: handleData,
  diff: untimed((node, context, operation) =>
    schemaDiff({ node, run: (peek) => handle(node, peek) }, context, operation),
  ),
  behind: timed((node, context, operation) =>
    listBehind({ node, run: (peek) => handle(node, peek) }, context, operation),
  ),
  createTable: handleData,
  dropTable: handleData,
  watch: untimed((node, context, operation) => node.live.watch(context, operation)),
  queryAll: untimed<'queryAll'>(across),
  changes: untimed<'changes'>(across),

  // A database as a whole.
  open: untimed(open),
  create: untimed((node, context, operation) =>
    node.creations.run(context, operation.database, () => signUp(node, context, operation)),
  ),
  list: timed((node, { principal }, request) => listDatabases(node, principal, request)),
  status: untimed(status),
  locate: untimed((node, context, { database }) => locate(node, context, existing(node, context, database))),
  hibernate: untimed<'hibernate'>(changeSleep),
  wake: untimed<'wake'>(changeSleep),
  setReplication: timed<'setReplication'>(operate),
  moveReplica: timed((node, context, operation) =>
    moveReplica(node.coordinator, existing(node, context, operation.database).name, operation),
  ),
  recover: timed<'recover'>(operate),
  delete: timed<'delete'>(deleteDatabase),
  erase: job,
  previewErasure: timed(previewErasure),
  settings: timed((node, context, { database }) => settingsResult(existing(node, context, database))),
  changeSettings: timed((node, context, operation) =>
    changeSettings(node, existing(node, context, operation.database), { ...operation, life: context.principal.life }),
  ),

  // Files and backups.
  export: job,
  import: job,
  sync: untimed(sync),
  jobs: untimed(listJobs),
  transfer: timed<'transfer'>(serveJob),
  readPart: timed<'readPart'>(serveJob),
  writePart: timed<'writePart'>(serveJob),
  endTransfer: timed<'endTransfer'>(serveJob),
  backup: job,
  backups: timed(listBackups),
  backupsOf: untimed((node, context, { database }) => listBackupsOf(node, context, database)),
  checkBackups: job,
  previewRestore: timed(previewRestore),
  restore: job,
  reservations: timed(changeReservations),
  restoreNetwork: timed((node, context, { network }) => restoreNetwork(node, context, network)),

  // The history, and branches.
  history: timed(listHistory),
  purgeHistory: job,
  finishPurge: timed(finishPurge),
  shipHistory: timed((node, context, { database, generation }) =>
    generation === undefined
      ? shipHistory(node, context, existing(node, context, database))
      : shipEnded(node, context, { database, generation }),
  ),
  branch: (node, context, operation) => node.creations.run(context, operation.as, () => job(node, context, operation)),
  promote: job,
  fence: timed(answerFence),

  // Credentials.
  whoami: timed((node, { principal }) => ({ ...whoami(principal), time: new Date(node.nowMs()).toISOString() })),
  createKey: timed<'createKey'>(keys),
  createToken: timed(createToken),
  listKeys: timed<'listKeys'>(keys),
  revokeKey: timed<'revokeKey'>((node, { principal }, operation) => revokeKey(node, principal, operation)),

  // The network.
  networkStatus: timed(answerNetworkStatus),
  inventory: timed(inventory),
  invite: timed(invite),
  drainNode: timed<'drainNode'>(operateNode),
  forgetNode: timed<'forgetNode'>(operateNode),
  recoverNetwork: timed<'recoverNetwork'>(operateNode),

  // Usage, health and capacity.
  usage: timed((node, context, operation) => {
    existing(node, context, operation.database)
    return callMonitor(node, context, operation)
  }),
  databases: timed<'databases'>(callMonitor),
  activity: timed<'activity'>(callMonitor),
  overview: timed<'overview'>(callMonitor),
  replicaMap: timed<'replicaMap'>(callMonitor),
  capacity: timed<'capacity'>(callMonitor),
  scrub: timed<'scrub'>(callMonitor),
  scrubStatus: timed<'scrubStatus'>(callMonitor),
  cancelScrub: timed<'cancelScrub'>(callMonitor),
}
