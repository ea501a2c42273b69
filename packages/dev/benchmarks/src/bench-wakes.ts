import {
  type BareCluster,
  bareBinary,
  eventually,
  findPortRanges,
  type PortRange,
  startBareCluster,
  startTestCluster,
  type TestCluster,
} from '@dbcluster/testkit'
import { stopBare, wakeBare } from './bare-sleeper.js'
import { processorTimeMs } from './processor-time.js'
import { QUIET } from './quiet.js'
import { latencyTable } from './report.js'
import { Samples, timed } from './samples.js'
import { hibernate, inLanes, make, STATEMENTS } from './sleepers.js'

const DATABASES = 20
/** Three hand-started rqlited have two each. */
const BARE_PORTS = 6
const LIMIT_MS = 60_000
/** A read alone does not wake a database. */
const TOUCH = 'UPDATE rows SET n = n RETURNING n'
const READ = 'SELECT n FROM rows'

/**
 * From twenty writes at the gateway, at the same moment and to as many databases that sleep, to the row that each returns; beside
 * sixty rqlited that are started again at the same moment.
 */
export const benchWakes = async (runs: number): Promise<string> => {
  await using cluster = await startTestCluster({ ...QUIET, sets: [...QUIET.sets, 'database.hibernation_timeout=0'] })
  const names = Array.from({ length: DATABASES }, (_, at) => `many-${at}`)
  const [each, last, eachBare, lastBare] = [new Samples(), new Samples(), new Samples(), new Samples()]
  const used = { nodes: 0, rqlited: 0, told: 0 }
  const bares: BareCluster[] = []
  try {
    // All at once, since the ports of a cluster that was stopped look free.
    for (const range of await findPortRanges(DATABASES, BARE_PORTS)) bares.push(await startAsleep(range))
    await inLanes(names, (name) => make(cluster, name))
    for (let run = 0; run < runs; run += 1) {
      await inLanes(names, (name) => hibernate(cluster, name))
      await timed(lastBare, () => Promise.all(bares.map((bare) => timed(eachBare, () => wakeBare(bare, READ)))))
      await Promise.all(bares.map(stopBare))
      const before = nodesMs(cluster)
      await timed(last, async () => {
        for (const told of await Promise.all(names.map((name) => timed(each, () => wake(cluster, name)))))
          used.told += told
      })
      await eventually('all replicas are up', async () => cluster.rqliteds().length === 3 * DATABASES, {
        everyMs: 20,
        limitMs: LIMIT_MS,
      })
      used.nodes += nodesMs(cluster) - before
      used.rqlited += cluster.rqliteds().reduce((sum, { pid }) => sum + processorTimeMs(pid), 0)
    }
  } finally {
    await Promise.all(bares.map((bare) => bare.stop()))
  }
  const perWake = (ms: number): string => (ms / runs / DATABASES).toFixed(0)
  return [
    `# Waking ${DATABASES} databases at once`,
    '',
    `From ${DATABASES} writes at the gateway, sent at the same moment to as many databases that sleep, to the row that each returns: three`,
    'replicas each on three nodes, beside as many times three hand-started `rqlited` that are all started again at the same moment. Milliseconds.',
    '',
    latencyTable([
      { name: 'each of the hand-started ones', samples: eachBare },
      { name: 'the last one of them', samples: lastBare },
      { name: 'gateway: each database', samples: each, against: eachBare },
      { name: 'gateway: the last one', samples: last, against: lastBare },
    ]),
    '',
    `${used.told} of ${runs * DATABASES} were told to come again (503 with \`Retry-After\`). One wake-up took ${perWake(used.nodes)} ms of the three nodes' processors, and`,
    `${perWake(used.rqlited)} ms of its three \`rqlited\`: \`pnpm bench wakes --runs ${runs}\`.`,
    '',
  ].join('\n')
}

/** Three hand-started rqlited with a database, which were stopped. */
const startAsleep = async ({ start }: PortRange): Promise<BareCluster> => {
  const ports = Array.from({ length: BARE_PORTS }, (_, at) => start + at)
  const bare = await startBareCluster(await bareBinary(), ports)
  await bare.client.execute(STATEMENTS.map((sql) => ({ sql })))
  await stopBare(bare)
  return bare
}

const nodesMs = ({ nodes }: TestCluster): number => nodes.reduce((sum, { pid }) => sum + processorTimeMs(pid), 0)

/** @returns how often it was told to come again */
const wake = async ({ http }: TestCluster, database: string): Promise<number> => {
  for (let told = 0; ; told += 1) {
    const { status, text, body } = await http.post('exec', { database, sql: TOUCH })
    if (status === 200 && (body as { readonly rows?: readonly unknown[] }).rows?.length === 1) return told
    if (status !== 503) throw new Error(`no wake-up: ${status} ${text}`)
  }
}
