/** The SDK, the gateway, the command and a node of the release 01cdc4c, with today's nodes. */
import { execFile } from 'node:child_process'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { type Client, createClient } from '@dbcluster/client'
import {
  appProgram,
  type EarlierRelease,
  earlierRelease,
  eventually,
  inTurn,
  startTestCluster,
  type TestCluster,
  type TestNode,
} from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { fourthNode } from '../support/fourth-node.js'

let old: EarlierRelease
let cluster: TestCluster
let oldClient: Client
let first: TestNode

beforeAll(async () => {
  old = await earlierRelease('01cdc4c')
  cluster = await startTestCluster({ programs: { gateway: old.gateway } })
  first = cluster.nodes[0] as TestNode
  const sdk = (await import(pathToFileURL(old.sdk).href)) as { createClient: typeof createClient }
  const bootstrapPeers = cluster.nodes.flatMap(({ multiaddrs }) => multiaddrs)
  oldClient = sdk.createClient({
    app: cluster.app,
    bootstrapPeers,
    networkKey: cluster.networkKey,
    apiKey: cluster.key,
  })
  await oldClient.connect()
})
afterAll(async () => {
  await oldClient?.close()
  await cluster?.stop()
})

test('its SDK runs each of its operations over libp2p', async () => {
  const db = await oldClient.database('sdk')
  await db.createTable('CREATE TABLE t (id INTEGER PRIMARY KEY, value UNIQUE)')
  const values = [2n ** 63n - 1n, 0.1, 'x'.repeat(1_000_000), null]
  for (const value of values) await db.execute('INSERT INTO t (value) VALUES (?)', [value])
  expect((await db.query('SELECT value FROM t ORDER BY id')).rows.map(({ value }) => value)).toEqual(values)
  expect((await db.query("SELECT x'00ff' AS b")).rows.map(({ b }) => String(b))).toEqual(['0,255'])
  const insert = "INSERT INTO t (value) VALUES ('once')"
  await expect(db.transaction([insert, insert])).rejects.toMatchObject({
    code: 'SQLITE_CONSTRAINT_UNIQUE',
    statementIndex: 1,
  })
  expect((await db.transaction([insert])).results).toMatchObject([{ rowsAffected: 1 }])
  expect((await db.batch([insert, 'SELECT 1 AS one'])).results).toMatchObject([
    { error: { code: 'SQLITE_CONSTRAINT_UNIQUE' } },
    { rows: [{ one: 1 }] },
  ])
  expect((await db.schema()).tables).toMatchObject([{ name: 't', columns: ['id', 'value'] }])
  expect(await db.hibernate()).toMatchObject({ status: 'hibernating' })
  expect((await db.query('SELECT count(*) AS n FROM t')).rows).toEqual([{ n: 5 }])
  expect(await db.wake()).toMatchObject({ status: 'active' })
  expect((await db.status()).replicas).toHaveLength(3)
  await db.dropTable('t')
  await expect(db.dropTable('t')).rejects.toMatchObject({ code: 'TABLE_NOT_FOUND' })
  expect((await oldClient.network.status()).nodes).toHaveLength(3)
  expect(await oldClient.databases.list()).toEqual(['sdk'])
  await oldClient.databases.delete('sdk')
})

test('its gateway answers, with results and with errors', async () => {
  const { http } = cluster
  const database = 'web'
  await http.post('create-table', { database, schema: 'CREATE TABLE t (id INTEGER PRIMARY KEY, value)' })
  const written = await http.post('exec', {
    database,
    sql: 'INSERT INTO t (value) VALUES (?)',
    args: [{ $blob: 'AP8=' }],
  })
  expect(written.body).toMatchObject({ rows_affected: 1, last_insert_id: 1 })
  const read = await http.post('query', { database, sql: 'SELECT * FROM t' })
  expect(read.body).toMatchObject({ items: [{ id: 1, value: { $blob: 'AP8=' } }], count: 1 })
  expect((await http.post('transaction', { database, queries: ['DELETE FROM t'] })).body).toMatchObject({
    success: true,
  })
  const failures = [
    await http.post('query', { database, sql: 'SELEC' }),
    await http.get('status?database=absent'),
    await http.request('/v1/database/list', { key: 'dbc_no_key' }),
  ]
  expect(failures.map(({ status, body }) => [status, body])).toMatchObject([
    [400, { error: { code: 'SQL_ERROR' } }],
    [404, { error: { code: 'DATABASE_NOT_FOUND' } }],
    [401, { error: { code: 'UNAUTHENTICATED' } }],
  ])
})

test('its command manages nodes, databases and keys', async () => {
  const dbcluster = async (...args: string[]): Promise<string> =>
    (await promisify(execFile)(process.execPath, [old.command, ...args, '--data-dir', first.dataDir])).stdout
  await cluster.client().database('managed')
  expect(await dbcluster('node', 'list')).toContain(first.peerId)
  expect(JSON.parse(await dbcluster('db', 'status', 'demo_managed', '--json'))).toMatchObject({ status: 'active' })
  expect(JSON.parse(await dbcluster('db', 'hibernate', 'demo_managed', '--json'))).toMatchObject({
    status: 'hibernating',
  })
  expect(JSON.parse(await dbcluster('db', 'wake', 'demo_managed', '--json'))).toMatchObject({ status: 'active' })
  const [key = '', id = ''] = /dbc_([^_]+)_\w+/.exec(await dbcluster('keys', 'create', '--app', 'demo')) ?? []
  const status = async (): Promise<number> => (await cluster.http.request('/v1/database/list', { key })).status
  await eventually('the key is accepted', async () => (await status()) === 200)
  expect(await dbcluster('keys', 'list')).toContain(id)
  await dbcluster('keys', 'revoke', id)
  await eventually('the key is refused', async () => (await status()) === 401)
})

test('its SDK and gateway go on while a node restarts', async () => {
  const db = await oldClient.database('restarts')
  await db.createTable('CREATE TABLE t (id INTEGER PRIMARY KEY)')
  for (const node of inTurn(cluster.nodes)) {
    await node.kill('SIGTERM')
    await db.execute('INSERT INTO t DEFAULT VALUES')
    await node.start()
    await cluster.settled()
    const read = await cluster.http.post('query', { database: 'restarts', sql: 'SELECT count(*) FROM t' })
    expect(read.body).toMatchObject({ rows: [[node.index + 1]] })
  }
  expect(cluster.gateway.output).not.toMatch(/broke the framing|misbehaved/)
})

test('its node is named as an incompatible version, and joins when it is upgraded', async () => {
  const { networkKey } = cluster
  const node = await fourthNode(cluster)
  await node.start(old.node)
  await eventually('the version is named', () => first.output.includes('A peer runs an incompatible version'))
  expect(first.output + node.output).not.toContain('Network key mismatch suspected')

  const client = createClient({ bootstrapPeers: node.multiaddrs, networkKey, apiKey: cluster.key })
  await expect(client.connect().finally(() => client.close())).rejects.toMatchObject({
    code: 'NETWORK_MISMATCH',
    message: expect.stringContaining('incompatible version'),
  })

  await node.kill('SIGTERM')
  await node.start(appProgram('node'))
  await eventually('it is a member', async () => (await oldClient.network.status()).nodes.length === 4)
})
