import { type BareCluster, eventually, type TestCluster } from '@dbcluster/testkit'
import { NODES } from '../many/fleet.js'
import { progress } from '../many/progress.js'
import { sumOf } from '../mixed/counts.js'
import { watchNodes } from '../mixed/watched-fleet.js'
import { postForJson } from '../post.js'
import { inGroups, programsOf, startBare, startOurs } from '../throughput/clusters.js'
import { overLibsql, overRqlite } from './clients.js'
import { LIMIT_KEY, type Limit, startLimit, startSharedLog } from './limit/start-limit.js'
import type { ApplicationConfig } from './options.js'
import { postgresWith } from './postgres.js'
import { type Database, schemaOf } from './workload.js'

/** Running servers. */
export interface System extends AsyncDisposable {
  readonly databases: readonly Database[]
  /** Makes the tables and rows of all databases. */
  fill(): Promise<void>
  /** The processes of the servers. Their descendants count too. */
  readonly pids: readonly number[]
  /** The processes that write a CPU profile of each kind of request. @default none */
  readonly profiled?: readonly number[]
  /** The wakes so far, in a system whose databases can sleep. */
  countWakes?(): Promise<number>
}

/** All databases stay awake, and a node keeps places for repairs. */
const SPARE_PLACES = 20
/** Gives the nodes port ranges of the default size, from which they derive their `max_awake`. */
const DEFAULT_DATABASES_MAX = 500
/** The timeout of `dbcluster init`, and the default interval. Test clusters check more often. */
const CUSTOMER_SETS = ['database.hibernation_timeout=15m', 'discovery.health_check_interval=10s']
const TEMPLATE = 'template'
const SIGN_UPS_AT_ONCE = 48
const PROGRESS_EVERY = 1_000

const namesOf = ({ databases }: ApplicationConfig): readonly string[] =>
  Array.from({ length: databases }, (_, at) => `d${at + 1}`)

const startNodes = async (config: ApplicationConfig, gateway: boolean, checkout?: string): Promise<System> => {
  const profile = gateway || checkout !== undefined ? undefined : config.profile
  const { launcher, scrape } = await watchNodes(profile)
  const places = config.databases + SPARE_PLACES
  const databasesMax = config.hasCustomers ? Math.min(places, DEFAULT_DATABASES_MAX) : places
  const room = config.hasCustomers ? CUSTOMER_SETS : [`database.max_awake=${places}`]
  const sets = [...room, `database.max_databases=${places}`, 'limits.databases_per_app=0', ...config.sets]
  const cluster = await startOurs({ gateway, programs: programsOf(checkout), launcher, databasesMax, sets }, undefined)
  const urls = gateway ? [cluster.gateway.url] : cluster.nodes.map(({ url }) => url)
  const open = (name: string): Database => overLibsql(urls, name, cluster.key)
  const [databases, nodePids] = [namesOf(config).map(open), cluster.nodes.map(({ pid }) => pid)]
  return {
    databases,
    fill: async () => {
      await fillEach(config.hasCustomers ? [open(TEMPLATE)] : databases, config)
      if (config.hasCustomers) await signUp(cluster, namesOf(config))
    },
    pids: gateway ? [...nodePids, cluster.gateway.pid] : nodePids,
    profiled: profile === undefined ? [] : nodePids,
    countWakes: async () => sumOf(await scrape(), 'dbcluster_node_replica_starts_total') / NODES,
    [Symbol.asyncDispose]: () => cluster.stop(),
  }
}

/** Puts the template to sleep, and makes copies that sleep too. The owner makes it safe to repeat a request. */
const signUp = async ({ nodes, key }: TestCluster, names: readonly string[]): Promise<void> => {
  const send = (at: number, route: string, body: object): Promise<unknown> =>
    eventually(`${route} ${JSON.stringify(body)}`, () =>
      postForJson(`${nodes[at % NODES]?.url}/v1/database/${route}`, body, { 'x-api-key': key }),
    )
  await send(0, 'hibernate', { database: TEMPLATE })
  const create = async ([at, database]: readonly [number, string]): Promise<void> => {
    await send(at, 'create', { database, from: TEMPLATE, wake: false, owner: database })
    if ((at + 1) % PROGRESS_EVERY === 0) progress(`  ${at + 1} customers have signed up`)
  }
  await inGroups([...names.entries()], create, SIGN_UPS_AT_ONCE)
}

const overLimit = ({ urls, pids, stop }: Limit, config: ApplicationConfig): System => {
  const databases = namesOf(config).map((name) => overLibsql(urls, name, LIMIT_KEY))
  return { databases, fill: () => fillEach(databases, config), pids, [Symbol.asyncDispose]: stop }
}

const bare = async (config: ApplicationConfig): Promise<System> => {
  const clusters: BareCluster[] = []
  const stop = async (): Promise<void> => void (await Promise.all(clusters.map((cluster) => cluster.stop())))
  await startBare('plain', { count: config.databases, tables: [] }, clusters).catch((error: unknown) =>
    stop().then(() => Promise.reject(error)),
  )
  const databases = clusters.map(({ members }) =>
    overRqlite(members.map(({ httpPort }) => `http://127.0.0.1:${httpPort}`)),
  )
  return {
    databases,
    fill: () => fillEach(databases, config),
    pids: clusters.flatMap(({ members }) => members.map(({ pid }) => pid)),
    [Symbol.asyncDispose]: stop,
  }
}

/** What the load can go to. */
export const SYSTEMS = {
  nodes: (config) => startNodes(config, false),
  gateway: (config) => startNodes(config, true),
  against: (config) => startNodes(config, false, config.against),
  limit: async (config) => overLimit(await startLimit(namesOf(config), true), config),
  unchecked: async (config) => overLimit(await startLimit(namesOf(config), false), config),
  // It starts with filled files.
  log: async (config) => ({
    ...overLimit(await startSharedLog(namesOf(config), schemaOf(config)), config),
    fill: () => Promise.resolve(),
  }),
  bare,
  postgres: (config) => postgresWith(namesOf(config), config),
} as const satisfies Record<string, (config: ApplicationConfig) => Promise<System>>

const fillEach = (databases: readonly Database[], config: ApplicationConfig): Promise<void> =>
  inGroups(databases, async (database) => {
    for (const sql of schemaOf(config)) await database.one([sql])
  })
