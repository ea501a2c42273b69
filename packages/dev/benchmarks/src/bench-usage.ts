import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startTestCluster } from '@dbcluster/testkit'
import { processTree } from './processor-time.js'
import { type ProfileShare, profileShare } from './profile-share.js'
import { QUIET } from './quiet.js'
import { markdownTable } from './report.js'
import { DATABASE, profiled, UNLIMITED } from './throughput/clusters.js'
import type { TurnReport } from './throughput/load.js'
import { startLoadProcess } from './throughput/load-process.js'
import type { Address } from './throughput/protocols.js'
import { TARGETS } from './throughput/targets.js'
import { FILL, TABLES } from './throughput/workloads.js'

/** Counting may take this share of a read by key. */
const GOAL = 0.03
const WARM_UP_SECONDS = 5
/** The functions through which all counting of a request goes: in `granted-reads.ts` of serving, and `count-usage.ts` of query. */
const COUNTING = ['#count', 'meterOf', '#ran']

/** The share of a read by key that the counting of usage takes, from CPU profiles of a node under load. */
export const benchUsage = async (seconds: number): Promise<string> => {
  const rows: (readonly string[])[] = []
  for (const target of ['node', 'sdk'] as const) {
    const directory = await mkdtemp(join(tmpdir(), 'dbcluster-bench-usage-'))
    try {
      const { requests, cpuMs } = await readUnderProfile(target, directory, seconds)
      const { busy, inside } = await countingIn(join(directory, 'node-0'), seconds)
      if (inside / busy > GOAL) process.exitCode = 1
      const readUs = ((cpuMs.node ?? 0) * 1_000) / requests
      const figures = [requests, readUs.toFixed(0), busy, inside, `${((100 * inside) / busy).toFixed(2)} %`]
      rows.push([TARGETS[target].title, ...figures.map(String)])
    } finally {
      await rm(directory, { recursive: true, force: true })
    }
  }
  const header = ['', 'reads', 'processor µs per read', 'samples at work', 'of them counting', 'share']
  return `# The cost of counting usage\n\n${markdownTable(header, rows)}\n\nReads by key, 64 connections, ${seconds} s. The goal is at most ${100 * GOAL} %.\n`
}

const readUnderProfile = async (target: 'node' | 'sdk', directory: string, seconds: number): Promise<TurnReport> => {
  const sets = ['database.replication_factor=1', 'database.hibernation_timeout=0', 'http.listen=127.0.0.1:0']
  await using cluster = await startTestCluster({
    nodes: 1,
    gateway: false,
    sets: [...QUIET.sets, ...UNLIMITED, ...sets],
    launcher: profiled(directory),
  })
  const { key, networkKey } = cluster
  const [node] = cluster.nodes
  if (node === undefined) throw new Error('the cluster has no node')
  for (const sql of [...TABLES, FILL]) await cluster.ask(0, { op: 'execute', database: DATABASE, statement: { sql } })
  const address: Address =
    target === 'node'
      ? { kind: 'api', url: node.url, key, database: DATABASE }
      : { kind: 'sdk', peers: node.multiaddrs, networkKey, key, database: DATABASE }
  using load = startLoadProcess()
  const turn = { address, workload: 'key', connections: 64, processes: { node: processTree(node.pid) } } as const
  await load.run({ ...turn, seconds: WARM_UP_SECONDS })
  const report = await load.run({ ...turn, seconds })
  const { reads } = await cluster.ask(0, { op: 'usage', database: DATABASE })
  if (reads < report.requests) throw new Error(`${report.requests} reads were answered, and ${reads} were counted`)
  // A process writes its profile when it ends by itself.
  await node.kill('SIGTERM')
  return report
}

/** The samples of the processes that answered the reads. Those that counted only a few requests are left out. */
const countingIn = async (directory: string, seconds: number): Promise<ProfileShare> => {
  const sum = { busy: 0, inside: 0 }
  for (const file of await readdir(directory)) {
    const { busy, inside } = profileShare(JSON.parse(await readFile(join(directory, file), 'utf8')), COUNTING, seconds)
    if (inside < 10) continue
    sum.busy += busy
    sum.inside += inside
  }
  if (sum.inside === 0) throw new Error(`too few samples in ${COUNTING.join(', ')}: raise --runs, or check these names`)
  return sum
}
