import { setTimeout as pause } from 'node:timers/promises'
import type { Client } from '@dbcluster/client'
import { startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { nodeAt } from '../support/placement.js'
import { retried } from '../support/rows.js'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster({ gateway: false, sets: ['database.create_on_majority=true'] })
}, 300_000)
afterAll(() => cluster?.stop())

type Replace = (client: Client, name: string, onProgress: () => void) => Promise<unknown>

/** Writes at two nodes from the job's first report to its end. Each acknowledged write must be in the new database. */
const play = async (name: string, replace: Replace): Promise<void> => {
  const client = cluster.client(0)
  const db = await client.database(name)
  await retried('it has a table', () => db.execute('CREATE TABLE IF NOT EXISTS t (a)'))
  const acknowledged: number[] = []
  const writers: Promise<void>[] = []
  let [next, isOver] = [0, false]
  const write = async (node: number): Promise<void> => {
    do {
      const value = ++next
      const statement = { sql: `INSERT INTO t VALUES (${value})` }
      await cluster.ask(node, { op: 'execute', database: name, statement }).then(
        () => acknowledged.push(value),
        () => undefined,
      )
    } while (!isOver)
  }
  try {
    await replace(client, name, () => void (writers.length === 0 && writers.push(write(0), write(1))))
  } finally {
    isOver = true
    await Promise.all(writers)
  }
  const { rows } = await db.query('SELECT a FROM t', [], { consistency: 'strong' })
  expect(writers).toHaveLength(2)
  expect(rows.map(({ a }) => a)).toEqual(expect.arrayContaining(acknowledged))
  await retried('it takes writes again', () => db.execute('DELETE FROM t'))
}

const byImport: Replace = (client, name, onProgress) =>
  client.databases.import(name, 'CREATE TABLE t (a);', { replace: true, onProgress })

test('an import with replace drops no write that is acknowledged while it runs', () => play('imported', byImport))

test('a promotion drops no write: it is refused, or the write is in the new database', async () => {
  const client = cluster.client(0)
  const db = await client.database('shop')
  await retried('it has a table', () => db.execute('CREATE TABLE t (a)'))
  await db.branch('first')
  await (await client.database('first')).promote('shop')
  await db.branch('second')
  const second = await client.database('second')
  const [promoted, written] = await Promise.allSettled([second.promote('shop'), db.execute('INSERT INTO t VALUES (1)')])
  if (promoted.status === 'rejected') expect(promoted.reason).toMatchObject({ code: 'CONFLICT' })
  const { rows } = await db.query('SELECT a FROM t', [], { consistency: 'strong' })
  if (written.status === 'fulfilled') expect(rows).toEqual([{ a: 1 }])
  await retried('it takes a write', () => db.execute('INSERT INTO t VALUES (2)'))
  await expect(second.promote('shop')).rejects.toMatchObject({ code: 'CONFLICT' })
}, 120_000)

/** Signs a customer up, and leaves a branch of its rows. */
const withBranch = async (name: string): Promise<void> => {
  const { database } = await cluster.client(0).databases.create(name, { owner: 'first' })
  await database.execute("CREATE TABLE t AS SELECT 'first' AS a")
  await database.branch(`${name}-kept`)
}

const bringBack = async (name: string): Promise<unknown> => {
  await cluster.client(0).databases.delete(name)
  return (await cluster.client(0).database(`${name}-kept`)).branch(name)
}

test('the key of a later owner ends when the rows of an earlier one return to the name', async () => {
  const client = cluster.client(0)
  await withBranch('passed')
  await client.databases.delete('passed')
  await client.databases.create('passed', { owner: 'second' })
  const { key } = await client.keys.create({ databases: ['passed'] })
  await bringBack('passed')
  const read = async () => (await cluster.client(0, key).database('passed')).query('SELECT a FROM t')
  await expect(read()).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
})

