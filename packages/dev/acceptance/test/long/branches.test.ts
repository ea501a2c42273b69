import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { createApiKey } from '@dbcluster/auth'
import type { TransferStatus } from '@dbcluster/protocol'
import { eventually, halfInTurn, inTurn, REPEAT, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { runCommand } from '../support/command.js'
import { killAll, nodeAt, placedOn } from '../support/placement.js'
import { makeRows, rowsAt } from '../support/rows.js'

const NODES = [0, 1, 2, 3]

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({
    nodes: NODES.length,
    // A move would wake a sleeping source.
    sets: ['database.balance=false'],
    keys: {
      reader: { app: 'demo', scope: 'read' },
      writer: { app: 'demo', scope: 'write' },
    },
  })
  await makeRows(cluster, 'books', [1, 2, 3])
})
afterAll(() => cluster?.stop())

const branchAt = async (node: number, database: string, as: string, expiresAtMs?: number): Promise<TransferStatus> => {
  let status = await cluster.ask(node, { op: 'branch', database, as, ...(expiresAtMs && { expiresAtMs }) })
  while (status.phase !== 'done') status = await cluster.ask(node, { op: 'transfer', transfer: status.transfer })
  await eventually(`node ${node} knows ${as}`, () => cluster.ask(node, { op: 'settings', database: as }))
  return status
}
const execute = (database: string, sql: string) => cluster.ask(0, { op: 'execute', database, statement: { sql } })
const remove = (database: string) => cluster.ask(0, { op: 'delete', database })
const names = async (node = 0): Promise<readonly string[]> => (await cluster.ask(node, { op: 'list' })).databases
const processesOf = (database: string) => cluster.rqliteds().filter((one) => one.database === `demo_${database}`)

test('under writes, a branch has all that was acknowledged and only whole batches, through a node with a replica and one without', async () => {
  const SIZE = 50
  await makeRows(cluster, 'busy', [])
  let [acknowledged, isOver] = [0, false]
  const writing = (async () => {
    while (!isOver) {
      const statements = Array.from({ length: SIZE }, () => ({ sql: 'INSERT INTO rows VALUES (NULL)' }))
      await cluster.ask(1, { op: 'batch', database: 'busy', statements })
      acknowledged += SIZE
    }
  })()
  try {
    const holders = await placedOn(cluster, 0, 'busy')
    expect(holders).toHaveLength(NODES.length - 1)
    const nodes = [...inTurn(holders), ...NODES.filter((node) => !holders.includes(node))]
    for (const node of Array.from({ length: REPEAT }, () => nodes).flat()) {
      const before = acknowledged
      await branchAt(node, 'busy', 'copy')
      const { length } = await rowsAt(cluster, node, 'copy')
      expect([length % SIZE, length >= before]).toEqual([0, true])
      await cluster.ask(node, { op: 'delete', database: 'copy' })
      await eventually('no node has it', async () => !(await Promise.all(NODES.map(names))).flat().includes('copy'))
    }
  } finally {
    isOver = true
    await writing
  }
  expect(acknowledged).toBeGreaterThan(0)
  await remove('busy')
})

test('a sleeping source sleeps on, and source and branch go their own ways', async () => {
  await cluster.ask(0, { op: 'changeSettings', database: 'books', protected: true, labels: { plan: 'pro' } })
  await cluster.ask(0, { op: 'hibernate', database: 'books' })
  const slept = (await cluster.ask(0, { op: 'status', database: 'books' })).status
  const nodes = halfInTurn(NODES)
  for (const node of nodes) {
    await branchAt(node, 'books', `draft-${node}`)
    expect(processesOf('books')).toEqual([])
  }
  expect([slept, (await cluster.ask(0, { op: 'status', database: 'books' })).status]).toEqual(['hibernating', slept])
  await execute('draft-0', 'DELETE FROM rows WHERE n = 1')
  expect([await rowsAt(cluster, 1, 'draft-0'), await rowsAt(cluster, 1, 'books')]).toEqual([
    [2, 3],
    [1, 2, 3],
  ])
  const { labels, ...settings } = await cluster.ask(2, { op: 'settings', database: 'draft-2' })
  expect([labels, settings.protected]).toEqual([{ branch_of: 'books' }, false])
  await branchAt(0, 'draft-0', 'twig')
  expect(await rowsAt(cluster, 0, 'twig')).toEqual([2, 3])
  for (const name of [...nodes.map((node) => `draft-${node}`), 'twig']) await remove(name)
})

test('a large source is copied awake and asleep', async () => {
  await makeRows(cluster, 'large', [1])
  await execute('large', 'CREATE TABLE files AS SELECT zeroblob(20000000) AS data')
  await branchAt(0, 'large', 'awake')
  await cluster.ask(0, { op: 'hibernate', database: 'large' })
  await branchAt(0, 'large', 'asleep')
  for (const database of ['awake', 'asleep']) {
    expect(await execute(database, 'SELECT length(data) FROM files')).toMatchObject({ rows: [[20_000_000]] })
    await remove(database)
  }
  await remove('large')
})

