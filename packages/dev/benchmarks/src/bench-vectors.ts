import { createRequire } from 'node:module'
import { join } from 'node:path'
import { startTestCluster } from '@dbcluster/testkit'
import { type Client, createClient, type ResultSet } from '@libsql/client/http'
import { leadingNode } from './leading-node.js'
import { processorTimeMs, processTree } from './processor-time.js'
import { QUIET } from './quiet.js'
import { markdownTable } from './report.js'
import { Samples, timed } from './samples.js'

const [ROWS, DIMENSIONS, ROWS_PER_BATCH] = [10_000, 1_536, 100]
const TARGET_RATIO = 1.5
/** Rounds before those that count. */
const WARM_UP = 2
const SCAN = 'SELECT id FROM docs ORDER BY vector_distance_cos(e, vector32(?)), id LIMIT 10'
const TOP_K = "SELECT id FROM vector_top_k('near', vector32(?), 10)"

type Search = (vector: string) => Promise<ResultSet>

/** Searches 10,000 vectors through a cluster, and in a file of libSQL in this process. They take turns, and must find the same rows. */
export const benchVectors = async (runs: number): Promise<string> => {
  await using cluster = await startTestCluster({ ...QUIET, sets: [...QUIET.sets, 'http.listen=127.0.0.1:0'] })
  await cluster.ask(0, { op: 'open', database: 'bench' })
  const { url } = await leadingNode(cluster, 'bench')
  const ours = createClient({ url: `${url}/db/bench/`, authToken: cluster.key })
  // The bundle cannot hold the native library.
  const native = createRequire(import.meta.url)('@libsql/client') as { createClient: typeof createClient }
  const theirs = native.createClient({ url: `file:${join(cluster.directory, 'libsql.db')}` })
  await fill(ours, theirs)
  const searches: Readonly<Record<string, Search>> = {
    'libSQL, a scan in the calling process': (vector) => theirs.execute(SCAN, [vector]),
    'dbcluster, the same scan': (vector) => ours.execute(SCAN, [vector]),
    'dbcluster, `vector_top_k`': (vector) => ours.execute(TOP_K, [vector]),
    'dbcluster, the scan in an open transaction': async (vector) => {
      const transaction = await ours.transaction('read')
      return transaction.execute({ sql: SCAN, args: [vector] }).finally(() => transaction.commit())
    },
  }
  const ways = Object.entries(searches).map(([name, search]) => ({ name, search, time: new Samples(), usedMs: 0 }))
  const processes = (): readonly number[] => [process.pid, ...cluster.nodes.flatMap(({ pid }) => processTree(pid))]
  const usedMs = (pids: readonly number[]): number => pids.reduce((sum, pid) => sum + processorTimeMs(pid), 0)
  for (let run = -WARM_UP; run < runs; run += 1) {
    const vector = JSON.stringify([...randomVector()])
    const found = new Set<string>()
    for (const [at, way] of ways.entries()) {
      const pids = at === 0 ? [process.pid] : processes()
      const beforeMs = usedMs(pids)
      const { rows } = await timed(run < 0 ? new Samples() : way.time, () => way.search(vector))
      if (run >= 0) way.usedMs += usedMs(pids) - beforeMs
      found.add(String(rows.map(({ id }) => id).sort()))
    }
    if (found.size > 1) throw new Error(`the searches have found different rows: ${[...found].join(' and ')}`)
  }
  const [baseline] = ways as [(typeof ways)[number]]
  const lines = ways.map(({ name, time, usedMs }) => [
    name,
    time.percentile(0.5).toFixed(0),
    (time.percentile(0.5) / baseline.time.percentile(0.5)).toFixed(2),
    (usedMs / runs).toFixed(0),
    (usedMs / baseline.usedMs).toFixed(2),
  ])
  const about = `The 10 nearest of ${ROWS} vectors with ${DIMENSIONS} dimensions. The target outside of a transaction is a ratio of ${TARGET_RATIO}.`
  const table = markdownTable(['', 'p50, ms', 'ratio', 'processor, ms', 'ratio'], lines)
  return ['# Vector search', '', about, '', table, ''].join('\n')
}

const randomVector = (): Float32Array => Float32Array.from({ length: DIMENSIONS }, () => Math.random() - 0.5)

/** libSQL gets no index: its scan needs none, and building one takes long. */
const fill = async (ours: Client, theirs: Client): Promise<void> => {
  for (const client of [ours, theirs])
    await client.execute(`CREATE TABLE docs (id INTEGER PRIMARY KEY, e F32_BLOB(${DIMENSIONS}))`)
  await ours.execute('CREATE INDEX near ON docs (libsql_vector_idx(e))')
  for (let filled = 0; filled < ROWS; filled += ROWS_PER_BATCH) {
    const inserts = Array.from({ length: ROWS_PER_BATCH }, () => ({
      sql: 'INSERT INTO docs (e) VALUES (vector32(?))',
      args: [new Uint8Array(randomVector().buffer)],
    }))
    for (const client of [ours, theirs]) await client.batch(inserts, 'write')
  }
}