test.each<[string, (name: string) => Promise<unknown>]>([
  ['request', (name) => cluster.client(0).database(name)],
  ['import', (name) => cluster.client(0).databases.import(name, 'CREATE TABLE t (a);')],
])(
  'a list key does not open the database that the %s of another credential makes under its name',
  async (name, make) => {
    const client = cluster.client(0)
    await client.database(name)
    const [ended, creator] = await Promise.all(
      [1, 2].map(() => client.keys.create({ databases: [name], scope: 'write' })),
    )
    const read = async (key?: string) => (await cluster.client(0, key).database(name)).query('SELECT 1')
    await client.databases.delete(name)
    await read(creator?.key)
    await expect(read(ended?.key)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
    await client.databases.delete(name)
    await make(name)
    await expect(read(creator?.key)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
  },
)

test('a list key does not read what another credential imports into the empty database of its late request', async () => {
  const client = cluster.client(0)
  await client.databases.create('filled', { owner: 'first', wake: false })
  const { key } = await client.keys.create({ databases: ['filled'], scope: 'write' })
  await client.databases.delete('filled')
  const late = await cluster.client(0, key).database('filled')
  await client.databases.import('filled', "CREATE TABLE t AS SELECT 'second' AS a;", { wake: false })
  await expect(late.query('SELECT a FROM t')).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
})

test('a list key that has created its database again keeps it when its own rows return', async () => {
  const client = cluster.client(0)
  await client.databases.create('again', { owner: 'first', wake: false })
  const { key } = await client.keys.create({ databases: ['again'], scope: 'write' })
  await client.databases.delete('again')
  const own = await cluster.client(0, key).database('again')
  await (await client.database('again')).branch('again-kept', { wake: false })
  await (await client.database('again-kept')).branch('again', { wake: false })
  expect((await own.query('SELECT 1')).values).toEqual([[1]])
})

test('a request of a list key does not reach the database of a sign-up that it has waited for', async () => {
  const client = cluster.client(0)
  await client.databases.import('plan', "CREATE TABLE t AS SELECT 'second' AS a;", { wake: false })
  for (const delayMs of [0, 5, 10, 20]) {
    const database = `raced-${delayMs}`
    await client.databases.create(database, { owner: 'first', wake: false })
    const { key: credential } = await client.keys.create({ databases: [database], scope: 'write' })
    await client.databases.delete(database)
    const read = { op: 'query', database, statement: { sql: 'SELECT a FROM t' } } as const
    const [, late] = await Promise.allSettled([
      client.databases.create(database, { from: 'plan', owner: 'second', wake: false }),
      pause(delayMs).then(() => cluster.ask(1, read, { credential })),
    ])
    expect(late.status).toBe('rejected')
  }
})

test('a database that has come back after its deletion keeps its key, and can return to its own past', async () => {
  const client = cluster.client(0)
  await withBranch('back')
  const { key } = await client.keys.create({ databases: ['back'] })
  await bringBack('back')
  await (await client.database('back')).execute('DELETE FROM t')
  await (await client.database('back-kept')).promote('back', { force: true })
  expect((await (await cluster.client(0, key).database('back')).query('SELECT a FROM t')).values).toEqual([['first']])
})

test('a running import does not fill the database of the next owner', async () => {
  const client = cluster.client(0)
  await client.databases.create('late', { owner: 'first' })
  const data = Buffer.from('CREATE TABLE t (a);')
  const { transfer } = await cluster.ask(0, { op: 'import', database: 'late', format: 'sql', bytes: data.length })
  await client.databases.delete('late')
  const { database } = await client.databases.create('late', { owner: 'second' })
  const finish = async (): Promise<void> => {
    await cluster.ask(0, { op: 'writePart', transfer, at: 0, bytes: data })
    while ((await cluster.ask(0, { op: 'transfer', transfer })).phase !== 'done');
  }
  await expect(finish()).rejects.toMatchObject({ code: 'CONFLICT' })
  expect((await database.schema()).tables).toEqual([])
})

test('a replacement works while a node of its target is down', async () => {
  const client = cluster.client(0)
  const db = await client.database('short')
  await retried('it has a table', () => db.execute('CREATE TABLE t (a)'))
  await db.branch('of-short')
  await nodeAt(cluster, 2).kill('SIGKILL')
  await retried('it is promoted', async () => (await client.database('of-short')).promote('short'))
  await play('short', byImport)
}, 180_000)