test('many branches are made at once, and of two with the same name only one', async () => {
  await cluster.ask(0, { op: 'wake', database: 'books' })
  const books = await cluster.httpClient().database('books', { open: false })
  const many = Array.from({ length: Math.min(6 * REPEAT, 12) }, (_, at) => `worker-${at}`)
  await Promise.all(many.map((name) => books.branch(name)))
  for (const name of many) expect(await rowsAt(cluster, 0, name)).toEqual([1, 2, 3])
  for (const name of many) await remove(name)
  const twins = await Promise.allSettled([0, 1].map((node) => branchAt(node, 'books', 'twin')))
  expect(twins.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected'])
})

test('a key branches only what it may read, to a name that it may create or fill', async () => {
  const tester = createApiKey({ app: 'demo', scope: 'read' })
  const databases = ['books', 'mine', 'opened']
  await cluster.ask(0, { op: 'createKey', hash: tester.record.hash, scope: 'read', mayCreate: true, databases })
  for (const node of NODES)
    await eventually('the key is known', async () =>
      (await cluster.ask(node, { op: 'listKeys' })).keys.some(({ id }) => id === tester.record.id),
    )
  const keys: Record<string, string> = { ...cluster.keys, tester: tester.key }
  const post = async (key: string, json: object): Promise<number> => {
    const init = { method: 'POST', key: keys[key] ?? '', json: { database: 'books', ...json } }
    return (await cluster.http.request('/v1/transfers/branch', init)).status
  }
  await cluster.ask(0, { op: 'open', database: 'opened' })
  const expires_at = new Date(Date.now() + 3_600_000).toISOString()
  expect([
    await post('reader', { as: 'mine' }),
    await post('tester', { as: 'theirs' }),
    await post('tester', { database: 'twin', as: 'mine' }),
    await post('writer', { as: 'mine', at: new Date().toISOString() }),
    await post('tester', { as: 'opened' }),
    await post('writer', { as: 'opened', expires_at }),
    await post('writer', { as: 'twin' }),
  ]).toEqual([403, 403, 403, 403, 409, 409, 409])
  expect([await post('tester', { as: 'mine', expires_at }), await post('writer', { as: 'opened' })]).toEqual([200, 200])
  for (const database of ['mine', 'opened']) {
    await eventually(`${database} is a branch`, async () => {
      const { labels } = await cluster.ask(0, { op: 'settings', database })
      return labels.branch_of === 'books'
    })
    expect(await rowsAt(cluster, 0, database)).toEqual([1, 2, 3])
  }
  expect(await cluster.ask(0, { op: 'settings', database: 'mine' })).toMatchObject({ expires_at })
})

test('a branch expires awake and asleep; a protected one and a later one stay', async () => {
  const dbcluster = (...args: string[]) => runCommand(cluster, [...args, '--data-dir', nodeAt(cluster, 1).dataDir])
  const isGone = (database: string) =>
    eventually(`${database} is gone`, async () => !(await names()).includes(database))
  expect(await dbcluster('db', 'branch', 'demo_books', 'demo_brief', '--expires', '5s')).toMatchObject({ code: 0 })
  expect(await dbcluster('db', 'set', 'demo_twin', 'expires_at=2020-01-01T00:00:00Z')).toMatchObject({
    stderr: expect.stringContaining('expires_at cannot be "2020-01-01T00:00:00Z"'),
  })
  await cluster.ask(0, { op: 'changeSettings', database: 'books', expires_at: '1s' })
  await cluster.ask(0, { op: 'hibernate', database: 'twin' })
  await cluster.ask(0, { op: 'changeSettings', database: 'twin', expires_at: '1s' })
  await Promise.all([isGone('brief'), isGone('twin')])
  await eventually('its processes have ended', () => processesOf('brief').length === 0)
  await makeRows(cluster, 'brief', [9])

  expect(await names()).toEqual(['books', 'brief', 'mine', 'opened'])
})

test('a branch of the past comes from the store, with the settings of a branch, and expires while its node is down', async () => {
  const store = join(cluster.directory, 'store')
  await mkdir(store)
  const other = await startTestCluster({
    nodes: 1,
    sets: ['database.replication_factor=1', `backup.directory=${store}`],
  })
  try {
    await makeRows(other, 'shop', [1, 2])
    const shop = await other.httpClient().database('shop')
    await shop.changeSettings({ protected: true, expiresAt: '1h' })
    await other.httpClient().backups.create('shop')
    const at = new Date()
    await eventually('the clock has moved on', () => Date.now() > at.getTime() + 10)
    await shop.execute('DELETE FROM rows')
    await shop.branch('earlier', { at })
    expect(await rowsAt(other, 0, 'earlier')).toEqual([1, 2])
    expect(await other.ask(0, { op: 'settings', database: 'earlier' })).toMatchObject({
      protected: false,
      expires_at: null,
      labels: { branch_of: 'shop' },
    })

    const { expires_at } = await other.ask(0, { op: 'changeSettings', database: 'earlier', expires_at: '3s' })
    await killAll(nodeAt(other, 0))
    await eventually('the time has come', () => Date.now() > Date.parse(expires_at ?? ''))
    await nodeAt(other, 0).start()
    await eventually('it is gone', async () => String((await other.ask(0, { op: 'list' })).databases) === 'shop')
  } finally {
    await other.stop()
  }
})
