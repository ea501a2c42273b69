import { startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { QUIET } from './quiet.js'
import { latencyTable } from './report.js'
import { peakMemory } from './resident.js'
import { Samples, timed } from './samples.js'
import { hibernate, inLanes, make } from './sleepers.js'

const READ = 'SELECT n FROM rows'
/** A node says how far it is this often. */
const TELL_EVERY = 100

/** Reads of many databases that sleep: each of them is on all three nodes. */
export const benchSleepers = async (databases: number): Promise<string> => {
  await using cluster = await startTestCluster({ ...QUIET, databasesMax: databases })
  const names = Array.from({ length: databases }, (_, at) => `sleeper-${at}`)
  const [made, reads] = [new Samples(), new Samples()]
  const idle = await memoryOf(cluster)
  await inLanes(names, async (name) => {
    await timed(made, () => make(cluster, name))
    await hibernate(cluster, name)
    if (made.count % TELL_EVERY === 0) process.stderr.write(`${made.count} of ${databases} databases made\n`)
  })
  const asleep = await memoryOf(cluster)
  for (const name of names) await timed(reads, () => read(cluster, name))
  const { length } = cluster.rqliteds()
  if (length > 0) throw new Error(`${length} rqlited run after reads of databases that sleep`)
  return [
    `# ${databases} databases that sleep`,
    '',
    'Three nodes on one machine; each has a replica of every database. Each database is made, put to sleep, and later read once at the',
    'gateway with the default consistency. Milliseconds.',
    '',
    latencyTable([
      { name: 'a new database, with a table and a row', samples: made },
      { name: 'a read while all sleep', samples: reads },
    ]),
    '',
    `No \`rqlited\` ran then. A node took ${megabytes(asleep)} MB of memory, and ${megabytes(idle)} MB before it had databases.`,
    '',
  ].join('\n')
}

const read = async ({ http }: TestCluster, database: string): Promise<void> => {
  const { status, text, body } = await http.post('query', { database, sql: READ })
  if (status !== 200 || (body as { readonly count?: number }).count !== 1) throw new Error(`query: ${status} ${text}`)
}

/** The most that one node takes. */
const memoryOf = async ({ nodes }: TestCluster): Promise<number> =>
  Math.max(...(await peakMemory(nodes, async () => undefined)))

const megabytes = (bytes: number): string => (bytes / 1e6).toFixed(0)
