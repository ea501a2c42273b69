import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { createClient } from '@libsql/client/http'
import { runCommand } from '../support/command.js'
import { killAll, leaderOf, nodeAt } from '../support/placement.js'
import { makeRows, rowsAt } from '../support/rows.js'

const DEFAULTS = {
  hibernation_timeout: null,
  max_size: null,
  read_only: false,
  integer_arguments: false,
  protected: false,
  expires_at: null,
  labels: {},
}
const FULL = { code: 'DATABASE_FULL' }
const INSERT = 'INSERT INTO files (data) VALUES (zeroblob(30000))'

let cluster: TestCluster
let store: string
beforeAll(async () => {
  store = await mkdtemp(join(tmpdir(), 'dbcluster-backups-'))
  cluster = await startTestCluster({
    sets: [`backup.directory=${store}`, 'database.max_size=1MiB', 'http.listen=127.0.0.1:0', 'http.processes=1'],
    keys: { customer: { app: 'demo', scope: 'write', databases: ['shop'] } },
  })
})
afterAll(async () => {
  await cluster?.stop()
  await rm(store, { recursive: true })
})

const dbcluster = async (...args: readonly string[]): Promise<string> => {
  const { code, stdout, stderr } = await runCommand(cluster, [...args, '--data-dir', nodeAt(cluster, 1).dataDir])
  if (code !== 0) throw new Error(stderr)
  return stdout
}
const execute = (node: number, database: string, sql: string) =>
  cluster.ask(node, { op: 'execute', database, statement: { sql } })
const settingsAt = (node: number, database: string) => cluster.ask(node, { op: 'settings', database })
const expectGuarded = async (database: string): Promise<void> => {
  for (const node of [0, 1, 2]) {
    await expect(execute(node, database, 'DELETE FROM rows')).rejects.toMatchObject({ code: 'DATABASE_READ_ONLY' })
    await expect(cluster.ask(node, { op: 'delete', database })).rejects.toMatchObject({ code: 'DATABASE_PROTECTED' })
  }
}
const dumpOf = (bytes: number): Blob => new Blob([`CREATE TABLE t (a); INSERT INTO t VALUES (zeroblob(${bytes}));`])

test('a database at its max_size refuses an insert and takes a delete, through a follower and libSQL', async () => {
  await execute(0, 'shop', 'CREATE TABLE files (id INTEGER PRIMARY KEY, data)')
  const follower = ((await leaderOf(cluster, 0, 'shop')) + 1) % 3
  await expect(execute(follower, 'shop', 'INSERT INTO files VALUES (1, zeroblob(2e6))')).rejects.toMatchObject(FULL)
  expect(await cluster.http.post('settings', { database: 'shop', max_size: '200KiB' })).toMatchObject({
    status: 200,
    body: { ...DEFAULTS, database: 'shop', max_size: 204_800 },
  })
  const key = cluster.keys.customer ?? ''
  const lift = { method: 'POST', key, json: { database: 'shop', max_size: null } }
  expect((await cluster.http.request('/v1/database/settings', lift)).status).toBe(403)

  const outcomes = await Promise.allSettled(Array.from({ length: 10 }, () => execute(follower, 'shop', INSERT)))
  expect(outcomes.flatMap((one) => (one.status === 'rejected' ? one.reason : []))).toMatchObject(Array(4).fill(FULL))
  expect(await cluster.http.post('exec', { database: 'shop', sql: INSERT })).toMatchObject({
    status: 413,
    body: { error: FULL },
  })
  const libsql = createClient({ url: nodeAt(cluster, follower).url, authToken: key })
  await expect(libsql.execute(INSERT)).rejects.toMatchObject({ code: 'SQLITE_FULL' })
  await expect(libsql.batch(['DELETE FROM files WHERE id = 1', INSERT, INSERT], 'write')).rejects.toMatchObject({
    code: 'SQLITE_FULL',
  })
  const open = await libsql.transaction('write')
  await expect(open.execute(INSERT)).rejects.toMatchObject({ code: 'SQLITE_FULL' })
  expect((await open.execute('DELETE FROM files WHERE id = 1')).rowsAffected).toBe(1)
  await open.commit()
  await libsql.execute(INSERT)

  const statement = { sql: 'SELECT group_concat(id) FROM files' }
  for (const node of [0, 1, 2])
    await eventually(`the replica on node ${node} has the same rows`, async () => {
      const { rows } = await cluster.ask(node, { op: 'query', database: 'shop', statement, consistency: 'none' })
      return rows[0]?.[0] === '2,3,4,5,6,7'
    })
})

