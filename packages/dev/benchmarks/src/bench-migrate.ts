import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { runMigrate, writeMigration } from './migrate-command.js'
import { QUIET } from './quiet.js'
import { markdownTable } from './report.js'
import { hibernate, inLanes } from './sleepers.js'
import { positive } from './throughput/options.js'

const MAX_AWAKE = 20
const PROGRESS_EVERY = 50
const SCHEMA = [
  'CREATE TABLE users (id INTEGER PRIMARY KEY, visits INTEGER)',
  'CREATE TABLE orders (user INTEGER REFERENCES users ON DELETE CASCADE)',
  'INSERT INTO users VALUES (1, 0)',
  'INSERT INTO orders VALUES (1)',
]
/** It would succeed a second time too, and `visits` would show that. */
const MIGRATION = `CREATE TABLE new_users (id INTEGER PRIMARY KEY, visits INTEGER NOT NULL);
INSERT INTO new_users SELECT id, visits + 1 FROM users;
DROP TABLE users;
ALTER TABLE new_users RENAME TO users;
`
const CHECK = 'SELECT visits, (SELECT count(*) FROM orders), (SELECT count(*) FROM dbcluster_migrations) FROM users'

/** One migration over many sleeping databases, with the real command: killed in the middle, and run again. Exits with 1 on any failure. */
export const benchMigrate = async (
  runs: number,
  options: { readonly databases?: string | undefined },
): Promise<string> => {
  const count = Math.ceil(positive('databases', options.databases ?? String(runs)))
  await using cluster = await startTestCluster({
    ...QUIET,
    databasesMax: 50,
    sets: [
      ...QUIET.sets,
      `database.max_databases=${count}`,
      `database.max_awake=${MAX_AWAKE}`,
      'database.creation_timeout=60s',
      'limits.databases_per_app=0',
    ],
  })
  const names = Array.from({ length: count }, (_, at) => `tenant-${at}`)
  await makeSleepers(cluster, names)
  await writeMigration(cluster, '0001_rebuild.sql', MIGRATION)

  const before = await runCommand(cluster, ['--status'])
  const woken = cluster.rqliteds().length
  const killed = await runCommand(cluster, [], Math.ceil(count / 2))
  const again = await runCommand(cluster, [])
  const after = await runCommand(cluster, ['--status'])
  const steps = [
    ['--status', before, 2],
    ['killed in the middle', killed, 'SIGKILL'],
    ['run again', again, 0],
    ['--status afterwards', after, 0],
  ] as const
  const failures = [
    ...(woken === 0 ? [] : [`--status has started ${woken} rqlited`]),
    ...steps.flatMap(([name, { end }, expected]) => (end === expected ? [] : `${name}: ended with ${end}`)),
    ...(await wrongDatabases(cluster, names)),
  ]
  if (failures.length > 0) process.exitCode = 1
  return [
    `# One migration over ${count} sleeping databases`,
    '',
    markdownTable(
      ['`dbcluster migrate`', 'last line', 'migrated', 'seconds'],
      steps.map(([name, { lastLine, migrated, seconds }]) => [name, lastLine, migrated, seconds.toFixed(1)]),
      2,
    ),
    '',
    failures.length === 0
      ? 'Each database has the migration exactly once, and its child row.'
      : `${failures.length} failures:`,
    ...failures.slice(0, 20).map((failure) => `- ${failure}`),
    '',
  ].join('\n')
}

const makeSleepers = async (cluster: TestCluster, names: readonly string[]): Promise<void> => {
  let made = 0
  await inLanes(names, async (database) => {
    const { status, text } = await cluster.http.post('transaction', { database, queries: SCHEMA })
    if (status !== 200) throw new Error(`${database}: ${status} ${text}`)
    await hibernate(cluster, database)
    if (++made % PROGRESS_EVERY === 0) process.stderr.write(`${made} of ${names.length} databases are made\n`)
  })
  await eventually('all replicas have stopped', () => cluster.rqliteds().length === 0)
}

const runCommand = (cluster: TestCluster, more: readonly string[], killAfter?: number) =>
  runMigrate(cluster, ['--match', 'tenant-*', '--url', cluster.gateway.url, ...more], killAfter)

const wrongDatabases = async ({ http }: TestCluster, names: readonly string[]): Promise<readonly string[]> => {
  const wrong: string[] = []
  await inLanes(names, async (database) => {
    const { text } = await http.post('query', { database, sql: CHECK, peek: true })
    if (JSON.stringify(JSON.parse(text).rows) !== '[[1,1,1]]') wrong.push(`${database}: ${text}`)
  })
  return wrong
}
