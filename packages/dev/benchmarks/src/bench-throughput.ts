import { resolve } from 'node:path'
import { bareBinary } from '@dbcluster/testkit'
import { leadingNode } from './leading-node.js'
import { countInserted, DATABASE, type Servers, startClusters } from './throughput/clusters.js'
import type { Cell, Measurement } from './throughput/comparison.js'
import type { TurnReport } from './throughput/load.js'
import { startLoadProcess } from './throughput/load-process.js'
import { followerOf, locate } from './throughput/locate.js'
import { type ThroughputConfig, type ThroughputValues, throughputConfig } from './throughput/options.js'
import { clusterOf } from './throughput/targets.js'
import { detailTable, goalTable, isAnyFarBelow, summaryTables } from './throughput/throughput-report.js'
import { untilSteady } from './throughput/until-steady.js'

/** How often the short check repeats all rounds while a ratio is far below its goal: something else may have used the machine. */
const MEASURED_AGAIN = 2
/** V8 compiles the code of a workload while it runs. On two cores that takes up to 10 s, and throughput doubles meanwhile. */
const WARM_UP = { connections: 64, seconds: 2, turnsMax: 6, riseMin: 1.1, flatTurns: 1, bareSeconds: 0.3 } as const

/** Requests a second, latency and processor time of each way to the data, beside bare rqlited, in interleaved rounds. */
export const benchThroughput = async (rounds: number, values: ThroughputValues): Promise<string> => {
  const { seconds, cells } = throughputConfig(values)
  const againMax = values.quick === true ? MEASURED_AGAIN : 0
  const targets = cells.map(({ target }) => target)
  const profile = values.profile && resolve(values.profile)
  await using clusters = await startClusters({ targets, profile })
  const all = await measure(clusters, { seconds, cells }, { rounds, againMax })
  if (profile !== undefined) await writeProfiles(clusters, targets.includes('gateway'))
  if (values.quick === true && isAnyFarBelow(all)) process.exitCode = 1
  return report(all, seconds)
}

const measure = async (
  clusters: Servers,
  { cells, seconds }: ThroughputConfig,
  { rounds, againMax }: { readonly rounds: number; readonly againMax: number },
): Promise<readonly Measurement[]> => {
  using load = startLoadProcess()
  const inserted = { bare: 0, plain: 0, ours: 0 }
  const run = async ({ target, workload, connections }: Cell, seconds: number): Promise<TurnReport> => {
    const turn = await load.run({ workload, connections, seconds, ...(await locate(target, clusters)) })
    inserted[clusterOf(target)] += turn.inserted
    return turn
  }
  const warm = new Set<string>()
  const runWarm = async (cell: Cell): Promise<TurnReport> => {
    const load = `${cell.workload} ${cell.target}`
    if (!warm.has(load)) {
      await warmUp((seconds) => run({ ...cell, connections: WARM_UP.connections }, seconds), cell)
      warm.add(load)
    }
    return run(cell, seconds)
  }
  const all = cells.map((cell): Measurement => ({ ...cell, turns: [] }))
  const measureRounds = async (): Promise<void> => {
    for (let round = 1; round <= rounds; round += 1) {
      process.stderr.write(`round ${round} of ${rounds}: ${all.length} turns of ${seconds} s\n`)
      for (const one of all) one.turns.push(await runWarm(one))
    }
  }
  await measureRounds()
  for (let again = 0; again < againMax && isAnyFarBelow(all); again += 1) await measureRounds()
  for (const name of new Set(cells.map(({ target }) => clusterOf(target)))) {
    const rows = await countInserted(clusters, name)
    if (rows !== inserted[name]) throw new Error(`${name}: ${inserted[name]} acknowledged inserts, but ${rows} rows`)
  }
  return all
}

/** Runs the load until its rate stops rising. */
const warmUp = async (run: (seconds: number) => Promise<TurnReport>, { target }: Cell): Promise<void> => {
  if (clusterOf(target) !== 'ours') return void (await run(WARM_UP.bareSeconds))
  await untilSteady(async () => (await run(WARM_UP.seconds)).perSecond, WARM_UP)
}

/** A process writes its profile when it ends by itself. */
const writeProfiles = async ({ ours }: Servers, hasGateway: boolean): Promise<void> => {
  const leader = await leadingNode(ours, DATABASE)
  const follower = followerOf(ours.nodes, leader)
  await Promise.all([...ours.nodes, ...(hasGateway ? [ours.gateway] : [])].map((one) => one.kill('SIGTERM')))
  const roles = `the leader was node-${leader.index} (pid ${leader.pid}), the follower node-${follower.index} (pid ${follower.pid})`
  process.stderr.write(`${roles}: open their .cpuprofile files in Chrome DevTools\n`)
}

const report = async (all: readonly Measurement[], seconds: number): Promise<string> => {
  const goals = goalTable(all)
  return [
    '# Throughput',
    '',
    'What three replicas serve, beside hand-started three-member `rqlited` clusters. Bare `rqlited` has the same flags as our',
    'replicas. Plain `rqlited` has no TLS and no credentials. `ratio` compares requests per second with bare `rqlited` in the',
    'same role, and `to plain` with plain `rqlited`.',
    '',
    summaryTables(all),
    '',
    ...(goals === undefined ? [] : ['## Goals', '', goals, '']),
    '## Figures',
    '',
    'Latencies in milliseconds. The last columns are milliseconds of processor time for 1,000 requests: of the node that gets the',
    'load, of its `rqlited`, of the gateway, of all other nodes and replicas, and of the program that sends the load (with the SDK in it).',
    '',
    detailTable(all),
    '',
    `rqlite ${(await bareBinary()).version}. Medians of ${all[0]?.turns.length} interleaved rounds of ${seconds} s each; a ratio is the median of the rounds' ratios.`,
    '',
  ].join('\n')
}
