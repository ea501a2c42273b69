import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { eventually, inTurn, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { copyDisk, startFromCopies } from '../support/disk-copies.js'
import { hasImage, now } from '../support/history/moments.js'
import { restoredRows } from '../support/history/restored-rows.js'
import { createSwitchedStore, type SwitchedStore } from '../support/history/switched-store.js'
import { killAll, leaderOf, nodeAt } from '../support/placement.js'
import { deleteAll, makeRowsSoon, rowsAt, writeSoon } from '../support/rows.js'

const LOSS_MAX_MS = 5_000

let store: SwitchedStore
let cluster: TestCluster
const start = (): Promise<TestCluster> => startTestCluster({ sets: [store.set, 'backup.merge_interval=1s'] })
beforeAll(async () => {
  store = await createSwitchedStore()
  cluster = await start()
})
afterAll(async () => {
  await cluster?.stop()
  await store.remove()
})

const dbcluster = (...args: readonly string[]) =>
  runCommand(cluster, [...args, '--data-dir', nodeAt(cluster, 0).dataDir])

test('while the store is down, backups fail and writes go on; it then gets the history of a database that was deleted meanwhile', async () => {
  const [database, { backups }] = ['orders', cluster.httpClient()]
  await makeRowsSoon(cluster, database, [1])
  await hasImage(cluster, database)
  const at = await store.downDuring(async () => {
    await writeSoon(cluster, 0, database, 2)
    const moment = await now()
    for (const call of [backups.create, backups.check, (name: string) => restoredRows(cluster, name)])
      await expect(call(database)).rejects.toMatchObject({ code: 'BACKUP_STORE_FAILED' })
    await writeSoon(cluster, 0, database, 3)
    await cluster.ask(0, { op: 'delete', database })
    return moment
  })
  expect(await restoredRows(cluster, database)).toEqual([1, 2, 3])
  await eventually('the store has its last copy', async () => (await store.files(/_orders\/.*-final-.*\.json$/))[0], {
    everyMs: 200,
  })
  expect(await restoredRows(cluster, database, { at })).toEqual([1, 2])
  expect(await restoredRows(cluster, database)).toEqual([1, 2, 3])
  expect(await backups.check(database)).toMatchObject({ damaged: [], gaps: [], failures: [] })
})

test.each(inTurn(['deleted', 'replaced']))(
  'the last moments of a database can be restored right after it was %s',
  async (database) => {
    const { databases } = cluster.httpClient()
    await makeRowsSoon(cluster, database, [1])
    await hasImage(cluster, database)
    const at = await store.downDuring(async () => {
      await writeSoon(cluster, 0, database, 2)
      const moment = await now()
      await writeSoon(cluster, 0, database, 3)
      if (database === 'deleted') await databases.delete(database)
      else await databases.import(database, Buffer.from('CREATE TABLE other (a);'), { replace: true })
      return moment
    })
    expect(await restoredRows(cluster, database, { at })).toEqual([1, 2])
  },
)

test('neither the replica of a node that was down nor an empty database of the same name passes for a deleted one', async () => {
  const database = 'ledger'
  await makeRowsSoon(cluster, database, [1])
  await hasImage(cluster, database)
  const absent = nodeAt(cluster, await leaderOf(cluster, 0, database))
  const other = (absent.index + 1) % 3
  await killAll(absent)
  await writeSoon(cluster, other, database, 2)
  const at = await now()
  await writeSoon(cluster, other, database, 3)
  await cluster.ask(other, { op: 'delete', database })
  await absent.start()
  const atAbsent = cluster.client(absent.index)
  await cluster.settled()
  await eventually('the node has set its replica aside', async () =>
    (await readdir(join(absent.dataDir, 'quarantine'))).some((name) => name.startsWith('demo_ledger.')),
  )
  expect(await restoredRows(cluster, database, { client: atAbsent })).toEqual([1, 2, 3])

  await cluster.ask(0, { op: 'query', database, statement: { sql: 'SELECT 1' } })
  await eventually('the empty database is backed up', () => cluster.httpClient().backups.create(database))
  expect(await restoredRows(cluster, database, { client: atAbsent })).toEqual([1, 2, 3])
  expect(await restoredRows(cluster, database, { at, client: atAbsent })).toEqual([1, 2])
})

test('after all disks were set back, a restore gives the present rows, and the abandoned ones by their time', async () => {
  const [awake, asleep, { databases, backups }] = ['rewound', 'rewound-sleeper', cluster.httpClient()]
  const numbers = (first: number, count: number) => Array.from({ length: count }, (_, at) => first + at)
  await deleteAll(cluster)
  await makeRowsSoon(cluster, awake, [0])
  await databases.create(asleep, { from: awake })
  await hasImage(cluster, awake)
  await Promise.all(cluster.nodes.map((node) => node.kill('SIGTERM')))
  for (const node of cluster.nodes) copyDisk(node)
  await Promise.all(cluster.nodes.map((node) => node.start()))
  await cluster.settled()
  for (const n of numbers(100, 30)) await writeSoon(cluster, 0, awake, n)
  await writeSoon(cluster, 0, asleep, 100)
  const at = await now()
  for (const database of [awake, asleep]) {
    // The abandoned history ends with its last write.
    await writeSoon(cluster, 0, database, 999)
    await backups.check(database)
  }

  await startFromCopies(cluster.nodes)
  await cluster.settled()
  for (const n of numbers(1, 50)) await writeSoon(cluster, 0, awake, n)
  // The moments before the first image of the new lineage are a gap.
  await hasImage(cluster, awake, 1_000)
  expect(await restoredRows(cluster, awake, { at: await now() })).toEqual(numbers(0, 51))
  expect(await restoredRows(cluster, awake, { at })).toEqual([0, ...numbers(100, 30)])
  expect(await backups.check(awake)).toMatchObject({ damaged: [], gaps: [{ to: expect.any(String) }] })
  // No request has touched this one.
  await hasImage(cluster, asleep, 1_000)
  expect([await restoredRows(cluster, asleep), await restoredRows(cluster, asleep, { at })]).toEqual([[0], [0, 100]])
})

test('all nodes are destroyed under load, and a new network lacks at most the last 5 s of each database', async () => {
  const busy = ['busy-0', 'busy-1', 'busy-2'].map((database) => ({ database, acknowledgedAtMs: [0] }))
  for (const database of [...busy.map((one) => one.database), 'sleeping']) {
    await makeRowsSoon(cluster, database, [0])
    await hasImage(cluster, database)
  }
  await writeSoon(cluster, 0, 'sleeping', 1)
  await hibernate(cluster, 0, 'sleeping')
  let killedAtMs = Number.POSITIVE_INFINITY
  const writing = busy.map(async ({ database, acknowledgedAtMs }, node) => {
    while (Date.now() < killedAtMs) {
      const statement = { sql: 'INSERT OR IGNORE INTO rows VALUES (?)', args: [acknowledgedAtMs.length] }
      await cluster.ask(node, { op: 'execute', database, statement }, { timeoutMs: 3_000 }).then(
        () => acknowledgedAtMs.push(Date.now()),
        () => undefined,
      )
      await pause(50)
    }
  })
  await eventually('each has been written for much longer than it may lose', () =>
    busy.every(({ acknowledgedAtMs: times }) => Number(times.at(-1)) - Number(times[1]) > 2 * LOSS_MAX_MS),
  ).finally(() => {
    killedAtMs = Date.now()
  })
  await Promise.all([...cluster.nodes.map(killAll), ...writing])
  await cluster.stop()

  cluster = await start()
  const create = (node: number, database: string) =>
    cluster.ask(node, { op: 'execute', database, statement: { sql: 'CREATE TABLE IF NOT EXISTS rows (n)' } })
  // No database has a state of that time, so all names stay reserved.
  const early = await dbcluster('backup', 'restore-all', '--at', '2020-01-01T00:00:00Z')
  expect(early).toMatchObject({ code: 1, stderr: expect.stringContaining('backup release') })
  await nodeAt(cluster, 2).kill('SIGKILL')
  await nodeAt(cluster, 2).start()
  await cluster.settled()
  await eventually('the node responds', () => cluster.ask(2, { op: 'list' }))
  for (const node of [0, 1, 2])
    await expect(create(node, 'sleeping')).rejects.toMatchObject({
      message: expect.stringContaining('waits for its restore'),
    })
  await eventually(
    'all nodes have released a name',
    async () => (await dbcluster('backup', 'release', 'demo_busy-0')).code === 0,
  )
  await eventually('the name is taken', () => create(1, 'busy-0'))
  const [taken] = await Promise.all([
    dbcluster('backup', 'restore-all'),
    eventually('an application that retries gets its database', () => create(2, 'sleeping')),
  ])
  expect(taken).toMatchObject({ code: 1, stderr: expect.stringContaining('Not from the backup: 1 database.') })
  await cluster.ask(0, { op: 'delete', database: 'busy-0' })
  expect(await dbcluster('backup', 'restore-all')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('demo_sleeping: is restored already'),
  })
  expect(await rowsAt(cluster, 0, 'sleeping')).toEqual([0, 1])
  // While a busy machine holds up a write, it holds up the upload too.
  const stallMs = Math.max(
    ...busy.flatMap(({ acknowledgedAtMs: times }) => times.slice(2).map((atMs, at) => atMs - Number(times[at + 1]))),
  )
  for (const { database, acknowledgedAtMs } of busy) {
    const rows = await rowsAt(cluster, 0, database)
    expect(rows).toEqual([...rows.keys()])
    expect(killedAtMs - (acknowledgedAtMs[rows.length] ?? killedAtMs)).toBeLessThanOrEqual(LOSS_MAX_MS + stallMs)
  }
})
