import { runJob } from '@dbcluster/client/internal'
import type { HistoryPage } from '@dbcluster/protocol'
import type { TestCluster } from '@dbcluster/testkit'
import { progress } from '../many/progress.js'
import type { BucketServer } from './bucket.js'
import { generateDay, LAST_POSITION, WRITES } from './long-history.js'
import { createWithImage, INSERT, startWithBucket } from './requests.js'

export const LATENCY_MS = 150

/** Each checks that it has covered the whole day. */
const WORKS = {
  search: async (cluster: TestCluster, database: string): Promise<void> => {
    let [cursor, found]: [string | null | undefined, number] = [undefined, 0]
    while (cursor !== null) {
      const page: HistoryPage = await cluster.ask(0, {
        op: 'history',
        database,
        match: 'CREATE TABLE',
        ...(cursor && { cursor }),
      })
      found += page.entries.length
      cursor = page.cursor
    }
    // One of them is older than the day.
    if (found < 2) throw new Error(`the search found ${found} of 2 writes`)
  },
  restore: async (cluster: TestCluster, database: string): Promise<void> => {
    const { rows } = await cluster.client().backups.restore(database, { before: LAST_POSITION, as: `${database}-back` })
    if (rows !== WRITES - 1) throw new Error(`the restore has ${rows} of ${WRITES - 1} rows`)
  },
  purge: async (cluster: TestCluster, database: string): Promise<void> => {
    const { purged } = await runJob((step) => cluster.ask(0, step), { op: 'purgeHistory', database }, {})
    if ((purged?.segments ?? 0) < 96) throw new Error(`the purge deleted ${purged?.segments} segments`)
  },
} as const

/** The seconds of one work without latency, and with it. */
export interface FarTimes {
  readonly work: keyof typeof WORKS
  readonly nearS: number
  readonly farS: number
}

/** Each measurement gets a database and a day of its own, so no node has a part of it in memory. */
export const farTimes = async (server: BucketServer): Promise<readonly FarTimes[]> => {
  const bucket = await server.create('far')
  await using cluster = await startWithBucket(bucket)
  const measure = async (work: keyof typeof WORKS, latencyMs: number): Promise<number> => {
    const database = `${work}${latencyMs}`
    await createWithImage(cluster, database)
    await cluster.ask(0, { op: 'delete', database })
    await createWithImage(cluster, database)
    await runJob((step) => cluster.ask(0, step), { op: 'backup', database }, {})
    await cluster.ask(0, { op: 'execute', database, statement: { sql: INSERT } })
    await cluster.ask(0, { op: 'shipHistory', database })
    await generateDay(bucket.direct, `${cluster.app}_${database}`)
    const [beganMs, before] = [performance.now(), bucket.billed.length]
    bucket.latencyMs = latencyMs
    await WORKS[work](cluster, database)
    bucket.latencyMs = 0
    const seconds = (performance.now() - beganMs) / 1_000
    progress(`${work} at ${latencyMs} ms: ${seconds.toFixed(1)} s, ${bucket.billed.length - before} requests`)
    return seconds
  }
  const times: FarTimes[] = []
  for (const work of ['search', 'restore', 'purge'] as const)
    times.push({ work, nearS: await measure(work, 0), farS: await measure(work, LATENCY_MS) })
  return times
}
