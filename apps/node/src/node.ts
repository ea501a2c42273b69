import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { MachineLoad } from '@dbcluster/base'
import { type Coordinator, createCoordinator, followRoster } from '@dbcluster/coordinator'
import { createCopies } from '@dbcluster/copies'
import { addProcessMetrics } from '@dbcluster/gateway'
import { type Inviter, openInviter } from '@dbcluster/join'
import { openStore } from '@dbcluster/metadata'
import { createMonitor, createNodeMetrics, LogTap, type Monitor, serveMetrics } from '@dbcluster/monitor/node'
import { rangeSize } from '@dbcluster/ports'
import { openLeaseMemory, QueryGates, QueryService, Throttle } from '@dbcluster/query'
import { Connection, FileReader } from '@dbcluster/reader'
import {
  createReplicaHost,
  createReplicaSecurity,
  createSpawnerHost,
  openDataLevel,
  openWithRoom,
  Remains,
  RemovedReplicas,
  ReplicaSizes,
  selectRqlited,
  sqliteOptionsOf,
  timingOf,
} from '@dbcluster/rqlite'
import {
  createAuditLog,
  DiskWatch,
  listeningPorts,
  lockDataDirectory,
  measureMachine,
  measureProcessTree,
  randomHex,
  systemClock,
} from '@dbcluster/runtime'
import { RAW_FORMS } from '@dbcluster/serving'
import { createSqlPlanner } from '@dbcluster/sql'
import { announceStart } from './announce-start.js'
import { coordinatorInitOf, isFounder } from './coordinator-init.js'
import { describeSelf } from './describe-self.js'
import { afterDormancy, awakeOn, stopOrphans } from './dormancy.js'
import { fileFetcher, serveFiles } from './exchange-files.js'
import { metadataOf } from './forget-metadata.js'
import { limitHeapGrowth } from './limit-heap-growth.js'
import type { NodeInit } from './node-init.js'
import { openAuthenticator } from './open-authenticator.js'
import { openBackups } from './open-backups.js'
import { openClock } from './open-clock.js'
import { openElections } from './open-elections.js'
import { openEraser } from './open-eraser.js'
import { openKeys, openNetwork } from './open-network.js'
import { openRestoreTests } from './open-restore-tests.js'
import { openServing } from './open-serving.js'
import { OwnName } from './own-name.js'
import { openPorts, portSource } from './port-source.js'
import { readerSettings } from './reader-settings.js'
import { removeLeftovers } from './remove-leftovers.js'
import { replicaSecrets } from './replica-secrets.js'
import { serveQueries } from './serve-queries.js'
import { startUpkeep } from './start-upkeep.js'
import { VERSION } from './version.js'
import { whyNotReady } from './why-not-ready.js'

/** Most requests end within this time. The node hands its leaders over without waiting for the others. */
const HTTP_HEAD_START_MS = 1_000
/** How often requests make the node read the counters of all processors. */
const LOAD_PERIOD_MS = 1_000

/** How one part of a node ends. */
export type Cleanup = () => unknown

