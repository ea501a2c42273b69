import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { Client } from '@dbcluster/client'
import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { scrub } from '../suites/damage-table.js'
import { hibernate } from '../support/asleep.js'
import { EmbeddedClient } from '../support/embedded-client.js'
import { hasImage, now } from '../support/history/moments.js'
import { restoredRows } from '../support/history/restored-rows.js'
import { createSwitchedStore, type SwitchedStore } from '../support/history/switched-store.js'
import { nodeAt } from '../support/placement.js'
import { retried, rowsAt, writeSoon } from '../support/rows.js'
import { replicasOf } from '../support/rqlite-view.js'
import { Watching } from '../support/watching.js'

const NODES = [0, 1, 2]
const MAX = 'SELECT max(n) FROM rows'

/** Three nodes with a backup store, on which no write wakes a database without a reason. */
let cluster: TestCluster
let store: SwitchedStore
let clients: readonly Client[]
let client: Client
beforeAll(async () => {
  store = await createSwitchedStore()
  cluster = await startTestCluster({
    gateway: false,
    sets: [store.set, 'database.hibernation_timeout=0', 'http.listen=127.0.0.1:0', 'http.processes=1'],
    launcher: () => ['env', 'DBCLUSTER_SHARED_LOG=always'],
  })
  clients = NODES.map((node) => cluster.client(node))
  client = clients[0] as Client
})
afterAll(async () => {
  await cluster?.stop()
  await store?.remove()
})

const execute = (database: string, sql: string) => cluster.ask(0, { op: 'execute', database, statement: { sql } })
const upTo = (last: number): number[] => Array.from({ length: last }, (_, at) => at + 1)

/** A database that has never run, with the row 1. */
const makeSleeper = async (database: string): Promise<void> => {
  await retried(database, () => cluster.ask(0, { op: 'create', database, owner: 'test', wake: false }))
  await retried(database, () => execute(database, 'CREATE TABLE IF NOT EXISTS rows (n INTEGER PRIMARY KEY)'))
  await writeSoon(cluster, 0, database, 1)
}

const fileAt = (node: number, database: string): string =>
  join(nodeAt(cluster, node).dataDir, `${cluster.app}_${database}`, 'rqlite', 'db.sqlite')

/** It has no process, and no program has opened its file with locks. */
const expectAsleep = (database: string): void => {
  expect(replicasOf(cluster, database).map(({ node }) => node)).toEqual([])
  expect(NODES.filter((node) => existsSync(`${fileAt(node, database)}-shm`))).toEqual([])
}

/** Writes the rows from 2 on without a pause, until it is disposed of. */
const keepWriting = (database: string) => {
  const state = { acknowledged: 1, hasEnded: false }
  const writing = (async () => {
    for (; !state.hasEnded; state.acknowledged += 1) await writeSoon(cluster, 0, database, state.acknowledged + 1)
  })()
  const stop = (): Promise<void> => {
    state.hasEnded = true
    return writing
  }
  return Object.assign(state, { stop, [Symbol.asyncDispose]: stop })
}