test('an import keeps the settings, and neither exceeds nor lifts the limit', async () => {
  const { databases } = cluster.client(1)
  await execute(0, 'shop', 'DROP TABLE files')
  await expect(databases.import('shop', dumpOf(300_000))).rejects.toMatchObject(FULL)
  await expect(databases.import('large', dumpOf(2_000_000))).rejects.toMatchObject(FULL)
  for (const replace of [false, true]) {
    await databases.import('shop', dumpOf(100_000), { replace })
    expect(await settingsAt(1, 'shop')).toMatchObject({ max_size: 204_800 })
  }
})

test('read_only and protected hold at once on all nodes, and wake nothing', async () => {
  await makeRows(cluster, 'books', [1])
  await cluster.ask(0, { op: 'hibernate', database: 'books' })
  expect(await dbcluster('db', 'set', 'demo_books', 'read_only=true', 'protected=true', 'labels.plan=pro')).toMatch(
    /^labels\.plan +pro$/m,
  )
  await expectGuarded('books')
  const libsql = createClient({ url: `${cluster.gateway.url}/db/books/`, authToken: cluster.key })
  await expect(libsql.batch(['DELETE FROM rows'], 'write')).rejects.toMatchObject({ code: 'SQLITE_READONLY' })
  expect((await libsql.execute('SELECT * FROM rows')).rows).toHaveLength(1)
  expect(await dbcluster('db', 'status', 'demo_books')).toMatch(
    /is hibernating.*\nSettings: read_only=true, protected=true, labels\.plan=pro\n/,
  )
})

test('the settings of a sleeper reach the store by themselves, and come back with a restore', async () => {
  const books = await cluster.httpClient().database('books', { open: false })
  const settings = {
    ...DEFAULTS,
    read_only: true,
    protected: true,
    hibernation_timeout: '1m30s',
    labels: { plan: 'free' },
  }
  await eventually('they change', () => books.changeSettings({ hibernationTimeout: '90s', labels: { plan: 'free' } }))
  await eventually('the store has them', async () => {
    const records = (await readdir(store, { recursive: true })).filter((path) => /demo_books\/.*\.json$/.test(path))
    const texts = await Promise.all(records.map((path) => readFile(join(store, path), 'utf8')))
    return texts.some((text) => text.includes('"labels.plan": "free"'))
  })
  await expect(dbcluster('db', 'restore', 'demo_books', '--at', 'now', '--replace', '--yes')).rejects.toThrow(
    'is protected',
  )
  await dbcluster('db', 'restore', 'demo_books', '--as', 'copy')
  const labels = { ...settings.labels, restored_from: 'books' }
  expect(await settingsAt(2, 'copy')).toEqual({ ...settings, labels, database: 'copy' })
  expect(await rowsAt(cluster, 2, 'copy')).toEqual([1])

  await books.changeSettings({ protected: null })
  await cluster.ask(1, { op: 'delete', database: 'books' })
  await cluster.ask(1, { op: 'open', database: 'books' })
  expect(await settingsAt(1, 'books')).toEqual({ ...DEFAULTS, database: 'books' })
  await dbcluster('db', 'restore', 'demo_books')
  expect(await settingsAt(0, 'books')).toEqual({ ...settings, protected: false, database: 'books' })
})

test('a protected, empty database outlives a failed import, and a deletion that began without a majority', async () => {
  const database = 'guarded'
  const { clusterId } = await cluster.ask(0, { op: 'open', database })
  await eventually('all nodes know it', () => Promise.all([1, 2].map((node) => settingsAt(node, database))))
  const [first, others] = [nodeAt(cluster, 0), [nodeAt(cluster, 1), nodeAt(cluster, 2)]]
  for (const node of others) await killAll(node)
  await expect(cluster.ask(0, { op: 'delete', database }, { timeoutMs: 1_000 })).rejects.toMatchObject({
    code: 'OUTCOME_UNKNOWN',
  })
  await killAll(first)
  await Promise.all(others.map((node) => node.start()))
  await eventually('it is protected', () => dbcluster('db', 'set', 'demo_guarded', 'protected=true'))

  await eventually('it serves', () => execute(1, database, 'PRAGMA user_version = 7'))
  await expect(cluster.client(1).databases.import(database, dumpOf(1))).rejects.toMatchObject({
    code: 'INSUFFICIENT_NODES',
  })
  await execute(1, database, 'CREATE TABLE kept (a)')

  await first.start()
  await cluster.settled()
  await expect(cluster.ask(0, { op: 'delete', database })).rejects.toMatchObject({ code: 'DATABASE_PROTECTED' })
  // Each node confirms a change only when it has no open vote on a deletion.
  await dbcluster('db', 'set', 'demo_guarded', 'labels.kept=yes')
  expect(await cluster.ask(0, { op: 'open', database })).toEqual({ created: false, clusterId })

  await execute(1, database, 'DROP TABLE kept')
  await cluster.client(1).databases.import(database, dumpOf(1))
  expect(await settingsAt(1, database)).toMatchObject({ protected: true })
})

test('read_only and protected have outlived those kills of all nodes', () => expectGuarded('copy'))
