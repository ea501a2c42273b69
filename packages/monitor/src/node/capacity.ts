import { stat } from 'node:fs/promises'
import { answerCapacity } from '../capacity/answer.js'
import { AverageSizes } from '../capacity/average-sizes.js'
import { recent } from '../capacity/recent.js'
import type { CapacityReport, CapacitySettings } from '../capacity/report.js'
import { RequestTrend } from '../capacity/store-requests.js'
import { DailyPeak, DiskTrend, memoryUseOf, ProcessorTrend } from '../capacity/trends.js'
import { WakeTrend } from '../capacity/wake-rate.js'
import { type Census, namesOf } from '../census.js'
import type { MonitorPart, Watched } from './part.js'

/** Processor use, disk growth and the peak of awake replicas need earlier samples, so the node takes one at this interval even without requests. */
const SAMPLE_EVERY_MS = 60_000

/** Measures this node, and answers for the capacity of the network. */
export const watchCapacity = (watched: Watched, census: Census): MonitorPart<'capacity'> => {
  const { config, coordinator, network, ports, replicas, sizes, reports, logger } = watched
  const { database } = config
  const hosted = (): readonly string[] => namesOf(census.groupsOn(network.peerId))
  const awake = (): readonly string[] => census.awakeOn(network.peerId)
  const sample = recent(sampler(watched, awake))
  const averages = new AverageSizes(async (name) => ({
    diskBytes: await sizes.of(name),
    dataBytes: (await stat(replicas.file(name)).catch(() => undefined))?.size ?? 0,
  }))
  const average = recent(async () => ({ sizes: await averages.update(hosted()) }), { sizes: null })
  const listening = recent(watched.machine.listeningPorts)

  const measure = async (): Promise<CapacityReport> => {
    const [sampled, averaged, takenOn] = await Promise.all([sample(), average(), listening()])
    const info = coordinator.nodes().find(({ peerId }) => peerId === network.peerId)?.info.value
    return {
      ...sampled,
      ...averaged,
      name: config.node.name,
      draining: info?.draining === true,
      diskLow: info?.diskLow === true,
      host: config.node.advertiseAddress,
      ...(info?.zone !== undefined && { zone: info.zone }),
      // The coordinator also counts replicas that are arriving or leaving.
      replicas: info?.databases ?? hosted().length,
      awake: awake().filter((name) => replicas.get(name) !== undefined).length,
      places: database.maxDatabases,
      maxAwake: database.maxAwake,
      ports: {
        total: ports.total,
        free: ports.free({ http: takenOn('127.0.0.1'), raft: takenOn(config.node.advertiseAddress) }),
      },
    }
  }
  const settings = {
    replicationFactor: database.replicationFactor,
    sleeps: database.hibernationTimeoutMs > 0,
    replacementsAtOnce: database.replacementsAtOnce,
    databasesPerApp: config.limits.databasesPerApp,
    bucket: bucketOf(config),
  }
  const tick = (): void =>
    void sample().catch((error: unknown) => logger.debug('Cannot measure this node', { error: String(error) }))
  let timer: NodeJS.Timeout | undefined
  return {
    answers: answerCapacity(settings, {
      reports,
      measure,
      databases: () => census.groups().map(({ sample }) => sample),
      countLike: (record) => census.countLike(record),
      nowMs: Date.now,
    }),
    start: () => {
      tick()
      timer ??= setInterval(tick, SAMPLE_EVERY_MS).unref()
    },
    stop: () => clearInterval(timer),
  }
}

const bucketOf = ({ backup }: Watched['config']): CapacitySettings['bucket'] => {
  const { intervalMs: historyIntervalMs, mergeIntervalMs } = backup?.history ?? {}
  const isBucket = backup !== undefined && 's3' in backup.store
  return isBucket && historyIntervalMs && mergeIntervalMs ? { historyIntervalMs, mergeIntervalMs } : undefined
}

const sampler = (
  { config, coordinator, replicas, backups, machine: system }: Watched,
  awakeNames: () => readonly string[],
) => {
  const [processor, disk, awake, requests] = [
    new ProcessorTrend(),
    new DiskTrend(),
    new DailyPeak(),
    new RequestTrend(),
  ]
  const wakes = new WakeTrend()
  return async () => {
    // A replica that an earlier run of this node started is not among its descendants.
    const ofReplicas = new Set(awakeNames().flatMap((name) => replicas.get(name)?.pid ?? []))
    const [machine, tree] = await Promise.all([
      system.measureMachine(config.node.dataDir),
      system.measureProcessTree([process.pid, ...ofReplicas]),
    ])
    const processes = tree.map(({ pid, startTime, ...use }) => ({
      id: `${pid} ${startTime}`,
      isReplica: ofReplicas.has(pid),
      ...use,
    }))
    const atMs = performance.now()
    const turns = coordinator.places?.turns
    const counts = backups?.status().requests
    return {
      ...machine,
      ...(counts && { storeRequests: requests.add(atMs, counts) }),
      ...(turns && { wakes: wakes.add(atMs, turns) }),
      awakePeak: awake.add(atMs, ofReplicas.size),
      memoryUse: memoryUseOf(processes),
      processorUse: processor.add(atMs, processes),
      diskGrowthBytesPerSecond: disk.add(atMs, machine.disk.totalBytes - machine.disk.freeBytes),
    }
  }
}
