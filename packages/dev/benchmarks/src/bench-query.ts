import { setTimeout as pause } from 'node:timers/promises'
import { bareBinary, barePorts, startBareCluster, startTestCluster } from '@dbcluster/testkit'
import { leadingNode } from './leading-node.js'
import { post } from './post.js'
import { QUIET } from './quiet.js'
import { latencyTable } from './report.js'
import { Samples, timed } from './samples.js'

const TABLE = 'CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT NOT NULL, age INTEGER)'
const READ = 'SELECT id, name, age FROM users WHERE id = ?'
const WRITE = 'INSERT INTO users (name, age) VALUES (?, ?)'
const ROWS = 100
/** Requests of one way before the next one's turn: long enough to be undisturbed by what the last one left to do. */
const BLOCK = 50
/** Requests after which programs in JavaScript are compiled for what they do. */
const WARM_UP = { reads: 2_000, writes: 500 } as const
/** Requests that begin a block and are not counted. */
const SETTLING = 5
/** After so long without a request, everything that was known for a moment must be found out again. */
const PAUSE_MS = 200
/** Reads of each way after such a pause. */
const LONE_READS = 60

/** One way to the data. */
interface Way {
  readonly name: string
  readonly reads: Samples
  readonly writes: Samples
  readonly loneReads: Samples
  read(id: number): Promise<void>
  write(name: string, age: number): Promise<void>
}

interface Block {
  readonly warmUp: boolean
  readonly requests: number
}

const measureBlock = async (way: Way, kind: 'reads' | 'writes', { warmUp, requests }: Block): Promise<void> => {
  for (let request = -SETTLING; request < requests; request += 1) {
    const samples = warmUp || request < 0 ? new Samples() : way[kind]
    const key = 1 + ((request + SETTLING) % ROWS)
    await timed(samples, () => (kind === 'reads' ? way.read(key) : way.write('somebody', key)))
  }
}

/** Requests one after the other, the ways in turn, so that whatever else the machine does meets all of them. */
export const benchQuery = async (runs: number): Promise<string> => {
  const binary = await bareBinary()
  await using cluster = await startTestCluster({ ...QUIET, sets: [...QUIET.sets, 'http.listen=127.0.0.1:0'] })
  const bare = await startBareCluster(binary, await barePorts())
  try {
    const sdk = cluster.client()
    await sdk.connect()
    const database = await sdk.database('bench')
    await database.createTable(TABLE)
    const url = `http://127.0.0.1:${bare.httpPort}`
    const headers = { authorization: `Bearer ${cluster.key}` }
    const way = (name: string, read: Way['read'], write: Way['write']): Way => ({
      name,
      reads: new Samples(),
      writes: new Samples(),
      loneReads: new Samples(),
      read,
      write,
    })
    const api = (name: string, at: string): Way =>
      way(
        name,
        (id) => post(`${at}/v1/database/query`, { database: 'bench', sql: READ, args: [id] }, headers),
        (who, age) => post(`${at}/v1/database/exec`, { database: 'bench', sql: WRITE, args: [who, age] }, headers),
      )
    const ways: readonly Way[] = [
      way(
        'bare rqlited, HTTP',
        (id) => post(`${url}/db/query?level=weak`, [[READ, id]]),
        (name, age) => post(`${url}/db/execute`, [[WRITE, name, age]]),
      ),
      api('node, HTTP', (await leadingNode(cluster, 'bench')).url),
      api('gateway, HTTP', cluster.gateway.url),
      way(
        'SDK, libp2p',
        async (id) => void (await database.query(READ, [id])),
        async (name, age) => void (await database.execute(WRITE, [name, age])),
      ),
    ]
    await post(`${url}/db/execute`, [TABLE])
    for (let row = 0; row < ROWS; row += 1) {
      await bare.client.execute([{ sql: WRITE, params: [`name ${row}`, row] }])
      await database.execute(WRITE, [`name ${row}`, row])
    }
    for (const kind of ['reads', 'writes'] as const) {
      for (let run = -BLOCK; run < runs; run += BLOCK) {
        for (const one of ways)
          await measureBlock(one, kind, {
            warmUp: run < 0,
            requests: run < 0 ? WARM_UP[kind] : Math.min(BLOCK, runs - run),
          })
      }
    }
    for (let read = 1; read <= LONE_READS; read += 1)
      for (const one of ways) {
        await pause(PAUSE_MS)
        await timed(one.loneReads, () => one.read(read))
      }
    const [first] = ways
    const table = (of: 'reads' | 'writes' | 'loneReads'): string =>
      latencyTable(
        ways.map((one) => ({
          name: one.name,
          samples: one[of],
          ...(one === first || first === undefined ? {} : { against: first[of] }),
        })),
      )
    return [
      '# Reading and writing',
      '',
      'One request at a time; three replicas; beside a hand-started three-member `rqlited` cluster, asked at its leader.',
      'Milliseconds.',
      '',
      '## A read of one row by key, consistency `weak`',
      '',
      table('reads'),
      '',
      `## The same after ${PAUSE_MS} ms without a request`,
      '',
      table('loneReads'),
      '',
      '## An insert',
      '',
      table('writes'),
      '',
      `rqlite ${binary.version}; the ways were measured in turn, in one run.`,
      '',
    ].join('\n')
  } finally {
    await bare.stop()
  }
}
