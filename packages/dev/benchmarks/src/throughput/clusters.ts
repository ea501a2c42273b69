import { join } from 'node:path'
import {
  type BareCluster,
  bareBinary,
  bareSecurity,
  eventually,
  findPortRanges,
  startBareCluster,
  startTestCluster,
  type TestCluster,
  type TestClusterInit,
} from '@dbcluster/testkit'
import { leadingNode } from '../leading-node.js'
import { QUIET } from '../quiet.js'
import { type BareName, clusterOf, type TargetName } from './targets.js'
import { FILL, TABLES } from './workloads.js'

/** The first database. */
export const DATABASE = 'bench'
/** The load comes with one key, which by default may have 200 requests on their way. */
export const UNLIMITED = ['limits.requests_per_second=0', 'limits.concurrent_requests=1000']
/** With the shorter times of `local` a leader is replaced under load without need. */
const TIMING = 'lan'
/** Databases that start side by side. */
export const STARTS_AT_ONCE = 5
const PORTS_PER_CLUSTER = 6
/** Linux divides the processors among sessions. In one with the load, all nodes together would weigh as much as the replicas of one. */
export const OWN_SESSION = process.platform === 'linux' ? ['setsid'] : []

/** Lets a test cluster run the nodes of another built checkout, if one is given. */
export const programsOf = (checkout: string | undefined): { readonly node?: string } =>
  checkout === undefined ? {} : { node: join(checkout, 'apps/node/dist/main.js') }

/** What a load can go to. */
export interface Servers extends Readonly<Record<BareName, readonly BareCluster[]>> {
  readonly ours: TestCluster
  readonly databases: readonly string[]
}

interface ClustersInit {
  /** Hand-started clusters and the gateway run only if one of these needs them. */
  readonly targets: readonly TargetName[]
  /** Directory for CPU profiles. */
  readonly profile: string | undefined
}

/** Starts our nodes with one database, and one hand-started cluster of each kind. All get the same tables. */
export const startClusters = async ({ targets, profile }: ClustersInit): Promise<Servers & AsyncDisposable> => {
  const ours = await startOurs({ gateway: targets.includes('gateway') }, profile)
  const started: Record<BareName, BareCluster[]> = { bare: [], plain: [] }
  const stop = async (): Promise<void> => {
    await Promise.all([ours, ...started.bare, ...started.plain].map((cluster) => cluster.stop()))
  }
  try {
    for (const sql of [...TABLES, FILL]) await ours.ask(0, { op: 'execute', database: DATABASE, statement: { sql } })
    await leadingNode(ours, DATABASE)
    for (const name of ['bare', 'plain'] as const) {
      if (targets.some((target) => clusterOf(target) === name)) await startBare(name, { count: 1 }, started[name])
    }
    return { ours, databases: [DATABASE], ...started, [Symbol.asyncDispose]: stop }
  } catch (error) {
    await stop()
    throw error
  }
}

/** Starts three nodes that serve HTTP without rate limits. Their databases do not sleep after a time. */
export const startOurs = (init: TestClusterInit, profile: string | undefined): Promise<TestCluster> =>
  startTestCluster({
    ...init,
    sets: [
      ...QUIET.sets,
      ...UNLIMITED,
      `rqlite.timing=${TIMING}`,
      'database.hibernation_timeout=0',
      'http.listen=127.0.0.1:0',
      'http.concurrent_requests=1000',
      ...(init.sets ?? []),
    ],
    gatewaySets: [...QUIET.gatewaySets, 'gateway.concurrent_requests=1000'],
    launcher: (index, ports) => [
      ...OWN_SESSION,
      ...((profile === undefined ? init.launcher : profiled(profile))?.(index, ports) ?? []),
    ],
  })

interface BareInit {
  readonly count: number
  /** What makes and fills the tables. @default those of `throughput` */
  readonly tables?: readonly string[]
}

/**
 * Starts hand-started clusters and fills their tables.
 * @param started gets each cluster when it runs, so that the caller can stop it after a failure
 */
export const startBare = async (
  name: BareName,
  { count, tables = [...TABLES, FILL] }: BareInit,
  started: BareCluster[],
): Promise<void> => {
  const binary = await bareBinary()
  const security = name === 'bare' ? bareSecurity() : undefined
  await inGroups(await findPortRanges(count, PORTS_PER_CLUSTER), async ({ start }) => {
    const ports = Array.from({ length: PORTS_PER_CLUSTER }, (_, at) => start + at)
    const cluster = await startBareCluster(binary, ports, { timing: TIMING, security })
    started.push(cluster)
    if (tables.length === 0) return
    for (const result of await cluster.client.execute(tables.map((sql) => ({ sql })))) {
      if (result.error !== undefined) throw result.error
    }
  })
}

/** Runs bare clusters while the work lasts. */
export const withBare = async (count: number, work: (bare: readonly BareCluster[]) => Promise<void>): Promise<void> => {
  const bare: BareCluster[] = []
  try {
    await startBare('bare', { count }, bare)
    await work(bare)
  } finally {
    await Promise.all(bare.map((cluster) => cluster.stop()))
  }
}

/** Works on a few items at a time. After a failure it starts no further item, waits for the running ones, and throws. */
export const inGroups = async <Item>(
  items: readonly Item[],
  work: (item: Item) => Promise<void>,
  atOnce = STARTS_AT_ONCE,
): Promise<void> => {
  const queue = [...items]
  const lanes = Array.from({ length: atOnce }, async () => {
    try {
      while (queue.length > 0) await work(queue.shift() as Item)
    } finally {
      queue.length = 0
    }
  })
  await Promise.allSettled(lanes)
  await Promise.all(lanes)
}

/** Counts the rows that inserts have added to a database. */
export const COUNT_INSERTED = { sql: 'SELECT count(*) FROM events' } as const

/** The rows that inserts have added to all databases of one kind of cluster. */
export const countInserted = async (clusters: Servers, name: BareName | 'ours'): Promise<number> => {
  if (name !== 'ours') return countInsertedOfBare(clusters[name])
  const count = (database: string) =>
    clusters.ours.ask(0, { op: 'query', database, statement: COUNT_INSERTED, consistency: 'strong' })
  const results = await Promise.all(clusters.databases.map(count))
  return results.reduce((sum, { rows }) => sum + Number(rows[0]?.[0]), 0)
}

/** The same for hand-started clusters. It retries, because many of them fill the processors and often lose their leaders. */
export const countInsertedOfBare = async (clusters: readonly BareCluster[]): Promise<number> => {
  const count = (cluster: BareCluster) =>
    eventually(
      'a bare cluster counts its rows',
      async () => (await (await cluster.leader()).client.query([COUNT_INSERTED], { level: 'strong' })).results[0],
    )
  const results = await Promise.all(clusters.map(count))
  return results.reduce((sum, { rows }) => sum + Number(rows?.[0]?.[0]), 0)
}

/** Makes each node, and the Node.js processes that it starts, write a profile of its whole life. */
export const profiled =
  (directory: string) =>
  (index: number): readonly string[] => {
    const script = `node=$0; exec "$node" --cpu-prof --cpu-prof-dir="${join(directory, `node-${index}`)}" "$@"`
    return ['sh', '-c', script]
  }
