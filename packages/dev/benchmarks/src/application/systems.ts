import type { BareCluster } from '@dbcluster/testkit'
import { profilerOption } from '../mixed/profiling.js'
import { processesByKind } from '../mixed/watched-fleet.js'
import { inGroups, programsOf, startBare, startOurs } from '../throughput/clusters.js'
import { overLibsql, overRqlite } from './clients.js'
import { LIMIT_KEY, startLimit } from './limit/start-limit.js'
import type { ApplicationConfig } from './options.js'
import { postgresWith } from './postgres.js'
import { type Database, schemaOf } from './workload.js'

/** Running servers with empty databases. */
export interface System extends AsyncDisposable {
  readonly databases: readonly Database[]
  /** All processes of the servers. */
  pids(): readonly number[]
  /** The processes that write a CPU profile of each kind of request. @default none */
  readonly profiled?: readonly number[]
  /** What makes and fills a database. @default the statements for SQLite */
  readonly schema?: readonly string[]
}

/** All databases stay awake, and a node keeps places for repairs. */
const SPARE_PLACES = 20

const namesOf = ({ databases }: ApplicationConfig): readonly string[] =>
  Array.from({ length: databases }, (_, at) => `d${at + 1}`)

const startNodes = async (config: ApplicationConfig, gateway: boolean, checkout?: string): Promise<System> => {
  const programs = programsOf(checkout)
  const profile = gateway || checkout !== undefined ? undefined : config.profile
  const launcher = (): readonly string[] => ['sh', '-c', `exec "$0" ${profilerOption(profile)} "$@"`]
  const databasesMax = config.databases + SPARE_PLACES
  const sets = [`database.max_awake=${databasesMax}`, 'limits.databases_per_app=0', ...config.sets]
  const cluster = await startOurs({ gateway, programs, launcher, databasesMax, sets }, undefined)
  const urls = gateway ? [cluster.gateway.url] : cluster.nodes.map(({ url }) => url)
  return {
    databases: namesOf(config).map((name) => overLibsql(urls, name, cluster.key)),
    pids: () => [...Object.values(processesByKind(cluster)).flat(), ...(gateway ? [cluster.gateway.pid] : [])],
    profiled: profile === undefined ? [] : cluster.nodes.map(({ pid }) => pid),
    [Symbol.asyncDispose]: () => cluster.stop(),
  }
}

const limit = async (config: ApplicationConfig, hasChecks: boolean): Promise<System> => {
  const { urls, pids, stop } = await startLimit(namesOf(config), hasChecks)
  const databases = namesOf(config).map((name) => overLibsql(urls, name, LIMIT_KEY))
  return { databases, pids: () => pids, [Symbol.asyncDispose]: stop }
}

const bare = async ({ databases }: ApplicationConfig): Promise<System> => {
  const clusters: BareCluster[] = []
  const stop = async (): Promise<void> => void (await Promise.all(clusters.map((cluster) => cluster.stop())))
  await startBare('plain', { count: databases, tables: [] }, clusters).catch((error: unknown) =>
    stop().then(() => Promise.reject(error)),
  )
  return {
    databases: clusters.map(({ members }) => overRqlite(members.map(({ httpPort }) => `http://127.0.0.1:${httpPort}`))),
    pids: () => clusters.flatMap(({ members }) => members.map(({ pid }) => pid)),
    [Symbol.asyncDispose]: stop,
  }
}

/** What the load can go to. */
export const SYSTEMS = {
  nodes: (config) => startNodes(config, false),
  gateway: (config) => startNodes(config, true),
  against: (config) => startNodes(config, false, config.against),
  limit: (config) => limit(config, true),
  unchecked: (config) => limit(config, false),
  bare,
  postgres: (config) => postgresWith(namesOf(config), config),
} as const satisfies Record<string, (config: ApplicationConfig) => Promise<System>>

/** Makes and fills the tables of each database. */
export const fill = ({ databases, schema }: System, config: ApplicationConfig): Promise<void> =>
  inGroups(databases, async (database) => {
    for (const sql of schema ?? schemaOf(config)) await database.one([sql])
  })
