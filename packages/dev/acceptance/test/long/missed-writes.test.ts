import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { createClient } from '@dbcluster/client'
import {
  eventually,
  findPortRanges,
  PLAYS_ALL,
  type RqlitedRef,
  startTestCluster,
  type TestCluster,
} from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { describePeerMessages } from '../suites/peer-messages.js'
import { describeRqlitedRequests } from '../suites/rqlited-requests.js'
import { allActive } from '../support/asleep.js'
import { killAll, leaderOf, nodeAt } from '../support/placement.js'
import { makeRowsSoon, rowsAt, rowsByHttp, writeSoon } from '../support/rows.js'
import { localRows, replicasOf } from '../support/rqlite-view.js'

const NODES = [0, 1, 2]

const store = mkdtempSync(join(tmpdir(), 'dbcluster-missed-'))
const metricsPorts = (await findPortRanges(NODES.length, 1)).map(({ start }) => start)
let cluster: TestCluster
beforeAll(async () => {
  const sets = ['database.hibernation_timeout=0', 'http.listen=127.0.0.1:0', 'http.processes=1']
  const launcher = (at: number) => ['sh', '-c', `exec "$@" --set metrics.listen=127.0.0.1:${metricsPorts[at]}`, 'sh']
  cluster = await startTestCluster({ gateway: false, launcher, sets: [...sets, `backup.directory=${store}`] })
})
afterAll(async () => {
  await cluster?.stop()
  rmSync(store, { recursive: true })
})

// First, while nothing has failed: the routine proof of a replica needs no request.
describeRqlitedRequests(() => cluster, metricsPorts)
describePeerMessages(() => cluster, metricsPorts)

const small = (n: number) => ({ sql: `INSERT INTO rows(n) VALUES (${n})` })
/** Its pages do not fit under {@link limit}, but its entry of the log and the other writes do. */
const large = (n: number) => ({ sql: `INSERT INTO rows VALUES (${n}, zeroblob(3000000))` })
const limit = ({ pid }: RqlitedRef, what = '--fsize=2000000:'): void =>
  void execFileSync('prlimit', [`--pid=${pid}`, what])

const make = async (database: string): Promise<number> => {
  await makeRowsSoon(cluster, database, [1])
  await cluster.ask(0, { op: 'execute', database, statement: { sql: 'ALTER TABLE rows ADD COLUMN v' } })
  await allActive(cluster, 0, database)
  return leaderOf(cluster, 0, database)
}

const execute = (at: number, database: string, statement: { sql: string }) =>
  cluster.ask(at, { op: 'execute', database, statement })

/** Each writes the rows 2 and 3. */
const WAYS: Record<string, (at: number, database: string) => Promise<unknown>> = {
  single: (at, database) => execute(at, database, small(2)).then(() => execute(at, database, large(3))),
  group: (at, database) => Promise.all([small(2), large(3)].map((one) => execute(at, database, one))),
  batch: async (at, database) => {
    const { results } = await cluster.ask(at, { op: 'batch', database, statements: [large(3), small(1), small(2)] })
    const [first] = results
    if (first !== undefined && 'error' in first) throw first.error
  },
  open: async (at, database) => {
    const { transaction = '' } = await cluster.ask(at, { op: 'interact', database, statements: [small(2)] })
    const { failure } = await cluster.ask(at, {
      op: 'interact',
      database,
      transaction,
      statements: [large(3)],
      end: 'commit',
    })
    if (failure !== undefined) throw failure
  },
  migration: (at, database) =>
    cluster.ask(at, { op: 'transaction', database, statements: [small(2), large(3)], foreignKeys: false }),
}

const exported = async (at: number, database: string): Promise<readonly unknown[]> => {
  const url = `${nodeAt(cluster, at).url}/v1/database/export?database=${database}`
  const response = await fetch(url, { headers: { 'x-api-key': cluster.key } })
  if (!response.ok) throw new Error(await response.text())
  return rowsOfFile(Buffer.from(await response.arrayBuffer()))
}

const backedUp = async (database: string): Promise<readonly unknown[]> => {
  await createClient({ url: nodeAt(cluster, 0).url, apiKey: cluster.key }).backups.create(database)
  const paths = readdirSync(store, { recursive: true, encoding: 'utf8' }).sort()
  const newest = paths.findLast((path) => path.includes(`/demo_${database}/`) && path.endsWith('.sqlite.gz'))
  return rowsOfFile(gunzipSync(readFileSync(join(store, newest ?? ''))))
}

const rowsOfFile = (bytes: Buffer): readonly unknown[] => {
  const path = join(cluster.directory, 'copy.sqlite')
  writeFileSync(path, bytes)
  const file = new DatabaseSync(path)
  const rows = file.prepare('SELECT n FROM rows ORDER BY n').all()
  file.close()
  return rows.map(({ n }) => n)
}

/** An error is allowed, but each answer must have the rows. */
const answered = (read: () => Promise<readonly unknown[]>): Promise<readonly unknown[]> =>
  eventually('it answers', read)

/** Reads at all nodes, often enough for a follower's lease, until each replica has the rows itself. */
const expectEverywhere = async (database: string, rows: readonly number[]): Promise<void> => {
  const seen = new Set<string>()
  for (const at of NODES) seen.add(String(await answered(() => exported(at, database))))
  await eventually('each replica is rebuilt', async () => {
    for (const at of NODES) {
      for (let count = 0; count < 60; count += 1) seen.add(String(await rowsByHttp(cluster, at, database, 'weak')))
      seen.add(String(await rowsAt(cluster, at, database, 'strong')))
      // It may be behind, but it has no later row without the earlier ones.
      const stale = await rowsAt(cluster, at, database, 'none')
      if (stale.includes(4)) seen.add(String(stale))
    }
    const own = await Promise.all(
      replicasOf(cluster, database).map((one) => localRows(one, 'SELECT n FROM rows ORDER BY n')),
    )
    return seen.size > 1 || (own.length === 3 && own.every((one) => String(one) === String(rows)))
  })
  expect([...seen]).toEqual([String(rows)])
  await allActive(cluster, 0, database)
}

