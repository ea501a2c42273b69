import {
  databaseHealth,
  effectiveReplicas,
  pendingMove,
  type ReplicaCondition,
  toldCondition,
  toldState,
} from '@dbcluster/metadata'
import { isWriteStuck, labelsField, summaryWithStuck } from '@dbcluster/monitor'
import { databaseAwakeBecause, replicaAwakeBecause } from '@dbcluster/monitor/usage'
import {
  type DatabaseOverview,
  type DatabaseRecord,
  type DatabaseStatusResult,
  type InventoryResult,
  LIMITS,
  type Operation,
  type ReplicaActivity,
  type ReplicaAssignment,
  type ReplicaStatus,
  selects,
  splitInternalName,
  toDbClusterError,
} from '@dbcluster/protocol'
import {
  atOneHolder,
  damageError,
  holdersOf,
  type LocalDatabases,
  majorityGone,
  peerAnswers,
  type RequestContext,
  sizeLimitOf,
} from '@dbcluster/replica'
import { readBuild } from '@dbcluster/sql'
import type { AdminComponents } from '../components.js'
import { shownSettings } from '../databases/settings.js'
import { nodesUp, selectionFor } from '../lists.js'

interface StatusComponents
  extends Pick<AdminComponents, 'coordinator' | 'gates' | 'maxSizeBytes' | 'network' | 'sizes'> {
  readonly databases: LocalDatabases
  readonly pageLogs: { statusOf(name: string): Pick<ReplicaStatus, 'page_log'> }
}

/** After a wake, the status stays `waking` while slower replicas start. These values limit the polling that waits for them. */
const SETTLE = { polls: 40, pauseMs: 50 } as const
/** Time limit for other nodes to report all their replicas, with their sizes on disk. */
const INVENTORY_WITHIN_MS = 5_000

/**
 * Returns the status of one database.
 * The first node forwards the client's request to the nodes with replicas. Each reports its own replica, and the first node adds the metadata.
 */
export const databaseStatus = async (
  node: StatusComponents,
  context: RequestContext,
  record: DatabaseRecord,
): Promise<DatabaseStatusResult> => {
  const { coordinator, network, databases } = node
  const { database } = splitInternalName(record.name)
  const placed = effectiveReplicas(record)
  const others = holdersOf(record).filter((peerId) => peerId !== network.peerId)
  const running = databases.running(record.name)
  const [view, own, answers] = await Promise.all([
    // Do not query rqlited if a write is stuck, because rqlited gives no status while a write runs.
    isWriteStuck(running?.hosted) ? undefined : running?.viewNow(context.deadline),
    ownReplica(node, record),
    peerAnswers<DatabaseStatusResult>(network, others, context, { operation: { op: 'status', database } }),
  ])
  const replicas = placed.map((replica): ReplicaStatus => {
    const { peerId } = replica
    const { damage, differs } = toldState(record, peerId) ?? {}
    const assigned = {
      ...portsOf(replica),
      leader: replica.raftId === view?.raft.leaderId,
      ...(damage !== undefined && { damage }),
      ...(differs && { differs }),
    }
    if (peerId === network.peerId)
      return { ...own, ...assigned, ...portsOf(ownAddress(record, replica)), ...node.pageLogs.statusOf(record.name) }
    const reported = answers.get(peerId)?.replicas.find((one) => one.peer_id === peerId)
    // If a peer answers but omits its replica, show the status from our metadata instead of "unreachable". The replica was just removed.
    const known = answers.has(peerId) ? { status: toldCondition(record, peerId) } : {}
    return { ...unreachableReplica(peerId), ...assigned, ...known, ...reported }
  })
  const firstNode = coordinator.nodes().find(({ peerId }) => peerId === placed[0]?.peerId)
  const moving = pendingMove(record)
  return {
    database,
    ...overviewOf(record, replicas),
    ...(moving && { moving }),
    cluster_id: record.decree.clusterId,
    replicas: context.hops > 0 ? replicas.filter((replica) => replica.peer_id === network.peerId) : replicas,
    rqlite_version: readBuild(firstNode?.info.value.rqliteVersion ?? '').version,
    settings: shownSettings(record),
    size_limit_bytes: sizeLimitOf(node, record) || null,
  }
}

type Ports = Pick<ReplicaAssignment, 'httpPort' | 'raftPort'>

const portsOf = ({ httpPort, raftPort }: Ports): Pick<ReplicaStatus, 'http_port' | 'raft_port'> => ({
  http_port: httpPort,
  raft_port: raftPort,
})

/** The ports that this node's replica uses now. Raft's configuration may still list its previous ports. */
const ownAddress = ({ decree, replicas }: DatabaseRecord, replica: ReplicaAssignment): Ports => {
  const state = replicas[replica.peerId]?.value
  return (state?.clusterId === decree.clusterId ? state.address : undefined) ?? replica
}

