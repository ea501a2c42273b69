import { join, resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { bareBinary, barePorts, startBareCluster, startTestCluster } from '@dbcluster/testkit'
import { leadingNode } from './leading-node.js'
import { QUIET } from './quiet.js'
import type { Measurement } from './throughput/comparison.js'
import { ADDED_TO } from './throughput/goals.js'
import type { TurnReport } from './throughput/load.js'
import { startLoadProcess } from './throughput/load-process.js'
import { type Clusters, DATABASE, locate } from './throughput/locate.js'
import { type ThroughputConfig, type ThroughputValues, throughputConfig } from './throughput/options.js'
import { isBare, TARGETS } from './throughput/targets.js'
import { detailTable, goalTable, isAnyFarBelow, summaryTables } from './throughput/throughput-report.js'
import { FILL, TABLES } from './throughput/workloads.js'

/** The load comes with one key, which by default may have 200 requests on their way. */
export const UNLIMITED = ['limits.requests_per_second=0', 'limits.concurrent_requests=1000']
/** With the shorter times of `local` a leader is replaced under load without need. */
const TIMING = 'lan'
/** How often the short check repeats all rounds while a ratio is far below its goal: something else may have used the machine. */
const MEASURED_AGAIN = 2
/** Programs in JavaScript are compiled while they run: a node that has served for a few seconds takes half the time. */
const WARM_UP = { connections: 64, seconds: 3 } as const

/** Requests a second, latency and processor time of each way to the data, beside bare rqlited, in interleaved rounds. */
export const benchThroughput = async (rounds: number, values: ThroughputValues): Promise<string> => {
  const config = throughputConfig(values)
  const binary = await bareBinary()
  await using ours = await startTestCluster({
    sets: [
      ...QUIET.sets,
      ...UNLIMITED,
      `rqlite.timing=${TIMING}`,
      'database.hibernation_timeout=0',
      'http.listen=127.0.0.1:0',
      'http.concurrent_requests=1000',
    ],
    gatewaySets: [...QUIET.gatewaySets, 'gateway.concurrent_requests=1000'],
    ...(values.profile === undefined ? {} : { launcher: profiled(resolve(values.profile)) }),
  })
  const bare = await startBareCluster(binary, await barePorts(), TIMING)
  try {
    const clusters = { bare, ours }
    await fill(clusters)
    const all = await measure(clusters, config, rounds, values.quick === true ? MEASURED_AGAIN : 0)
    if (values.profile !== undefined) await writeProfiles(clusters)
    if (values.quick === true && isAnyFarBelow(all)) process.exitCode = 1
    return [
      '# Throughput',
      '',
      'What three replicas serve through the HTTP API of a node, through a gateway process and through the SDK over libp2p,',
      'beside a hand-started three-member `rqlited` cluster with the same Raft timing. Ratios are to `rqlited` in the same role.',
      '',
      summaryTables(all),
      '',
      ...(config.targets.includes('rqlited')
        ? [
            '## Goals',
            '',
            `Requests a second as a ratio to bare \`rqlited\`; where milliseconds are told, what the median adds to ${TARGETS[ADDED_TO]}.`,
            '',
            goalTable(all),
            '',
          ]
        : []),
      '## Figures',
      '',
      'Latencies in milliseconds. The last columns tell milliseconds of the processor for 1,000 requests: of the leading node, of the',
      "leader's `rqlited`, of the gateway, of all other nodes and replicas, and of the program that sends the load (with the SDK in it).",
      '',
      detailTable(all),
      '',
      `rqlite ${binary.version}. Medians of ${all[0]?.turns.length} interleaved rounds of ${config.seconds} s each; a ratio is the median of the rounds' ratios.`,
      '',
    ].join('\n')
  } finally {
    await bare.stop()
  }
}

const fill = async ({ bare, ours }: Clusters): Promise<void> => {
  for (const sql of [...TABLES, FILL]) {
    const [result] = await bare.client.execute([{ sql }])
    if (result?.error !== undefined) throw result.error
    const { status, text } = await ours.http.post('exec', { database: DATABASE, sql })
    if (status !== 200) throw new Error(`exec: ${status} ${text}`)
  }
}

const measure = async (
  clusters: Clusters,
  config: ThroughputConfig,
  rounds: number,
  againMax: number,
): Promise<readonly Measurement[]> => {
  using load = startLoadProcess()
  const inserted = { bare: 0, ours: 0 }
  const run = async ({ target, ...turn }: Omit<Measurement, 'turns'>, seconds: number): Promise<TurnReport> => {
    const report = await load.run({ ...turn, seconds, ...(await locate(target, clusters)) })
    inserted[isBare(target) ? 'bare' : 'ours'] += report.inserted
    return report
  }
  const { connections, workloads, targets, seconds } = config
  const all = workloads.flatMap((workload) =>
    connections.flatMap((count) =>
      targets.map((target): Measurement => ({ target, workload, connections: count, turns: [] })),
    ),
  )
  for (const workload of workloads)
    for (const target of targets) await run({ target, workload, connections: WARM_UP.connections }, WARM_UP.seconds)
  const measureRounds = async (): Promise<void> => {
    for (let round = 1; round <= rounds; round += 1) {
      process.stderr.write(`round ${round} of ${rounds}: ${all.length} turns of ${seconds} s\n`)
      for (const one of all) one.turns.push(await run(one, seconds))
    }
  }
  await measureRounds()
  for (let again = 0; again < againMax && isAnyFarBelow(all); again += 1) await measureRounds()
  await checkInserted(clusters, inserted)
  return all
}

/** @throws Error when a cluster holds another number of rows than it acknowledged */
const checkInserted = async ({ bare, ours }: Clusters, inserted: Readonly<Record<'bare' | 'ours', number>>) => {
  const sql = 'SELECT count(*) AS count FROM events'
  const leader = await bare.leader()
  const { results } = await leader.client.query([{ sql }], { level: 'strong' })
  const { body } = await ours.http.post('query', { database: DATABASE, sql, consistency: 'strong' })
  const found = {
    bare: results[0]?.rows?.[0]?.[0],
    ours: (body as { readonly items?: readonly { readonly count: number }[] }).items?.[0]?.count,
  }
  if (isDeepStrictEqual(found, inserted)) return
  throw new Error(`acknowledged inserts ${JSON.stringify(inserted)}, rows ${JSON.stringify(found)}`)
}

/** Makes each node, and the Node.js processes that it starts, write a profile of its whole life. */
export const profiled =
  (directory: string) =>
  (index: number): readonly string[] => {
    const script = `node=$0; exec "$node" --cpu-prof --cpu-prof-dir="${join(directory, `node-${index}`)}" "$@"`
    return ['sh', '-c', script]
  }

/** A process writes its profile when it ends by itself. */
const writeProfiles = async ({ ours }: Clusters): Promise<void> => {
  const { index } = await leadingNode(ours, DATABASE)
  await Promise.all([...ours.nodes, ours.gateway].map((one) => one.kill('SIGTERM')))
  process.stderr.write(`the database was led by node-${index}: open its .cpuprofile in Chrome DevTools\n`)
}