const FAULTY = ['the leader', 'one follower', 'both followers']

/** Each way meets one of these faults, or all three with all variants. */
const waysFor = (fault: number) => Object.entries(WAYS).filter((_, at) => PLAYS_ALL || at % FAULTY.length === fault)

describe.each(FAULTY)('a statement that fails on %s alone', (where) => {
  test.each(waysFor(FAULTY.indexOf(where)))(
    'is missing in no read or backup, and the replica is rebuilt: %s',
    async (way, write) => {
      const database = `${where.replace(' ', '-')}-${way}`
      const leader = await make(database)
      const faulty = replicasOf(cluster, database).filter(({ node }) => (node === leader) === (where === 'the leader'))
      for (const one of faulty.slice(0, where === 'both followers' ? 2 : 1)) limit(one)
      const code = await write(leader, database).then(
        () => 'acknowledged',
        (error: { code: string }) => error.code,
      )
      expect(code).toBe(where === 'the leader' ? 'OUTCOME_UNKNOWN' : 'acknowledged')
      const next = { sql: 'INSERT OR IGNORE INTO rows(n) VALUES (2), (4)' }
      await eventually('a later write succeeds', () => execute(leader, database, next))
      const [stored] = await Promise.all([answered(() => backedUp(database)), expectEverywhere(database, [1, 2, 3, 4])])
      expect(stored).toEqual([1, 2, 3, 4])
      await cluster.ask(0, { op: 'delete', database })
    },
  )
})

test('the status shows a replica that has missed a write as failed', async () => {
  const database = 'status'
  const leader = await make(database)
  const seen = new Set<string>()
  // The replica is soon rebuilt. If the requests for the status miss that moment, the fault is planted again.
  for (let row = 2; !seen.has('failed') && row < 7; row += 1) {
    const faulty = replicasOf(cluster, database).find(({ node }) => node !== leader)
    if (faulty === undefined) throw new Error('no follower runs')
    limit(faulty)
    await execute(leader, database, large(row))
    await execute(leader, database, small(-row))
    await eventually('the replica is rebuilt', async () => {
      const { replicas } = await cluster.ask(faulty.node, { op: 'status', database })
      for (const { status } of replicas) seen.add(status)
      const isRestarted = replicasOf(cluster, database).some(
        ({ node, pid }) => node === faulty.node && pid !== faulty.pid,
      )
      return isRestarted && replicas.every(({ status }) => status === 'active')
    })
  }
  expect(seen).toContain('failed')
  await cluster.ask(0, { op: 'delete', database })
})

test('a transaction for which a leader without descriptors cannot open a temporary file has an unknown outcome', async () => {
  const database = 'descriptors'
  const leader = await make(database)
  const fill = `CREATE TABLE wide AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 2000)
    SELECT i, hex(zeroblob(200)) AS v FROM n`
  await execute(leader, database, { sql: fill })
  await execute(leader, database, { sql: 'CREATE UNIQUE INDEX wide_i ON wide(i)' })
  for (const one of replicasOf(cluster, database)) if (one.node === leader) limit(one, '--nofile=3:')
  const statements = [
    { sql: "UPDATE wide SET v = v || 'a'" },
    { sql: "UPDATE wide SET i = -i, v = v || 'b'" },
    small(2),
  ]
  await expect(cluster.ask(leader, { op: 'transaction', database, statements })).rejects.toMatchObject({
    code: 'OUTCOME_UNKNOWN',
  })
  await expectEverywhere(database, [1, 2])
})

test('a handover amid writes that fail everywhere rebuilds no replica', async () => {
  const database = 'handover'
  const leader = await make(database)
  const other = (leader + 1) % 3
  let failures = 0
  let isWriting = true
  const write = async (): Promise<void> => {
    while (isWriting) await execute(other, database, small(1)).catch(() => (failures += 1))
  }
  const writing = write()
  await eventually('writes fail', () => failures > 20)
  await nodeAt(cluster, leader).kill('SIGTERM')
  await eventually('another node leads', () => rowsAt(cluster, other, database, 'strong'))
  isWriting = false
  await writing
  await nodeAt(cluster, leader).start()
  await allActive(cluster, 0, database)
  const lines = cluster.nodes.flatMap(({ output }) => output.split('\n'))
  expect(lines.filter((line) => line.includes('may lack a write') && line.includes(database))).toEqual([])
})

test('an acknowledged write that both followers have missed outlives the machine of its leader', async () => {
  const database = 'outlives'
  await makeRowsSoon(cluster, database, [1])
  await allActive(cluster, 0, database)
  const leader = await leaderOf(cluster, 0, database)
  for (const one of replicasOf(cluster, database)) if (one.node !== leader) limit(one)
  const statements = [{ sql: 'CREATE TABLE large AS SELECT zeroblob(3000000)' }, small(2)]
  await cluster.ask(leader, { op: 'transaction', database, statements })
  await killAll(nodeAt(cluster, leader))
  const other = (leader + 1) % 3
  expect(await answered(() => rowsAt(cluster, other, database, 'strong'))).toEqual([1, 2])
  await writeSoon(cluster, other, database, 3)
  await nodeAt(cluster, leader).start()
  await expectEverywhere(database, [1, 2, 3])
})