test('exports, branches, sign-ups and backups have each acknowledged write, while writes go on', async () => {
  await makeSleeper('busy')
  // Each write adds about 40 KB to the WAL, so folds fall due during the copies.
  await execute('busy', 'CREATE TABLE pad (id INTEGER PRIMARY KEY, text)')
  const padding = "INSERT OR REPLACE INTO pad VALUES (1, replace(hex(zeroblob(10000)), '00', 1000 + new.n % 1000))"
  await execute('busy', `CREATE TRIGGER padded AFTER INSERT ON rows BEGIN ${padding}; END`)
  await using writer = keepWriting('busy')
  const source = (at: number) => (clients[at] as Client).database('busy', { open: false })
  const copiers: Record<string, (at: number, as: string) => Promise<unknown>> = {
    export: async (at, as) => client.databases.import(as, await (await source(at)).export(), { wake: false }),
    branch: async (at, as) => (await source(at)).branch(as, { wake: false }),
    signup: async (at, as) => clients[at]?.databases.create(as, { from: 'busy', wake: false }),
    backup: async (at, as) => {
      await clients[at]?.backups.create('busy')
      await client.backups.restore('busy', { as, wake: false })
    },
  }
  for (const [kind, copy] of Object.entries(copiers)) {
    // At least one of two nodes is not the writer.
    const [before, asked] = [writer.acknowledged, NODES.slice(1)]
    await Promise.all(asked.map((at) => copy(at, `${kind}${at}`)))
    expect(writer.acknowledged).toBeGreaterThan(before)
    for (const at of asked) expect((await rowsAt(cluster, 0, `${kind}${at}`)).slice(0, before)).toEqual(upTo(before))
  }
  await writer.stop()
  expect(await client.backups.check('busy')).toMatchObject({ damaged: [], gaps: [] })
  expect(statSync(fileAt(0, 'busy')).size).toBeGreaterThan(40_000)
  expectAsleep('busy')
})

test('a restore gives each moment, and the state before a statement, across writes asleep and awake', async () => {
  await makeSleeper('shop')
  const moments = [await now()]
  const write = async (n: number): Promise<void> => {
    await writeSoon(cluster, n % 3, 'shop', n)
    moments.push(await now())
  }
  await hasImage(cluster, 'shop')
  await write(2)
  expectAsleep('shop')
  await retried('it wakes', () => cluster.ask(0, { op: 'wake', database: 'shop' }))
  await write(3)
  await hibernate(cluster, 0, 'shop')
  await write(4)
  await execute('shop', 'DELETE FROM rows')

  const { entries, gaps } = await cluster.ask(0, { op: 'history', database: 'shop', match: 'delete' })
  expect([entries, gaps]).toMatchObject([[{ sql: 'DELETE FROM rows', rows: 4, outcome: 'applied' }], []])
  await client.backups.restore('shop', { before: entries[0]?.position, as: 'undone', wake: false })
  expect(await rowsAt(cluster, 0, 'undone')).toEqual(upTo(4))
  for (const [last, at] of moments.entries())
    expect(await restoredRows(cluster, 'shop', { at, client })).toEqual(upTo(last + 1))
  expect(replicasOf(cluster, 'shop')).toEqual([])
})

test('a scrub compares the rows of replicas that have a WAL', async () => {
  await makeSleeper('hashed')
  expect(await scrub(cluster, 'hashed')).toMatchObject({ sound: 3, differing: 0, unverified: 0 })
  expect(existsSync(`${fileAt(0, 'hashed')}-wal`)).toBe(true)
  expectAsleep('hashed')
})

test('the last write of a deleted sleeper is restored', async () => {
  await makeSleeper('gone')
  await writeSoon(cluster, 1, 'gone', 2)
  await cluster.ask(2, { op: 'delete', database: 'gone' })
  expect(await restoredRows(cluster, 'gone', { client })).toEqual([1, 2])
})