/** Puts a database to sleep or wakes it, and returns its status. Forwards the request if this node has no working replica. */
export const sleepOrWake = async (
  node: StatusComponents,
  context: RequestContext,
  { record, wanted }: { readonly record: DatabaseRecord; readonly wanted: 'hibernate' | 'wake' },
): Promise<DatabaseStatusResult> => {
  const { coordinator, network, gates, databases } = node
  const { name } = record
  const damaged = wanted === 'wake' ? damageError(record) : undefined
  if (damaged !== undefined) throw damaged
  const change = async (): Promise<void> => {
    if (wanted === 'hibernate') return void (await context.deadline.wait(coordinator.ask({ kind: wanted, name })))
    // Wake the database as a query would. `gates.pass` asks the coordinator to wake it, and waits until it is awake.
    await gates.pass(name, context.deadline.signal, { leftMs: context.deadline.leftMs() })
    databases.get(name).requireRunning()
  }
  await atOneHolder(network, context, record, change).catch((thrown: unknown) => {
    const error = toDbClusterError(thrown)
    if (context.hops > 0 || error.code !== 'DATABASE_WAKING') throw error
    throw majorityGone(network, record, error) ?? error
  })
  const poll = (): Promise<DatabaseStatusResult> => databaseStatus(node, context, coordinator.database(name) ?? record)
  let status = await poll()
  const settles = wanted === 'wake' && context.hops === 0
  for (let polls = 1; settles && status.status === 'waking' && polls < SETTLE.polls; polls += 1) {
    await context.deadline.pause(SETTLE.pauseMs)
    status = await poll()
  }
  return status
}

/**
 * Lists the status of the databases of one app, or of all apps.
 * The first node forwards the client's request to the nodes with replicas. Each reports its own replicas, and the first node adds the metadata.
 */
export const inventory = async (
  node: StatusComponents,
  context: RequestContext,
  request: Extract<Operation, { op: 'inventory' }>,
): Promise<InventoryResult> => {
  const { coordinator, network } = node
  const isPage = selects(request)
  const { items: records, paged } =
    request.names === undefined
      ? await selectionFor(network, context.principal, request).read(coordinator)
      : { items: request.names.flatMap((name) => coordinator.database(name) ?? []), paged: {} }
  // Tell the peers which databases are on this page, because their metadata may differ from ours. If the list is too long, send only the app.
  const names = isPage && records.length <= LIMITS.databasesPerPage ? records.map(({ name }) => name) : undefined
  const operation = names ? { op: request.op, names } : { op: request.op, ...(request.app && { app: request.app }) }
  const holders = new Set(records.flatMap(holdersOf))
  holders.delete(network.peerId)
  const connected = [...nodesUp(network)].filter((peerId) => holders.has(peerId))
  const describeOwn = async (record: DatabaseRecord): Promise<DatabaseOverview> => ({
    database: record.name,
    ...overviewOf(record, [await ownReplica(node, record)]),
  })
  const [own, answers] = await Promise.all([
    Promise.all(records.filter((record) => holdersOf(record).includes(network.peerId)).map(describeOwn)),
    peerAnswers<InventoryResult>(network, connected, context, { operation, timeoutMs: INVENTORY_WITHIN_MS }),
  ])
  if (context.hops > 0) return { databases: own, silent_nodes: [] }
  const replicas = new Map<string, ReplicaActivity>()
  for (const { database, replicas: reported } of [
    ...own,
    ...[...answers.values()].flatMap(({ databases }) => databases),
  ])
    for (const replica of reported) replicas.set(`${database} ${replica.peer_id}`, replica)
  return {
    databases: records.map((record) => {
      const known = holdersOf(record).map(
        (peerId) => replicas.get(`${record.name} ${peerId}`) ?? unreachableReplica(peerId),
      )
      return { database: record.name, ...overviewOf(record, known), ...labelsField(record) }
    }),
    silent_nodes: [...holders].filter((peerId) => !answers.has(peerId)).sort(),
    ...paged,
  }
}

const ownReplica = async (
  { coordinator, network, sizes, gates, databases }: StatusComponents,
  record: DatabaseRecord,
): Promise<ReplicaActivity> => {
  const { name } = record
  const { inFlight, lastQueryAt, lastOperation } = gates.of(name)
  return {
    peer_id: network.peerId,
    status: toldCondition(record, network.peerId),
    size_bytes: await sizes.of(name),
    last_query: lastQueryAt?.toISOString() ?? null,
    last_operation: lastOperation ?? null,
    in_flight: inFlight,
    awake_because: replicaAwakeBecause(inFlight, coordinator.ownReplica(name).awakeBecause),
    ...(isWriteStuck(databases.running(name)?.hosted) && { write_stuck: true }),
  }
}

const unreachableReplica = (peerId: string): ReplicaActivity => ({
  peer_id: peerId,
  status: 'unreachable',
  size_bytes: null,
  last_query: null,
  last_operation: null,
  in_flight: null,
  awake_because: null,
})

/** Summarizes the status of a database from the status of its replicas. */
const overviewOf = <R extends ReplicaActivity>(
  record: DatabaseRecord,
  replicas: readonly R[],
): Omit<DatabaseOverview, 'database'> & { readonly replicas: readonly R[] } => {
  const conditions = new Map(replicas.map((replica) => [replica.peer_id, replica.status as ReplicaCondition]))
  const health = databaseHealth(record, (peerId) => conditions.get(peerId) ?? toldCondition(record, peerId))
  const stuck = replicas.filter(({ write_stuck }) => write_stuck).length
  return {
    status: health.status,
    summary: summaryWithStuck(health.summary, stuck),
    replicas_up: health.replicasUp,
    replicas_missing: health.replicasMissing,
    replication_factor: health.replicasWanted,
    awake_because: databaseAwakeBecause(health.status, replicas),
    replicas,
  }
}
