import { setTimeout as pause } from 'node:timers/promises'
import { eventually, findPortRanges, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { processorTimeMs } from '../processor-time.js'
import { QUIET } from '../quiet.js'
import { hibernate, make } from '../sleepers.js'
import { profiled, UNLIMITED } from '../throughput/clusters.js'
import { fillStores } from './fill.js'

const NODES = 3
const TEMPLATE = 'sleeper'
/** Room for the databases that are created during the run. */
const SPARE_PLACES = 1_000
/** After the last replica has stopped, the nodes hash their files and exchange the hashes. */
const COMPARE_MS = 2_000

/** Three nodes and a gateway. */
export interface Network extends AsyncDisposable {
  readonly cluster: TestCluster
  /** Where the first node serves its metrics. */
  readonly metricsUrl: string
  /** Processor time of the first node's process, from its launch until all nodes answered. */
  readonly startMs: number
}

/**
 * Starts a network in which each node has so many sleeping replicas. Its nodes are restarted once, also if it stays empty.
 * @param profile a directory for CPU profiles of the nodes
 */
export const startNetwork = async (sleepers: number, profile?: string): Promise<Network> => {
  const [{ start: metricsPort } = { start: 0 }] = await findPortRanges(1, NODES)
  const cluster = await startTestCluster({
    ...QUIET,
    nodes: NODES,
    databasesMax: 50,
    sets: [
      ...QUIET.sets,
      ...UNLIMITED,
      `database.max_databases=${sleepers + SPARE_PLACES}`,
      'database.max_awake=20',
      'limits.databases_per_app=0',
      // The default. Test clusters check more often.
      'discovery.health_check_interval=10s',
    ],
    launcher: (index) =>
      index < NODES
        ? [
            'env',
            `DBCLUSTER_METRICS__LISTEN=127.0.0.1:${metricsPort + index}`,
            ...(profile ? profiled(profile)(index) : []),
          ]
        : [],
  })
  try {
    const startMs = await restartWith(cluster, sleepers)
    return {
      cluster,
      metricsUrl: `http://127.0.0.1:${metricsPort}/metrics`,
      startMs,
      [Symbol.asyncDispose]: cluster.stop,
    }
  } catch (error) {
    await cluster.stop()
    throw error
  }
}

const restartWith = async (cluster: TestCluster, sleepers: number): Promise<number> => {
  if (sleepers > 0) {
    await make(cluster, TEMPLATE)
    await hibernate(cluster, TEMPLATE)
    await eventually('all replicas have stopped', () => cluster.rqliteds().length === 0)
    await pause(COMPARE_MS)
  }
  await Promise.all(cluster.nodes.map((node) => node.kill('SIGTERM')))
  await fillStores(cluster, { database: TEMPLATE, count: sleepers })
  await Promise.all(cluster.nodes.map((node) => node.start()))
  await cluster.settled()
  return processorTimeMs(cluster.nodes[0]?.pid ?? 0)
}