test('live queries, embedded replicas and the feed of changes follow the writes', async () => {
  await makeSleeper('followed')
  const handles = await Promise.all(clients.map((one) => one.database('followed', { open: false })))
  const loops = handles.map((handle) => new Watching((signal) => handle.watch(MAX, undefined, { signal })))
  await using _ = { [Symbol.asyncDispose]: async () => void (await Promise.all(loops.map((loop) => loop.stop()))) }
  const syncUrl = `${nodeAt(cluster, 0).url}/db/followed/`
  const url = `file:${join(cluster.directory, 'followed.db')}`
  await using embedded = new EmbeddedClient({ url, syncUrl, authToken: cluster.key })
  const synced = async (): Promise<unknown> => (await embedded.sync().then(() => embedded.execute(MAX)))[0]?.[0]
  let since: ReadonlyMap<string, string> = new Map()
  const changes = async (at: number): Promise<number> => {
    const feed = (clients[at] as Client).databases.changes({ prefix: 'followed' }, { since })
    let count = 0
    for await (const _ of feed) count += 1
    since = feed.positions
    return count
  }

  await Promise.all(loops.map((loop) => loop.reaches(1)))
  await using writer = keepWriting('followed')
  for (const at of [...NODES, ...NODES]) {
    const before = writer.acknowledged
    expect(await synced()).toBeGreaterThanOrEqual(before)
    await eventually('another write', () => writer.acknowledged > before + 1)
    expect(await changes(at)).toBe(1)
  }
  await writer.stop()
  for (const at of NODES) {
    const last = writer.acknowledged + 1 + at
    await changes(at)
    expect(await changes(at)).toBe(0)
    await writeSoon(cluster, at, 'followed', last)
    expect([await changes(at), await synced()]).toEqual([1, last])
    await Promise.all(loops.map((loop) => loop.reaches(last)))
  }
  expectAsleep('followed')
})

test('the stamp of a schema and the size follow the writes, and a transaction has its outcome', async () => {
  await makeSleeper('model')
  await client.databases.create('tenant', { from: 'model', wake: false })
  const hasGroups = (states: readonly string[]) =>
    eventually(`the groups are ${states}`, async () => {
      const { groups } = await client.databases.behind({ template: 'model', prefix: 'tenant' })
      return groups.map(({ state }) => state).join() === states.join()
    })
  const sizeNow = async (): Promise<number> =>
    (await cluster.ask(0, { op: 'databases', prefix: 'tenant' })).databases[0]?.data_bytes ?? 0
  const [sql, size] = ['CREATE TABLE files (content)', await sizeNow()]
  const step = { op: 'interact', database: 'tenant' } as const
  const transaction = (await cluster.ask(1, { ...step, statements: [{ sql }] })).transaction as string
  await cluster.ask(1, { ...step, transaction, statements: [], end: 'commit' })
  await hasGroups(['different'])
  expect(await cluster.ask(2, { op: 'outcome', database: 'tenant', transaction })).toMatchObject({
    outcome: 'committed',
  })
  await execute('tenant', 'INSERT INTO files VALUES (zeroblob(300000))')
  await eventually('the size has grown', async () => (await sizeNow()) > size + 290_000)
  await execute('model', sql)
  await hasGroups([])
  for (const database of ['model', 'tenant']) expectAsleep(database)
})

test('an import fills an empty sleeper, and replaces a written one', async () => {
  const dump = 'CREATE TABLE rows (n INTEGER PRIMARY KEY); INSERT INTO rows VALUES (7);'
  await cluster.ask(0, { op: 'create', database: 'filled', owner: 'test', wake: false })
  await client.databases.import('filled', dump, { wake: false })
  await writeSoon(cluster, 1, 'filled', 8)
  await expect(client.databases.import('filled', dump, { wake: false })).rejects.toMatchObject({ code: 'CONFLICT' })
  await client.databases.import('filled', dump, { replace: true, wake: false })
  expect(await rowsAt(cluster, 2, 'filled')).toEqual([7])
  expectAsleep('filled')
})

test('after a kill of all nodes, a restore has the writes that the store lacked, and no set-back is found', async () => {
  await makeSleeper('late')
  await hasImage(cluster, 'late')
  await store.downDuring(async () => {
    await writeSoon(cluster, 0, 'late', 2)
    await Promise.all(cluster.nodes.map((node) => node.kill('SIGKILL')))
    for (const { pid } of cluster.rqliteds()) process.kill(pid, 'SIGKILL')
  })
  await Promise.all(cluster.nodes.map((node) => node.start()))
  await cluster.settled()
  await retried('it is restored', async () => expect(await restoredRows(cluster, 'late', { client })).toEqual([1, 2]))
  expect(await store.files(/\.setback$/)).toEqual([])
  expectAsleep('late')
})
