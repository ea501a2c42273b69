import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { Network } from './customers/network.js'
import { directoryOf, processorMsOf } from './customers/run.js'
import { type IdleValues, openIdleNetwork, startWithCustomers } from './idle-network.js'
import { progress } from './many/progress.js'
import { processorTimeMs } from './processor-time.js'
import { markdownTable } from './report.js'
import { inGroups } from './throughput/clusters.js'
import { positive, positiveInteger } from './throughput/options.js'

/** Go collects the garbage of each rqlited every two minutes, so a shorter time could miss that. */
const DEFAULT_SECONDS = '120'
/** After the wakes, V8 collects their garbage. */
const REST_MS = 90_000
const TARGET = 2

/** What many idle awake databases cost, beside a network that has one. */
export const benchIdle = async (runs: number, values: IdleValues): Promise<string> => {
  const databases = positiveInteger('databases', values.databases ?? runs)
  const idleMs = 1_000 * positive('seconds', values.seconds ?? DEFAULT_SECONDS)
  const directory = directoryOf(values)
  const open = (name: string): Promise<Network> =>
    openIdleNetwork(join(directory, name), values.init === true, ['database.hibernation_timeout=1h'])
  await using one = await open('one')
  await wake(one, 1)
  await using many = await open('many')
  await wake(many, databases)
  progress('resting, and then measuring')
  await pause(REST_MS)
  const [ofOne, ofMany] = await Promise.all([percentOf(one, idleMs), percentOf(many, idleMs)])
  const ratio = ofMany.all / ofOne.all
  if (ratio > TARGET) process.exitCode = 1
  const rows = [ofOne, ofMany].map(({ awake, nodes, all }) => [
    awake,
    ...[nodes, all - nodes, all].map((percent) => percent.toFixed(2)),
  ])
  return [
    '# Idle awake databases, % of a core',
    '',
    markdownTable(['awake databases', 'three nodes', 'their other processes', 'together'], rows, 0),
    '',
    `The ratio is ${ratio.toFixed(2)}, and its target at most ${TARGET}.`,
    '',
  ].join('\n')
}

const wake = async (network: Network, databases: number): Promise<void> => {
  progress(`waking ${databases}`)
  await inGroups(await startWithCustomers(network, databases), async (name) => {
    const database = await network.client(network.node(0)).database(name, { open: false })
    await database.execute('UPDATE items SET edits = edits + 1 WHERE id = 1')
  })
}

const percentOf = async (network: Network, idleMs: number): Promise<Record<'awake' | 'nodes' | 'all', number>> => {
  const usedMs = (): readonly [nodes: number, all: number] => [
    network.running.reduce((sum, { pid }) => sum + processorTimeMs(pid), 0),
    network.running.reduce((sum, node) => sum + processorMsOf(node), 0),
  ]
  const [nodesBefore, allBefore] = usedMs()
  await pause(idleMs)
  const [nodes, all] = usedMs()
  const awake = await network.gauge(network.node(0), 'awake')
  return { awake, nodes: (100 * (nodes - nodesBefore)) / idleMs, all: (100 * (all - allBefore)) / idleMs }
}
