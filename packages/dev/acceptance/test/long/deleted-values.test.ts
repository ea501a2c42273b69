import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'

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
  if (node === 1) await (await cluster.client(0).database(name)).changeSettings({ max_size: 16_384 })
  await hibernate(cluster, 0, name)
  await (await cluster.client(node).database(name)).purgeHistory()
  const files = readdirSync(store, { recursive: true, encoding: 'utf8' }).filter(
    (path) => path.includes(`demo_${name}/`) && path.endsWith('.sqlite.gz'),
  )
  expect(files).not.toEqual([])
  expect(files.filter((path) => gunzipSync(readFileSync(join(store, path))).includes(SECRET))).toEqual([])
  await expectKept(name)
  await cluster.client(node).backups.restore(name, { as: `${name}-again`, wake: false })
  await expectKept(`${name}-again`)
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
