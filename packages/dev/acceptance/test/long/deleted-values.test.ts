import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { filesWith } from '../support/files-with.js'

const SECRET = 'xyzzysecret'
const SCRIPT = `CREATE TABLE notes (body); CREATE VIRTUAL TABLE words USING fts5 (body, content=notes);
  INSERT INTO notes VALUES ('${SECRET}'), ('kept'); INSERT INTO words (words) VALUES ('rebuild');`

const store = mkdtempSync(join(tmpdir(), 'dbcluster-backups-'))
let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({ gateway: false, sets: [`backup.directory=${store}`] })
}, 300_000)
afterAll(async () => {
  await cluster?.stop()
  rmSync(store, { recursive: true, force: true })
})

const makeAndDelete = async (name: string): Promise<void> => {
  const client = cluster.client(0)
  await client.databases.import(name, SCRIPT)
  await (await client.database(name)).transaction([
    `INSERT INTO words (words, rowid, body) VALUES ('delete', 1, '${SECRET}')`,
    'DELETE FROM notes WHERE rowid = 1',
  ])
}

const expectKept = async (database: string): Promise<void> => {
  const statement = { sql: "SELECT rowid, body FROM words('kept')" }
  expect((await cluster.ask(0, { op: 'query', database, statement })).rows).toEqual([[2, 'kept']])
}

test.each([0, 1, 2])('a purge of a sleeping database at node %i leaves no deleted value in a backup', async (node) => {
  const name = `purged-${node}`
  await makeAndDelete(name)
  // One of them is beyond its size limit.
  if (node === 1) await (await cluster.client(0).database(name)).changeSettings({ maxSize: 16_384 })
  await hibernate(cluster, 0, name)
  await (await cluster.client(node).database(name)).purgeHistory()
  const files = readdirSync(store, { recursive: true, encoding: 'utf8' }).filter(
    (path) => path.includes(`demo_${name}/`) && path.endsWith('.sqlite.gz'),
  )
  expect(files).not.toEqual([])
  expect(filesWith(cluster.directory, SECRET)).toEqual([])
  expect(files.filter((path) => gunzipSync(readFileSync(join(store, path))).includes(SECRET))).toEqual([])
  await expectKept(name)
  await cluster.client(node).backups.restore(name, { as: `${name}-again`, wake: false })
  await expectKept(`${name}-again`)
})

test('a purge leaves no deleted value on a node, and keeps all writes, settings and tokens', async () => {
  const client = cluster.client(0)
  await client.databases.import('busy', SCRIPT)
  await client.databases.delete('busy')
  await makeAndDelete('busy')
  const db = await client.database('busy')
  await db.transaction([`INSERT INTO notes VALUES ('${SECRET}')`, 'DELETE FROM notes WHERE rowid > 2'])
  await db.execute('CREATE TABLE counted (n)')
  const settings = await db.changeSettings({ expiresAt: '2d', labels: { plan: 'gold' } })
  const { token } = await cluster.ask(0, { op: 'createToken', database: 'busy', scope: 'read' })
  await cluster.ask(0, { op: 'export', database: 'busy', format: 'sqlite' })
  let [isPurged, written] = [false, 0]
  const writing = (async () => {
    for (; !isPurged; written += 1) await db.execute('INSERT INTO counted VALUES (1)')
  })()
  await (await cluster.client(1).database('busy')).purgeHistory().finally(() => {
    isPurged = true
  })
  expect([cluster.directory, store].flatMap((directory) => filesWith(directory, SECRET))).toEqual([])
  await writing
  const statement = { sql: 'SELECT count(*) FROM counted' }
  const counted = await cluster.ask(0, { op: 'query', database: 'busy', statement }, { credential: token })
  expect(counted.rows).toEqual([[written]])
  expect(await db.settings()).toEqual(settings)
  await expectKept('busy')

  await db.execute(`INSERT INTO notes VALUES ('${SECRET}')`)
  await client.databases.delete('busy')
  await db.purgeHistory()
  expect([cluster.directory, store].flatMap((directory) => filesWith(directory, SECRET))).toEqual([])
})

test('a customer finds no deleted word of the template, and can read and write at once', async () => {
  await makeAndDelete('template')
  const statement = { sql: `SELECT count(*) FROM words_data WHERE instr(block, CAST('${SECRET}' AS BLOB))` }
  expect((await cluster.ask(0, { op: 'query', database: 'template', statement })).rows).not.toEqual([[0]])
  for (const [database, wake] of [
    ['acme', true],
    ['beta', false],
  ] as const) {
    await cluster.ask(0, { op: 'create', database, from: 'template', wake })
    expect((await cluster.ask(0, { op: 'query', database, statement })).rows).toEqual([[0]])
    await cluster.ask(0, { op: 'execute', database, statement: { sql: "INSERT INTO notes VALUES ('own')" } })
    await expectKept(database)
  }
})
