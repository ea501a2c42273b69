import type { Client } from '@dbcluster/client'
import { eventually, startTestCluster } from '@dbcluster/testkit'
import { QUIET } from './quiet.js'
import { latencyTable } from './report.js'
import { Samples, timed } from './samples.js'
import { hibernate } from './sleepers.js'

const ROWS = 1_000
/** With the overhead of their pages, these rows make a file of 1 MB. */
const FILL = `WITH RECURSIVE ids (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids WHERE id < ${ROWS})
INSERT INTO blobs SELECT id, randomblob(1000) FROM ids`
const FIRST_WRITE = 'CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT NOT NULL)'
/** A branch may take so many times as long as the creation of an empty database. */
const GOAL = 2
/** The first run of a process also loads and compiles what it needs. */
const WARM_UP_RUNS = 1

/** From the request for a branch of 1 MB to its first acknowledged write, beside an empty database and an import of the same file. */
export const benchBranch = async (runs: number): Promise<string> => {
  await using cluster = await startTestCluster({ ...QUIET, sets: [...QUIET.sets, 'database.hibernation_timeout=1h'] })
  const client = cluster.httpClient()
  const [awake, asleep] = [await makeSource(client, 'awake'), await makeSource(client, 'asleep')]
  const file = new Uint8Array(await new Response(await awake.export()).arrayBuffer())
  await hibernate(cluster, 'asleep')
  const replicasOf = (name: string) =>
    cluster.rqliteds().filter(({ database }) => database === `${cluster.app}_${name}`)

  const kind = (name: string, rows: number, make: (target: string) => Promise<unknown>) => ({
    name,
    rows,
    make,
    samples: new Samples(),
  })
  const empty = kind('empty database', 0, (target) => client.database(target))
  const branches = [
    kind('branch of an awake database', ROWS, (target) => awake.branch(target)),
    kind('branch of a sleeping database', ROWS, (target) => asleep.branch(target)),
  ]
  const others = [...branches, kind('import of its file', ROWS, (target) => client.databases.import(target, file))]
  for (let run = -WARM_UP_RUNS; run < runs; run += 1) {
    process.stderr.write(run < 0 ? 'warming up\n' : `run ${run + 1} of ${runs}\n`)
    for (const [at, { name, rows, make, samples }] of [empty, ...others].entries()) {
      const db = await client.database(`made-${run + WARM_UP_RUNS}-${at}`, { open: false })
      await timed(run < 0 ? new Samples() : samples, async () => {
        await make(db.name)
        await db.execute(FIRST_WRITE)
      })
      const found = rows === 0 ? 0 : (await db.query('SELECT count(*) FROM blobs')).values[0]?.[0]
      if (found !== rows) throw new Error(`${name}: it has ${found} rows, and not ${rows}`)
      await client.databases.delete(db.name)
      await eventually(`the replicas of ${db.name} have stopped`, () => replicasOf(db.name).length === 0)
    }
  }
  if (replicasOf('asleep').length > 0) throw new Error('a branch has woken its source')
  const isMet = branches.every(({ samples }) => samples.percentile(0.5) <= GOAL * empty.samples.percentile(0.5))
  return [
    '# Making a branch',
    '',
    `From the request to the first acknowledged write, with the SDK through a gateway. The source has ${file.length} bytes. Milliseconds.`,
    '',
    latencyTable([empty, ...others.map((row) => ({ ...row, against: empty.samples }))]),
    '',
    `The goal for a branch is a ratio of at most ${GOAL}: ${isMet ? 'met' : 'missed'}.`,
    '',
  ].join('\n')
}

const makeSource = async (client: Client, name: string) => {
  const db = await client.database(name)
  await db.transaction(['CREATE TABLE blobs (id INTEGER PRIMARY KEY, bytes BLOB)', FILL])
  return db
}
