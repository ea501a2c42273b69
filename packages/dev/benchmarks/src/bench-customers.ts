import { type Client, createClient } from '@dbcluster/client'
import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { progress } from './many/progress.js'
import { STALL_MS } from './many/within.js'
import { QUIET } from './quiet.js'
import { reasonOf } from './reason.js'
import { markdownTable } from './report.js'
import { peakMemory } from './resident.js'
import { Samples, timed } from './samples.js'
import { positive, positiveInteger } from './throughput/options.js'

const DEFAULT_MINUTES = 90
const WRITES_AT_ONCE = 6
const READS_AT_ONCE = 16
const MAX_AWAKE = 20
const PROGRESS_EVERY = 100
const FAILURES_SHOWN = 20

/** Options of the command line, as `parseArgs` takes them. */
export const CUSTOMERS_OPTIONS = { minutes: { type: 'string' } } as const

/** Their section of `--help`. */
export const CUSTOMERS_USAGE = `Of customers, which exits with 1 when a request fails or a row is wrong:
  --databases N     the same as --runs
  --minutes N       creates no further database after this time (${DEFAULT_MINUTES})`

/** Real databases on three nodes: each is written once, and read after a restart of all nodes. */
export const benchCustomers = async (
  runs: number,
  options: { readonly [K in 'databases' | 'minutes']?: string | undefined },
): Promise<string> => {
  const wanted = positiveInteger('databases', options.databases ?? runs)
  const minutes = positive('minutes', options.minutes ?? String(DEFAULT_MINUTES))
  await using cluster = await startNodes(wanted)
  const failures: string[] = []
  const rows: string[][] = []
  const step = async (title: string, work: (samples: Samples) => Promise<unknown>): Promise<void> => {
    progress(title)
    const [samples, sinceMs] = [new Samples(), performance.now()]
    const peaks = await peakMemory(cluster.nodes, () => work(samples))
    const latencies = [0.5, 1].map((share) => (samples.count === 0 ? '' : samples.percentile(share).toFixed(0)))
    const seconds = (performance.now() - sinceMs) / 1_000
    rows.push([title, seconds.toFixed(0), ...latencies, (Math.max(...peaks) / 1e6).toFixed(0)])
  }

  const written: string[] = []
  await step('create and write', (samples) =>
    forEach(cluster, { names: namesFor(wanted, minutes), lanes: WRITES_AT_ONCE, failures }, async (client, name) => {
      await timed(samples, () => write(client, name))
      written.push(name)
    }),
  )
  await step('stop and start all nodes', () => restart(cluster))
  await step('read', (samples) =>
    forEach(cluster, { names: written.values(), lanes: READS_AT_ONCE, failures }, (client, name) =>
      timed(samples, () => check(client, name)),
    ),
  )

  if (failures.length > 0) process.exitCode = 1
  return [
    `# ${written.length} of ${wanted} databases within ${minutes} minutes`,
    '',
    markdownTable(['', 'seconds', 'median ms', 'longest ms', 'memory of a node, MB'], rows),
    '',
    `${failures.length} failures.`,
    ...failures.slice(0, FAILURES_SHOWN).map((failure) => `- ${failure}`),
    '',
  ].join('\n')
}

const startNodes = (databases: number): Promise<TestCluster> =>
  startTestCluster({
    gateway: false,
    databasesMax: 3 * MAX_AWAKE,
    sets: [
      ...QUIET.sets,
      `database.max_databases=${databases}`,
      `database.max_awake=${MAX_AWAKE}`,
      'database.creation_timeout=60s',
      'discovery.health_check_interval=10s',
      'http.listen=127.0.0.1:0',
      'limits.databases_per_app=0',
      'limits.requests_per_second=0',
      'rqlite.timing=lan',
    ],
  })

function* namesFor(count: number, minutes: number): Generator<string> {
  const untilMs = performance.now() + 60_000 * minutes
  for (let at = 0; at < count && performance.now() < untilMs; at += 1) yield `customer-${at}`
}

interface Each {
  readonly names: Iterable<string>
  readonly lanes: number
  /** Gets a line for each name whose work has failed. */
  readonly failures: string[]
}

/** Works on a few names at a time. The lanes are spread over the nodes. */
const forEach = async (
  { nodes, key }: TestCluster,
  { names, lanes, failures }: Each,
  work: (client: Client, name: string) => Promise<unknown>,
): Promise<void> => {
  let done = 0
  const lane = async (at: number): Promise<void> => {
    await using client = createClient({ url: nodes[at % nodes.length]?.url ?? '', apiKey: key })
    for (const name of names) {
      await work(client, name).catch((error: unknown) => failures.push(`${name}: ${reasonOf(error)}`))
      done += 1
      if (done % PROGRESS_EVERY === 0) progress(`  ${done} databases, ${failures.length} failures`)
    }
  }
  await Promise.all(Array.from({ length: lanes }, (_, at) => lane(at)))
}

const write = async (client: Client, name: string): Promise<void> => {
  const database = await client.database(name, { open: false })
  await database.transaction(['CREATE TABLE t (name TEXT)', ['INSERT INTO t VALUES (?)', [name]]], {
    timeoutMs: STALL_MS,
  })
}

const check = async (client: Client, name: string): Promise<void> => {
  const { values } = await (await client.database(name, { open: false })).query('SELECT name FROM t')
  const found = JSON.stringify(values)
  if (found !== JSON.stringify([[name]])) throw new Error(`it has the rows ${found}`)
}

const restart = async (cluster: TestCluster): Promise<void> => {
  await Promise.all(cluster.nodes.map((node) => node.kill('SIGTERM')))
  await eventually('no rqlited runs', () => cluster.rqliteds().length === 0)
  await Promise.all(cluster.nodes.map((node) => node.start()))
  await cluster.settled()
}
