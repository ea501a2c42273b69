import { setTimeout as pause } from 'node:timers/promises'
import { eventually, type TestCluster } from '@dbcluster/testkit'
import { progress } from '../many/progress.js'
import { inGroups, startOurs } from '../throughput/clusters.js'
import type { Bucket, BucketServer } from './bucket.js'

/** The defaults of `backup.history_interval` and `backup.merge_interval`. */
export const INTERVALS = { historyMs: 2_000, mergeMs: 900_000 } as const
/** Two cores cannot write to 60 databases every 2 s. */
const BUSY = { historyMs: 10_000, mergeMs: 100_000 } as const
/** A node cleans the store within two minutes of its start, and then not for six hours. */
const FIRST_CLEANING_MS = 130_000
/** Longer than all nodes take to check a database that has fallen asleep. */
const WAKE_MERGE_MS = 40_000

const isOfMerge = (request: string): boolean => request === 'PUT history' || request === 'LIST packs'
const isCheck = (request: string): boolean => request === 'LIST identity' || request === 'LIST encryption'

export const SCHEMA = 'CREATE TABLE events (id INTEGER PRIMARY KEY, kind TEXT, amount INTEGER)'
export const INSERT = "INSERT INTO events (kind, amount) VALUES ('order', 42)"

/** Three nodes that store their backups in a bucket. */
export const startWithBucket = (bucket: Bucket, sets: readonly string[] = []): Promise<TestCluster> =>
  startOurs({ gateway: false, databasesMax: 70, sets: [...bucket.sets, ...sets] }, undefined)

/** Resolves when the store has an image with the table. */
export const createWithImage = async (cluster: TestCluster, database: string): Promise<void> => {
  await eventually(`${database} exists`, () =>
    cluster.ask(0, { op: 'execute', database, statement: { sql: SCHEMA.replace('TABLE', 'TABLE IF NOT EXISTS') } }),
  )
  const hasImage = async (): Promise<boolean> =>
    (await cluster.ask(0, { op: 'backupsOf', database })).backups.some(
      ({ image, empty, generation }, _, all) => image && !empty && generation === all.at(-1)?.generation,
    )
  await eventually(`${database} has an image`, hasImage, { everyMs: 500 })
}

/**
 * The billed requests over two merges, of databases that each get a write in each interval. It counts with other intervals, and converts
 * to the defaults: all requests but those of merges and checks grow with the intervals between two merges.
 */
export const busyRequests = async (server: BucketServer, count: number): Promise<number> => {
  const { historyMs, mergeMs } = BUSY
  const bucket = await server.create(`busy-${count}`)
  const sets = [`backup.history_interval=${historyMs}ms`, `backup.merge_interval=${mergeMs}ms`]
  await using cluster = await startWithBucket(bucket, sets)
  const started = pause(FIRST_CLEANING_MS)
  const databases = Array.from({ length: count }, (_, at) => `busy${at}`)
  await inGroups(databases, (database) => createWithImage(cluster, database))
  let [isWriting, writes] = [true, 0]
  const writers = databases.map(async (database, at) => {
    await pause((historyMs * at) / count)
    while (isWriting) {
      const written = cluster
        .ask(at % 3, { op: 'execute', database, statement: { sql: INSERT } })
        .then(() => (writes += 1))
      await Promise.all([written.catch(() => undefined), pause(historyMs)])
    }
  })
  await Promise.all([started, pause(3 * historyMs)])
  progress(`${count} busy databases: counting for ${(2 * mergeMs) / 1_000} s`)
  const before = { requests: bucket.billed.length, writes }
  await pause(2 * mergeMs)
  const requests = bucket.billed.slice(before.requests)
  const kinds = [...new Set(requests)].sort().map((kind) => `${requests.filter((one) => one === kind).length} ${kind}`)
  progress(`${count} busy databases, ${writes - before.writes} writes: ${kinds.join(', ')}`)
  const [ofMerges, ofChecks] = [requests.filter(isOfMerge).length, requests.filter(isCheck).length]
  const others = requests.length - ofMerges - ofChecks
  isWriting = false
  await Promise.all(writers)
  const longer = INTERVALS.mergeMs / mergeMs
  return Math.round(ofMerges + longer * (ofChecks + (others * historyMs) / INTERVALS.historyMs))
}

/** What a wake, a write and a sleep add to the billed requests of an idle network, with the merge that follows. */
export const wakeRequests = async (server: BucketServer, cycles: number): Promise<number> => {
  const bucket = await server.create('wakes')
  const sets = [`backup.merge_interval=${WAKE_MERGE_MS}ms`]
  await using cluster = await startWithBucket(bucket, sets)
  const database = 'sleeper'
  await createWithImage(cluster, database)
  await cluster.ask(0, { op: 'hibernate', database })
  await pause(FIRST_CLEANING_MS)
  const countDuring = async (work: () => Promise<void>): Promise<number> => {
    const before = bucket.billed.length
    for (let cycle = 0; cycle < cycles; cycle += 1) await Promise.all([work(), pause(WAKE_MERGE_MS)])
    await pause(WAKE_MERGE_MS)
    return bucket.billed.slice(before).filter((request) => !isCheck(request)).length
  }
  const withoutWakes = await countDuring(async () => undefined)
  const withWakes = await countDuring(async () => {
    await cluster.ask(0, { op: 'execute', database, statement: { sql: INSERT } })
    // The write and the sleep then go into different packs.
    await pause(2 * INTERVALS.historyMs)
    await cluster.ask(0, { op: 'hibernate', database })
  })
  progress(`${cycles} wakes: ${withWakes} requests, and ${withoutWakes} in the same time without them`)
  return (withWakes - withoutWakes) / cycles
}