/** The object graph, bottom up; each part says how it ends, and they end in reverse. @returns what reloads the certificate */
export const buildNode = async (init: NodeInit, onStop: (cleanup: Cleanup) => void): Promise<() => void> => {
  const { config, programs } = init
  const logTap = new LogTap()
  const metrics = createNodeMetrics(logTap)
  addProcessMetrics(metrics.registry)
  const logger = logTap.wrap(init.logger)
  // First of all, while this process is small.
  const processes = createSpawnerHost({ program: programs.spawner, argument: config.node.dataDir })
  processes.start()
  onStop(() => processes.close())
  const { dataDir, advertiseAddress } = config.node
  const lock = await lockDataDirectory(dataDir)
  onStop(() => lock.release())
  const markDataLevel = openDataLevel(dataDir, logger)
  const periodMs = timingOf(config.rqlite.timing).electionMs
  const leaseMemory = await openLeaseMemory(join(dataDir, 'leases.json'), periodMs, logger)
  const { keys, identity, others } = await openKeys(config, logger)
  const { ports, raftListenHost, openRaftHost } = await openPorts(config)
  const { path: configuredPath, allowEmbedded } = config.rqlite
  const binary = await selectRqlited(
    { configuredPath, allowEmbedded, openRaftHost, pathEnv: init.pathEnv, production: init.production },
    { dataDir, openFile: (path) => new Connection({ path, run: 'check' }, 1024 * 1024), logger: init.logger },
  )
  const retentionMs = config.database.quarantineRetentionMs
  const store = await openWithRoom(() => openStore(metadataOf(dataDir)), dataDir, { retentionMs, logger })
  onStop(() => store.close())
  logger.info('Starting cluster manager', { node_id: identity.peerId, max_databases: config.database.maxDatabases })

  const { clock, healthNotes } = openClock(config, identity.peerId, () => coordinator.roster)
  const { nowMs, reachedMs } = clock
  const entrances = () => inviter.entrances()
  const network = openNetwork(config, { keys, identity, others }, { logger, entrances, healthNotes })
  const ownName = new OwnName(advertiseAddress, logger)
  onStop(ownName.watch())
  const readers = readerSettings(init, binary)
  const reader = new FileReader(readers)
  onStop(() => reader.close())
  const sqliteOptions = await sqliteOptionsOf(binary.path, config.node.dataDir)
  const keepsHistory = config.backup?.history !== undefined && binary.shipsLog !== false
  const elections = openElections(
    {
      peerId: identity.peerId,
      periodMs,
      quiet: config.rqlite.quiet !== false && binary.obeysNode !== false,
      followLoadAfterMs: config.database.followLoadAfterMs,
    },
    { network, logger, later: () => ({ coordinator, gates, query }) },
  )
  onStop(() => elections.close())
  const { timing } = config.rqlite
  const dateMs = () => clock.settled().then(nowMs)
  const replicas = createReplicaHost({ dataDir, binary, timing, holdsLogs: keepsHistory, dateMs, raftListenHost })({
    logger,
    ports,
    security: createReplicaSecurity(replicaSecrets(keys)),
    processes,
    elections,
    onRequest: metrics.rqlitedRequest,
    readRows: (file, sql) => reader.hiddenRows(file, sql),
    releaseFile: (path) => Promise.all([reader.release(path), serving?.release(path), query.releaseFile(path)]),
    beforeLeavingSleep: (name, isRecovery) => query.sharedLogs.beforeLeavingSleep(name, isRecovery),
    betweenViews: (path, isRequired, take) =>
      reader.views.checkpoint(path, isRequired, () => query.pageLogs.duringCheckpoint(path, take)),
    beforeVotersChange: (name, committed) => query.leases.beforeVotersChange(name, committed),
    fetchFile: fileFetcher(network),
    pace: () => {
      const throttle = new Throttle(() => gates.quietMs())
      return { turn: () => throttle.wait() }
    },
  })
  onStop(() => replicas.stopAll())
  const gates: QueryGates = new QueryGates(
    replicas,
    (name) => coordinator.ownReplica(name).waitsBecause,
    (name) => coordinator.ownReplica(name).turnWaitMs,
  )
  const sizes = new ReplicaSizes(dataDir)
  const disk = new DiskWatch(dataDir, logger)
  const portPairs = Math.min(rangeSize(config.database.httpPorts), rangeSize(config.database.raftPorts))
  const coordinator: Coordinator = createCoordinator({
    ...coordinatorInitOf(config),
    portPairs,
    rqliteMajor: binary.major,
  })({
    store,
    messenger: network,
    ports: portSource(ports, advertiseAddress),
    replicas,
    gates,
    files: {
      endOf: (name, stopped) => replicas.sleepers.endOf(name, stopped),
      mayHold: (name) => query.sharedLogs.mayHold(name),
    },
    endLeases: (database) => query.leases.beforeCopy(database),
    hashContent: (name) => query.hashes.asleep(name),
    hashAt: (name, at) => query.hashes.at(name, at),
    clock: { ...systemClock, wallMs: nowMs, reachedMs },
    logger,
    randomHex,
    incarnation: store.incarnation,
    describeSelf: () => ({ ...describeSelf(config, network, { ...binary, sqliteOptions }), ...disk.info }),
    onStoreFailed: init.onFatal,
    onDiskIsOld: init.onDiskIsOld,
    onLevelRose: (level) => void markDataLevel(level),
    onNetworkIsNewer: init.onFatal,
  })
  const [transfersDirectory, seedsDirectory] = [join(dataDir, 'transfers'), join(dataDir, 'seeds')]
  await removeLeftovers(transfersDirectory, seedsDirectory)
  const copies = createCopies({ program: programs.copies, version: VERSION })
  const removedReplicas = new RemovedReplicas(dataDir)
  const remains = new Remains(dataDir)
  const forBackups = { coordinator, network, copies, removedReplicas, logger, clock, binary, logs: replicas.logs }
  const backups = await openBackups(config, { ...forBackups, peerId: identity.peerId, query: () => query })
  const restoreTests = openRestoreTests(config, { ...forBackups, backups, nowMs, peerId: identity.peerId })
  const audit = createAuditLog({ logger, ...config.audit })
  onStop(() => audit.close())
  const inviter: Inviter = await openInviter(
    { dataDir, keys, shared: init.sharedSettings, address: advertiseAddress, raftPorts: config.database.raftPorts },
    { coordinator, network, audit, logger, nowMs },
  )
  const monitor: Monitor = createMonitor(
    {
      ...{ config, coordinator, network, replicas, sizes, gates, backups, logTap, metrics, logger, clock },
      ...{ restoreTests, ownName },
      version: VERSION,
      rqliteVersion: binary.version,
      machine: { measureMachine, measureProcessTree, listeningPorts },
      ports: { total: portPairs, free: (taken) => ports.free(taken) },
      admissionWait: () => coordinator.upgradeWait ?? coordinator.admissionWait,
    },
    {
      explain: (principal, database, sql) => query.queryPlan(principal, database, sql),
      schemaNames: (principal, database) => query.schemaNames(principal, database),
      flushServing: () => serving?.flushUsage?.(),
    },
  )
  const load = new MachineLoad(LOAD_PERIOD_MS)
  const query: QueryService = new QueryService({
    coordinator,
    network,
    replicas,
    sizes,
    reader,
    copies,
    transfersDirectory,
    seedsDirectory,
    reservationsFile: join(dataDir, 'reserved-names.json'),
    jobsDirectory: join(dataDir, 'jobs'),
    removedReplicas,
    remains,
    gates,
    leaseMemory,
    rawForms: RAW_FORMS,
    countTraffic: metrics.traffic,
    sharedLog: { ...init.sharedLog, countWake: metrics.wakeByWrite },
    sync: { ...config.database.pageLogs, count: metrics.watchSync(() => query.pageLogs.totals) },
    isMachineBusy: () => load.state === 'busy',
    backups,
    keepsHistory,
    logs: binary.shipsLog === false ? undefined : replicas.logs,
    sqliteVersion: binary.sqliteVersion,
    monitor: monitor.answers,
    usage: monitor.counter,
    authenticator: await openAuthenticator(config, { keys, coordinator, network, logger, nowMs, onStop }),
    planner: createSqlPlanner({
      sqlMaxBytes: config.sql.statementMaxBytes,
      parametersMax: config.sql.parametersMax,
    }),
    limits: config.sql,
    maxSizeBytes: config.database.maxSizeBytes,
    hibernationTimeoutMs: config.database.hibernationTimeoutMs,
    logger,
    nowMs,
    time: clock,
    admission: config.limits,
    audit,
    inviter,
  })
  // After the coordinator has stopped, which ends what it still makes from a file.
  onStop(() => query.close())
  serveFiles(network, coordinator, replicas)
  serveQueries(network, coordinator, query)
  const serving = openServing(init, readers, { query, reader, monitor, coordinator, network, logger })
  const founder = await isFounder(config, others)
  query.sharedLogs.start()
  onStop(() => query.sharedLogs.stop())
  await limitHeapGrowth(coordinator, () => coordinator.start({ founder }))
  onStop(() => coordinator.stop())
  query.sharedLogs.review()
  await markDataLevel(coordinator.level)
  await stopOrphans(coordinator, replicas, identity.peerId)
  await query.loadJobs()
  await network.start()
  onStop(() => network.stop())
  onStop(() => query.drain())
  // Leadership passes to other nodes first, while this node still passes requests on.
  onStop(() => replicas.stopAll((name, stop) => gates.leave(name, stop), awakeOn(coordinator, identity.peerId)))
  onStop(() => serving?.stop())
  onStop(() => elections.leave())
  onStop(() => coordinator.stopOffering())
  onStop(() => query.pageLogHandOver.giveAll())
  onStop(followRoster(coordinator, network))
  const { peerId } = network
  const files = { remains, removedReplicas, backups, jobs: query.jobs, pageLogs: query.pageLogs }
  const eraser = openEraser({ coordinator, network, peerId, logger, ...files })
  const upkeep = { backups, restoreTests, eraser, dataDir, purging: { retentionMs, logger, reachedMs } }
  onStop(await afterDormancy(coordinator, () => startUpkeep(upkeep), init.onFatal))
  monitor.start()
  onStop(() => monitor.stop())
  const httpUrl = await serving?.start()
  if (httpUrl !== undefined) logger.info('The HTTP API is served', { url: httpUrl })
  onStop(() => serving && Promise.race([serving.stop(), pause(HTTP_HEAD_START_MS, undefined, { ref: false })]))
  const sources = serving === undefined ? [metrics.registry] : [metrics.registry, serving]
  const { listen } = config.metrics
  const probed = { coordinator, network, ownName }
  if (listen !== undefined) onStop(await serveMetrics(sources, listen, () => whyNotReady(probed)))
  onStop(await disk.start(() => coordinator.refreshSelf()))
  coordinator.refreshSelf()
  await announceStart(config, { coordinator, network, httpUrl, logger })
  return () => void serving?.reloadCertificate()
}
