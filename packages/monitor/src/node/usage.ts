import { answerActivity } from '../usage/answer-activity.js'
import { answerDatabases } from '../usage/answer-databases.js'
import { answerUsage } from '../usage/answer-usage.js'
import { replicaAwakeBecause } from '../usage/awake-because.js'
import type { HostedActivity, UsageComponents } from '../usage/components.js'
import { UsageCounter } from '../usage/usage-counter.js'
import { UsageLedger } from '../usage/usage-ledger.js'
import type { MonitorPart, Watched } from './part.js'

/** How often the number of awake databases is noted. A step of the charts lasts a minute. */
const SAMPLE_EVERY_MS = 20_000

/** What usage needs of the parts of a node that are built after the monitor. */
export interface UsageSources extends Pick<UsageComponents, 'explain' | 'schemaNames'> {
  /** Resolves when the serving processes have delivered their counts. */
  flushServing(): Promise<void> | undefined
}

/** The part of the monitor that counts. */
export interface UsagePart extends MonitorPart<'usage' | 'databases' | 'activity'> {
  /** For the requests that the node process answers. */
  readonly counter: UsageCounter
  /** For the counts of the serving processes. */
  readonly ledger: UsageLedger
}

/** Counts what the databases do, and answers for the whole network. `onRequests` gets how the counted requests ended. */
export const watchUsage = (
  watched: Watched,
  {
    explain,
    schemaNames,
    flushServing,
    stuckReplicas,
    candidates,
  }: UsageSources & Pick<UsageComponents, 'stuckReplicas' | 'candidates'>,
  onRequests: (code: string, count: number) => void,
): UsagePart => {
  const { config, coordinator, network, logTap, logger, reports } = watched
  const metadata = { database: (name: string) => coordinator.database(name), nowMs: Date.now }
  const ledger = new UsageLedger({ ...metadata, onRequests })
  const counter = new UsageCounter(config.log, { logger, deliver: (delivery) => ledger.add(delivery) })
  const isUp = (peerId: string): boolean => network.health(peerId).state !== 'unhealthy'
  const components: UsageComponents = {
    ...metadata,
    peerId: network.peerId,
    reports,
    ledger,
    own: hostedActivity(watched),
    databases: (prefix, range) => coordinator.databases(prefix, range),
    count: (app) => coordinator.countDatabases(app),
    reachable: () => new Set([network.peerId, ...network.connectedPeers().filter(isUp)]),
    flush: async () => {
      await flushServing()
      counter.flush()
    },
    explain,
    schemaNames,
    stuckReplicas,
    candidates,
  }
  logTap.on('Database woke up successfully', ({ database, duration_ms }) =>
    ledger.replicaWoke(String(database), Number(duration_ms)),
  )
  let stopListening: (() => void) | undefined
  let timer: NodeJS.Timeout | undefined
  return {
    counter,
    ledger,
    answers: {
      usage: answerUsage(components),
      databases: answerDatabases(components),
      activity: answerActivity(components),
    },
    start: () => {
      for (const record of coordinator.databases('')) ledger.observe(record)
      stopListening = coordinator.onChanged((change) => {
        if (change.type === 'recordChanged' && change.record.kind === 'database') ledger.observe(change.record)
      })
      timer = setInterval(() => ledger.sample(), SAMPLE_EVERY_MS).unref()
    },
    stop: () => {
      stopListening?.()
      clearInterval(timer)
    },
  }
}

/** What this node knows of its own replicas. A sleeping replica is measured once in each sleep, and again after a delta. */
export const hostedActivity = ({ coordinator, gates, sizes }: Watched): HostedActivity => {
  const sleepOf = (name: string): string | undefined => {
    const { stopped } = coordinator.ownReplica(name)
    return stopped && `${stopped.clusterId} ${stopped.run} ${stopped.lastIndex}`
  }
  return {
    awakeBecause: (name) => replicaAwakeBecause(gates.of(name).inFlight, coordinator.ownReplica(name).awakeBecause),
    lastQuery: (name) => gates.of(name).lastQueryAt?.toISOString() ?? null,
    dataBytes: (name) => sizes.dataOf(name, sleepOf(name)),
    diskBytes: (name) => sizes.of(name, sleepOf(name)),
  }
}
