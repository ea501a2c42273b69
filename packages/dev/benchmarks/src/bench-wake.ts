import type { Consistency } from '@dbcluster/protocol'
import {
  bareBinary,
  barePorts,
  eventually,
  startBareCluster,
  startTestCluster,
  type TestCluster,
} from '@dbcluster/testkit'
import { stopBare, wakeBare } from './bare-sleeper.js'
import { post } from './post.js'
import { QUIET } from './quiet.js'
import { latencyTable } from './report.js'
import { Samples, timed } from './samples.js'

const TABLE = 'CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT NOT NULL)'
const WRITE = "INSERT INTO users (name) VALUES ('somebody')"
const READ = 'SELECT id, name FROM users WHERE id = 1'
/** A read alone does not wake a database. */
const TOUCH = 'UPDATE users SET name = name WHERE id = 1 RETURNING id, name'
const DATABASE = 'bench'
const WARM_UP_RUNS = 2
/** Reads of the database while it sleeps, in each run. */
const READS = 20
const LIMIT_MS = 30_000

/** From a write at the gateway to a database that sleeps to the row that it returns, beside three rqlited that are started again. */
export const benchWake = async (runs: number): Promise<string> => {
  const binary = await bareBinary()
  await using cluster = await startTestCluster({ ...QUIET, sets: [...QUIET.sets, 'http.listen=127.0.0.1:0'] })
  const bare = await startBareCluster(binary, await barePorts())
  const [ours, plain, nodes] = [new Samples(), new Samples(), new Samples()]
  const [asleep, asleepStrong] = [new Samples(), new Samples()]
  try {
    await makeRow(cluster)
    await bare.client.execute([{ sql: TABLE }, { sql: WRITE }])
    for (let run = -WARM_UP_RUNS; run < runs; run += 1) {
      const into = (samples: Samples): Samples => (run < 0 ? new Samples() : samples)
      await stopBare(bare)
      await timed(into(plain), () => wakeBare(bare, READ))
      await hibernate(cluster)
      for (let read = 0; read < READS; read += 1) await timed(into(asleep), () => readAsleep(cluster, 'weak'))
      for (let read = 0; read < READS; read += 1) await timed(into(asleepStrong), () => readAsleep(cluster, 'strong'))
      if (cluster.rqliteds().length > 0) throw new Error('a read woke the database')
      const wokeMs = await timed(into(ours), () => wake(cluster))
      into(nodes).add(wokeMs)
    }
  } finally {
    await bare.stop()
  }
  return [
    '# Waking a database',
    '',
    'From a write to a database that sleeps to the row that it returns: three replicas on three nodes, asked at the gateway, beside',
    'three hand-started `rqlited` with the same Raft timing (`local`), started again and asked until one has the row. Both were',
    'stopped by SIGTERM after a snapshot; ours protect their replicas by mutual TLS. The hand-started ones wait for an election timeout, of',
    '0.5 to 1 s; a node has one of its replicas stand for election at once. Milliseconds.',
    '',
    latencyTable([
      { name: 'three hand-started rqlited, started again', samples: plain },
      { name: 'gateway, HTTP: write to its row', samples: ours, against: plain },
      { name: 'of that, the wait at the node (`Server-Timing: wake`)', samples: nodes, against: plain },
      { name: 'node, HTTP: a read while it sleeps, which starts no process', samples: asleep, against: plain },
      { name: 'the same with the level `strong`', samples: asleepStrong, against: plain },
    ]),
    '',
    `rqlite ${binary.version}; the kinds were measured in turn, in one run: \`pnpm bench wake --runs ${runs}\`.`,
    '',
  ].join('\n')
}

const makeRow = async ({ http }: TestCluster): Promise<void> => {
  for (const sql of [TABLE, WRITE]) {
    const { status, text } = await http.post('exec', { database: DATABASE, sql })
    if (status !== 200) throw new Error(`exec: ${status} ${text}`)
  }
}

/** It may just have been woken, with the third replica still to come. */
const hibernate = ({ http }: TestCluster): Promise<unknown> =>
  eventually('it sleeps', async () => (await http.post('hibernate', { database: DATABASE })).status === 200, {
    limitMs: LIMIT_MS,
    everyMs: 100,
  })

const readAsleep = async ({ nodes: [node], key }: TestCluster, consistency: Consistency): Promise<void> => {
  await post(`${node?.url}/v1/database/query`, { database: DATABASE, sql: READ, consistency }, { 'x-api-key': key })
}

/** Wakes the database `bench` with a write. @returns what the node says of its wait, which the gateway passes on */
export const wake = async ({ http }: Pick<TestCluster, 'http'>): Promise<number> => {
  const { status, text, body, headers } = await http.post('exec', { database: DATABASE, sql: TOUCH })
  const [, wokeMs] = /wake;dur=([\d.]+)/.exec(headers.get('server-timing') ?? '') ?? []
  const { rows } = (body ?? {}) as { readonly rows?: readonly unknown[] }
  if (status !== 200 || rows?.length !== 1 || wokeMs === undefined) throw new Error(`no wake-up: ${status} ${text}`)
  return Number(wokeMs)
}
