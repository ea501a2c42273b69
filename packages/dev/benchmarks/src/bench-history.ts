import { mkdtemp, readdir, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { createClient } from '@dbcluster/client'
import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { leadingNode } from './leading-node.js'
import { processTree } from './processor-time.js'
import { QUIET } from './quiet.js'
import { markdownTable } from './report.js'
import { Samples } from './samples.js'
import { DATABASE, profiled, UNLIMITED } from './throughput/clusters.js'
import type { TurnReport } from './throughput/load.js'
import { type LoadProcess, startLoadProcess } from './throughput/load-process.js'
import { positive } from './throughput/options.js'
import { TABLES } from './throughput/workloads.js'

/** Writes with a history should reach this share of those without. */
const GOAL = 0.95
/** Longer than `backup.history_interval`, so that the last segment of a turn is stored before the next turn. */
const REST_MS = 2_500
const WARM_UP_SECONDS = 3
const SETS = [
  ...QUIET.sets,
  ...UNLIMITED,
  'rqlite.timing=lan',
  'database.hibernation_timeout=0',
  'http.listen=127.0.0.1:0',
  'http.concurrent_requests=1000',
]

interface Pair {
  readonly without: TurnReport
  readonly withHistory: TurnReport
}

/** Inserts in a network with a history, and in one without a store, in turns. A restore then proves that the store has them all. */
export const benchHistory = async (
  rounds: number,
  options: { readonly [K in 'seconds' | 'connections' | 'profile']?: string | undefined },
): Promise<string> => {
  const seconds = positive('seconds', options.seconds ?? '8')
  const counts = (options.connections ?? '1,64').split(',').map((text) => positive('connections', text))
  const store = await mkdtemp(join(tmpdir(), 'dbcluster-bench-history-'))
  try {
    await using plain = await startTestCluster({ gateway: false, sets: SETS })
    await using kept = await startTestCluster({
      gateway: false,
      sets: [...SETS, `backup.directory=${store}`],
      ...(options.profile && { launcher: profiled(options.profile) }),
    })
    using load = startLoadProcess()
    const sides = { without: await sideOf(plain, load), withHistory: await sideOf(kept, load) }
    await using client = createClient({ url: sides.withHistory.url, apiKey: kept.key })
    await eventually('the first image is stored', async () =>
      (await client.backups.of(DATABASE)).some(({ image }) => image),
    )
    for (const side of Object.values(sides)) await side.run(64, WARM_UP_SECONDS)

    const rows: (readonly string[])[] = []
    for (const connections of counts) {
      const pairs: Pair[] = []
      for (let round = 0; round < rounds; round += 1) {
        process.stderr.write(`${connections} connections, round ${round + 1} of ${rounds}\n`)
        const early = round % 2 === 0 ? undefined : await sides.withHistory.run(connections, seconds)
        const without = await sides.without.run(connections, seconds)
        pairs.push({ without, withHistory: early ?? (await sides.withHistory.run(connections, seconds)) })
      }
      rows.push(rowOf(connections, pairs))
    }

    // The store is measured first: the restored database gets a history of its own.
    const segments = await segmentsIn(store)
    const { rows: restored } = await client.backups.restore(DATABASE, { as: 'restored', at: new Date() })
    const inserted = sides.withHistory.inserted()
    if (segments.count === 0 || restored !== inserted)
      throw new Error(
        `${inserted} rows were inserted; ${segments.count} segments were stored, and ${restored} rows restored`,
      )
    // A process writes its profile when it ends by itself.
    if (options.profile !== undefined) await Promise.all(kept.nodes.map((node) => node.kill('SIGTERM')))
    return [
      '# Writes with a history',
      '',
      `Single inserts at the leader's node, ${rounds} rounds of ${seconds} s. Medians over the rounds; the goal is a ratio of ${GOAL} or more.`,
      '',
      markdownTable(HEADER, rows, 0),
      '',
      `The store has ${segments.count} segments and packs, with ${(segments.bytes / inserted).toFixed(1)} bytes for each write. A restore had all ${inserted} rows.`,
      '',
    ].join('\n')
  } finally {
    await rm(store, { recursive: true, force: true })
  }
}

const sideOf = async (cluster: TestCluster, load: LoadProcess) => {
  await cluster.ask(0, { op: 'transaction', database: DATABASE, statements: TABLES.map((sql) => ({ sql })) })
  const { url } = await leadingNode(cluster, DATABASE)
  const address = { kind: 'api', url, key: cluster.key, database: DATABASE } as const
  let inserted = 0
  const run = async (connections: number, seconds: number): Promise<TurnReport> => {
    const rqlited = cluster.rqliteds().map(({ pid }) => pid)
    const nodes = cluster.nodes.flatMap(({ pid }) => processTree(pid)).filter((pid) => !rqlited.includes(pid))
    const processes = { nodes, rqlited }
    const report = await load.run({ address, workload: 'insert', connections, seconds, processes })
    inserted += report.inserted
    await pause(REST_MS)
    return report
  }
  return { url, run, inserted: () => inserted }
}

const HEADER = [
  'connections',
  'without, writes/s',
  'with',
  'ratio',
  'lowest',
  'highest',
  'nodes without, processor µs a write',
  'with',
  'rqlited without',
  'with',
]

const rowOf = (connections: number, pairs: readonly Pair[]): readonly string[] => {
  const percentile = (share: number, figure: (pair: Pair) => number): number => {
    const samples = new Samples()
    for (const pair of pairs) samples.add(figure(pair))
    return samples.percentile(share)
  }
  const medians = (figure: (report: TurnReport) => number): readonly string[] =>
    (['without', 'withHistory'] as const).map((side) => percentile(0.5, (pair) => figure(pair[side])).toFixed(0))
  const ratio = ({ without, withHistory }: Pair): number => withHistory.perSecond / without.perSecond
  return [
    String(connections),
    ...medians(({ perSecond }) => perSecond),
    ...[0.5, 0, 1].map((share) => percentile(share, ratio).toFixed(2)),
    ...['nodes', 'rqlited'].flatMap((kind) =>
      medians(({ cpuMs, requests }) => (1_000 * (cpuMs[kind] ?? 0)) / requests),
    ),
  ]
}

const segmentsIn = async (store: string): Promise<{ readonly count: number; readonly bytes: number }> => {
  const paths = (await readdir(store, { recursive: true })).filter((path) =>
    /^(?:history\/.*\.gz|packs\/.*\.pack)$/.test(path),
  )
  const sizes = await Promise.all(paths.map(async (path) => (await stat(join(store, path))).size))
  return { count: paths.length, bytes: sizes.reduce((sum, size) => sum + size, 0) }
}
