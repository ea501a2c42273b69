import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { processorTimeMs } from '../processor-time.js'
import { type Network, startNetwork } from './networks.js'
import type { Figure, ScaleConfig, ScalePart } from './options.js'

/** After its start a node compares its metadata with the others, and V8 collects the garbage of the start, once, about 70 s later. */
const REST_MS = 100_000
const PAGE = 100

/** One request, how often it is sent to each network in a round, and the target for the ratio of their processor times. */
interface Workload {
  readonly title: string
  readonly target: number
  readonly perRound: number
  /** Which nodes' processes count: the first, which is asked, or all, where the gateway chooses. */
  readonly nodes: 'first' | 'all'
  send(network: Network, id: string): Promise<unknown>
  /** Not measured. */
  undo?(network: Network, id: string): Promise<unknown>
}

const WORKLOADS = {
  scrape: {
    title: 'one scrape of the metrics, processor ms',
    target: 3,
    perRound: 20,
    nodes: 'first',
    send: async ({ metricsUrl }) => {
      const response = await fetch(metricsUrl)
      if (!(await response.text()).includes('dbcluster_node_databases')) throw new Error(`scrape: ${response.status}`)
    },
  },
  list: {
    title: `one page of the list (${PAGE} names), processor ms`,
    target: 2,
    perRound: 200,
    nodes: 'all',
    send: async ({ cluster }) => {
      const { status, text } = await cluster.http.get(`list?limit=${PAGE}`)
      if (status !== 200) throw new Error(`list: ${status} ${text}`)
    },
  },
  create: {
    title: 'one creation, processor ms',
    target: 1.3,
    perRound: 3,
    nodes: 'first',
    send: ({ cluster }, id) =>
      cluster.ask(0, { op: 'execute', database: `new-${id}`, statement: { sql: 'CREATE TABLE t (n)' } }),
    undo: ({ cluster }, id) => cluster.httpClient().databases.delete(`new-${id}`),
  },
} as const satisfies Partial<Record<ScalePart, Workload>>

type Pair = readonly [empty: Network, full: Network]

/** What sleeping replicas cost their node: an empty network and a full one run side by side. */
export const sleeperCosts = async (config: ScaleConfig): Promise<readonly Figure[]> => {
  const { parts, sleepers, profile } = config
  const workloads = (['scrape', 'list', 'create'] as const).filter((part) => parts.has(part))
  process.stderr.write(`starting an empty network, and one with ${sleepers} sleeping databases\n`)
  await using empty = await startNetwork(0, profile && join(profile, 'empty'))
  await using full = await startNetwork(sleepers, profile && join(profile, 'full'))
  const pair: Pair = [empty, full]
  await pause(REST_MS)
  await checkAsleep(full, sleepers)
  const figures: Figure[] = []
  if (parts.has('start')) figures.push({ title: 'start, processor ms', base: empty.startMs, value: full.startMs })
  if (parts.has('idle')) figures.push(await idle(pair, config.seconds))
  if (parts.has('memory'))
    figures.push({ title: 'memory, MiB', base: mebibytes(empty), value: mebibytes(full), target: 2 })
  for (const part of workloads) figures.push(await measure(pair, WORKLOADS[part], config.rounds))
  // A process writes its profile when it ends by itself.
  if (profile) await Promise.all(pair.flatMap(({ cluster }) => cluster.nodes.map((node) => node.kill('SIGTERM'))))
  return figures
}

/** A node that had rejected the copies would look cheap. */
const checkAsleep = async ({ metricsUrl }: Network, sleepers: number): Promise<void> => {
  const lines = (await (await fetch(metricsUrl)).text()).match(/^dbcluster_node_replicas\{.*/gm)?.join() ?? ''
  if (lines !== `dbcluster_node_replicas{status="stopped"} ${sleepers}`)
    throw new Error(`${sleepers} sleeping replicas are expected, and the node has: ${lines}`)
}

const idle = async (pair: Pair, seconds: number): Promise<Figure> => {
  process.stderr.write(`idle for ${seconds} s\n`)
  const before = pair.map((network) => usedMs(network, 'all'))
  await pause(1_000 * seconds)
  const [base = 0, value = 0] = pair.map(
    (network, at) => (usedMs(network, 'all') - (before[at] ?? 0)) / network.cluster.nodes.length / (10 * seconds),
  )
  return { title: 'idle, % of a core', base, value, target: 2 }
}

/** The networks take turns. The first round warms up, and does not count. */
const measure = async (pair: Pair, workload: Workload, rounds: number): Promise<Figure> => {
  const { title, target, perRound, nodes } = workload
  process.stderr.write(`${title}\n`)
  const sums = [0, 0]
  for (let round = 0; round <= rounds; round += 1) {
    const ids = Array.from({ length: perRound }, (_, at) => `${round}-${at}`)
    for (const [at, network] of pair.entries()) {
      const before = usedMs(network, nodes)
      for (const id of ids) await workload.send(network, id)
      if (round > 0) sums[at] = (sums[at] ?? 0) + usedMs(network, nodes) - before
      for (const id of ids) await workload.undo?.(network, id)
    }
  }
  const [base = 0, value = 0] = sums.map((sum) => sum / (rounds * perRound))
  return { title, base, value, target }
}

const usedMs = ({ cluster }: Network, which: Workload['nodes']): number =>
  cluster.nodes.slice(0, which === 'first' ? 1 : undefined).reduce((sum, { pid }) => sum + processorTimeMs(pid), 0)

/** The resident memory of a node's process, on average. */
const mebibytes = ({ cluster: { nodes } }: Network): number => {
  const kibibytes = nodes.map(({ pid }) =>
    Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]),
  )
  return kibibytes.reduce((sum, one) => sum + one, 0) / nodes.length / 1_024
}
