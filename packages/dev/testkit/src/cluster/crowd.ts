import { setTimeout as pause } from 'node:timers/promises'
import { isAlive, rqlitedsIn } from '../process/process-table.js'
import { startTestCluster } from './start-test-cluster.js'
import type { TestCluster } from './test-cluster.js'

/** Ports in each range, for each place. */
const PORTS_PER_PLACE = 5
const COUNT_EVERY_MS = 100
/** Pause between two writes to the busy database. */
const BUSY_PAUSE_MS = 50

/** Many databases on three nodes with few places. */
export interface CrowdInit {
  readonly databases: number
  readonly maxAwake: number
  /** Writes in progress at a time. */
  readonly atOnce: number
  /** Databases that get a second write. */
  readonly again: number
  /** Further overrides for every node. */
  readonly sets?: readonly string[]
  /** A command before each node's own, such as a profiler. */
  readonly launcher?: (index: number) => readonly string[]
  readonly onProgress?: (writes: number) => void
}

/** What happened. Times are in milliseconds. */
export interface CrowdResult {
  /** Requests that failed, and databases with wrong rows. No request is repeated. */
  readonly failures: readonly string[]
  /** The most rqlited that the process table showed for one node. */
  readonly mostProcesses: number
  readonly portsPerRange: number
  readonly firstWritesMs: readonly number[]
  readonly secondWritesMs: readonly number[]
  /** The writes of another app to its one database, meanwhile. */
  readonly busyWritesMs: readonly number[]
}

/** Creates each database with a write, writes again to some, and reads all of them, while another app keeps its database busy. */
export const runCrowd = async (init: CrowdInit): Promise<CrowdResult> => {
  const { databases, maxAwake, atOnce, again, sets = [], launcher, onProgress } = init
  const databasesMax = Math.ceil((PORTS_PER_PLACE * maxAwake) / 2)
  await using cluster = await startTestCluster({
    databasesMax,
    ...(launcher && { launcher }),
    keys: { other: { app: 'other', scope: 'write' } },
    sets: [
      `database.max_databases=${databases + 1}`,
      `database.max_awake=${maxAwake}`,
      'database.creation_timeout=60s',
      'limits.databases_per_app=0',
      ...sets,
    ],
  })
  const failures: string[] = []
  const times = { firstWritesMs: [] as number[], secondWritesMs: [] as number[], busyWritesMs: [] as number[] }
  const send = async (endpoint: string, json: { database: string }, key = cluster.key): Promise<unknown> => {
    const { status, text, body } = await cluster.http.request(`/v1/database/${endpoint}`, { method: 'POST', json, key })
    if (status !== 200) failures.push(`${endpoint} ${json.database}: ${status} ${text}`)
    return body
  }
  const write = async (database: string, samples: number[], key?: string): Promise<void> => {
    const sinceMs = performance.now()
    const queries = ['CREATE TABLE IF NOT EXISTS t (name TEXT)', { sql: 'INSERT INTO t VALUES (?)', args: [database] }]
    const json = { database, queries }
    await send('transaction', json, key)
    samples.push(performance.now() - sinceMs)
    if (key === undefined) onProgress?.(times.firstWritesMs.length + times.secondWritesMs.length)
  }
  const check = async (database: string, rows: number, key?: string): Promise<void> => {
    const json = { database, sql: 'SELECT name, count(*) FROM t GROUP BY name' }
    const found = JSON.stringify(((await send('query', json, key)) as { rows?: unknown } | undefined)?.rows)
    if (found !== JSON.stringify([[database, rows]])) failures.push(`${database} has ${found}, expected ${rows} rows`)
  }

  const names = Array.from({ length: databases }, (_, at) => `db-${at}`)
  const twice = new Set(names.filter((_, at) => at % Math.ceil(databases / again) === 0))
  let mostProcesses = 0
  await write('busy', times.busyWritesMs, cluster.keys.other)
  const background = [
    repeat(BUSY_PAUSE_MS, () => write('busy', times.busyWritesMs, cluster.keys.other)),
    repeat(COUNT_EVERY_MS, () => {
      mostProcesses = Math.max(mostProcesses, ...processesByNode(cluster))
    }),
  ]
  try {
    await inLanes(names, atOnce, (name) => write(name, times.firstWritesMs))
    await inLanes([...twice], atOnce, (name) => write(name, times.secondWritesMs))
    await inLanes(names, atOnce, (name) => check(name, twice.has(name) ? 2 : 1))
  } finally {
    await Promise.all(background.map((stop) => stop()))
  }
  await check('busy', times.busyWritesMs.length, cluster.keys.other)
  // A profiler writes its file when the process ends in order.
  if (launcher) await Promise.all(cluster.nodes.map((node) => node.kill('SIGTERM')))
  return { failures, mostProcesses, portsPerRange: 2 * databasesMax, ...times }
}

/** A scan takes time. Processes that are still there after it have all run at the same moment. */
const processesByNode = ({ nodes, directory }: TestCluster): readonly number[] => {
  const alive = rqlitedsIn(directory).filter(isAlive)
  return nodes.map(({ dataDir }) => alive.filter(({ data }) => data.startsWith(`${dataDir}/`)).length)
}

const inLanes = async (
  names: readonly string[],
  lanes: number,
  work: (name: string) => Promise<void>,
): Promise<void> => {
  const queue = names.values()
  const lane = async (): Promise<void> => {
    for (const name of queue) await work(name)
  }
  await Promise.all(Array.from({ length: lanes }, lane))
}

/** @returns a function that ends the repetition */
const repeat = (pauseMs: number, work: () => unknown): (() => Promise<void>) => {
  let isOver = false
  const running = (async (): Promise<void> => {
    while (!isOver) await Promise.all([work(), pause(pauseMs)])
  })()
  // The caller gets the error when it ends the repetition.
  running.catch(() => {})
  return () => {
    isOver = true
    return running
  }
}
