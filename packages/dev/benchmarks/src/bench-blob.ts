import { randomBytes } from 'node:crypto'
import { createClient } from '@dbcluster/client'
import { startTestCluster, type TestCluster, type TestNode } from '@dbcluster/testkit'
import { leadingNode } from './leading-node.js'
import { processorTimeMs, processTree } from './processor-time.js'
import { QUIET } from './quiet.js'
import { Samples, timed } from './samples.js'

type Database = Awaited<ReturnType<ReturnType<TestCluster['client']>['database']>>

const BLOB_MB = 5
const WARM_UP = 3

/** Programs that a blob passes on its way. */
const PLACES = ['client', 'gateway', 'leading node', 'rqlited'] as const
type Usage = Readonly<Record<(typeof PLACES)[number], number>>

interface Route {
  readonly name: string
  readonly wall: Samples
  readonly used: Readonly<Record<(typeof PLACES)[number], Samples>>
  send(): Promise<unknown>
}

/** What a large blob costs each program on its way in and out: over HTTP to the leading node, to a gateway, and over libp2p. */
export const benchBlob = async (runs: number): Promise<string> => {
  await using cluster = await startTestCluster({ ...QUIET, sets: [...QUIET.sets, 'http.listen=127.0.0.1:0'] })
  const blob = new Uint8Array(randomBytes(BLOB_MB * 1_000_000))
  const gateway = await cluster.httpClient().database('blobs')
  const libp2p = await cluster.client().database('blobs')
  await gateway.createTable('CREATE TABLE files (id INTEGER PRIMARY KEY, content BLOB)')
  const leader = await leadingNode(cluster, 'blobs')
  await using client = createClient({ url: leader.url, apiKey: cluster.key })
  const node = await client.database('blobs')
  const routes = [
    ...routesOf('HTTP to the leading node', node, blob),
    ...routesOf('HTTP to a gateway', gateway, blob),
    ...routesOf('libp2p', libp2p, blob),
  ]
  for (let run = -WARM_UP; run < runs; run += 1) {
    for (const one of routes) await measure(usageOf(cluster, leader), one, run < 0)
  }
  return [
    `# A blob of ${BLOB_MB} MB`,
    '',
    'Milliseconds of the processor that each program takes (medians), and the time until the answer. Three nodes, three replicas.',
    '**Own** is how many megabytes a second client, gateway and leading node get through together.',
    '',
    `| | ${PLACES.join(' | ')} | own MB/s | answer after |`,
    `| --- |${' ---: |'.repeat(PLACES.length + 2)}`,
    ...routes.map(line),
    '',
    `Medians of ${runs} blobs each.`,
    '',
  ].join('\n')
}

const routesOf = (way: string, database: Database, blob: Uint8Array): readonly Route[] => {
  const samples = () => ({
    wall: new Samples(),
    used: { client: new Samples(), gateway: new Samples(), 'leading node': new Samples(), rqlited: new Samples() },
  })
  const write = () => database.execute('REPLACE INTO files VALUES (1, ?)', [blob])
  const read = () => database.query('SELECT content FROM files WHERE id = ?', [1])
  return [
    { name: `in, ${way}`, ...samples(), send: write },
    { name: `out, ${way}`, ...samples(), send: read },
  ]
}

const measure = async (use: () => Usage, { wall, used, send }: Route, warmUp: boolean): Promise<void> => {
  const before = use()
  await timed(warmUp ? new Samples() : wall, send)
  const after = use()
  if (!warmUp) for (const place of PLACES) used[place].add(after[place] - before[place])
}

/** Looks for the processes now: that would count as work of the client while a blob is on its way. */
const usageOf = ({ gateway, rqliteds }: TestCluster, leader: TestNode): (() => Usage) => {
  const rqlited = rqliteds().map(({ pid }) => pid)
  // With the processes that serve the API and read the files.
  const node = processTree(leader.pid).filter((pid) => !rqlited.includes(pid))
  const sum = (pids: readonly number[]): number => pids.reduce((total, pid) => total + processorTimeMs(pid), 0)
  return () => {
    const { user, system } = process.cpuUsage()
    return {
      client: (user + system) / 1_000,
      gateway: sum([gateway.pid]),
      'leading node': sum(node),
      rqlited: sum(rqlited),
    }
  }
}

const line = ({ name, wall, used }: Route): string => {
  const spent = PLACES.map((place) => used[place].percentile(0.5))
  const own = PLACES.reduce((sum, place, at) => (place === 'rqlited' ? sum : sum + (spent[at] ?? 0)), 0)
  const cells = [name, ...spent.map(Math.round), Math.round((BLOB_MB * 1_000) / own), Math.round(wall.percentile(0.5))]
  return `| ${cells.join(' | ')} |`
}
