import { readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { hasImage, now } from '../support/history/moments.js'
import { createSwitchedStore, type SwitchedStore } from '../support/history/switched-store.js'
import { killAll, leaderOf, nodeAt } from '../support/placement.js'
import { inTurn } from '../support/repeat.js'
import { makeRowsSoon, rowsAt, writeSoon } from '../support/rows.js'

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

const segmentsOf = async (database: string): Promise<readonly string[]> => {
  await eventually('the store has all writes', () => cluster.ask(0, { op: 'shipHistory', database }))
  await eventually('they are merged', async () => (await store.files(/\.pack$/)).length === 0, { everyMs: 100 })
  return store.files(new RegExp(`^history/.*_${database}/.*\\.gz$`))
}

const restoredRows = async (
  database: string,
  at?: Date | string,
  client = cluster.httpClient(),
): Promise<readonly unknown[]> => {
  const as = `${database}-${Date.now()}`
  await client.backups.restore(database, { at, as })
  return rowsAt(cluster, 0, as).finally(() => cluster.ask(0, { op: 'delete', database: as }))
}

/** Makes an image with the row 1, segments with the row 2, and another image. The moment is just before that one. */
const betweenImages = async (
  database: string,
): Promise<{ readonly at: Date; readonly segments: readonly string[] }> => {
  await makeRowsSoon(cluster, database, [1])
  await hasImage(cluster, database)
  await cluster.httpClient().backups.create(database)
  const earlier = await segmentsOf(database)
  await writeSoon(cluster, 0, database, 2)
  const at = await now()
  const segments = (await segmentsOf(database)).filter((path) => !earlier.includes(path))
  await cluster.httpClient().backups.create(database)
  return { at, segments }
}

/** The size stays: a node would notice another one by itself. */
const damage = async (file: string): Promise<void> => writeFile(file, (await readFile(file)).fill(0xff, 40, 50))

test('a restore gives the state before a write, and the state at a time, also across a sleep', async () => {
  const { backups } = cluster.httpClient()
  await makeRowsSoon(cluster, 'shop', [1, 2])
  const early = await now()
  await hasImage(cluster, 'shop')
  await cluster.ask(0, { op: 'hibernate', database: 'shop' })
  await writeSoon(cluster, 1, 'shop', 3)
  const late = await now()
  await cluster.ask(2, { op: 'execute', database: 'shop', statement: { sql: 'DELETE FROM rows' } })

  const { entries, gaps } = await cluster.ask(0, { op: 'history', database: 'shop', match: 'delete' })
  expect(entries).toMatchObject([{ sql: 'DELETE FROM rows', rows: 3, outcome: 'applied' }])
  expect(gaps).toEqual([])
  await backups.restore('shop', { before: entries[0]?.position, as: 'undone' })
  expect(await rowsAt(cluster, 0, 'undone')).toEqual([1, 2, 3])

  expect(await backups.restore('shop', { at: early, as: 'early' })).toMatchObject({
    reached: { time: early.toISOString() },
  })
  expect(await rowsAt(cluster, 0, 'early')).toEqual([1, 2])
  expect(await backups.restore('shop', { at: late, as: 'late' })).toMatchObject({ rows: 3 })
  expect(await backups.restore('shop', { at: await now(), as: 'last' })).toMatchObject({ tables: 1, rows: 0 })

  const checked = await backups.check('shop')
  expect(checked).toMatchObject({ damaged: [], gaps: [] })
  expect(checked.replayed).toBeGreaterThan(2)
})

test('a database from a backup has a history too, and a moment whose segment is gone is refused', async () => {
  const { backups } = cluster.httpClient()
  await hasImage(cluster, 'undone')
  await writeSoon(cluster, 0, 'undone', 4)
  const kept = await segmentsOf('undone')
  expect(await backups.restore('undone', { at: await now(), as: 'four' })).toMatchObject({ rows: 4 })
  // Without a time, a database that serves goes back to its last backup.
  expect(await backups.restore('undone', { as: 'three' })).toMatchObject({ rows: 3 })
  await writeSoon(cluster, 0, 'undone', 5)
  const at = await now()
  const lost = (await segmentsOf('undone')).filter((path) => !kept.includes(path))
  await writeSoon(cluster, 0, 'undone', 6)
  await segmentsOf('undone')
  await Promise.all(lost.map((path) => rm(path)))

  await expect(backups.restore('undone', { at, as: 'never' })).rejects.toMatchObject({ code: 'HISTORY_GAP' })
  await backups.create('undone')
  const { gaps } = await cluster.ask(0, { op: 'history', database: 'undone' })
  expect(gaps).toEqual([{ from: expect.any(String), to: expect.any(String) }])
  await expect(backups.restore('undone', { at, as: 'never' })).rejects.toMatchObject({ details: gaps[0] })
  expect(await backups.restore('undone', { at: gaps[0]?.from, as: 'from' })).toMatchObject({ rows: 4 })
  expect(await backups.restore('undone', { at: gaps[0]?.to ?? '', as: 'to' })).toMatchObject({ rows: 6 })
})

test('a check finds a history whose replay differs from the next image', async () => {
  const { segments } = await betweenImages('altered')
  expect(await dbcluster('backup', 'check', 'demo_altered')).toMatchObject({ code: 0 })
  // The segments stay valid, and only lose their entries.
  for (const file of segments) {
    const [head = ''] = String(gunzipSync(await readFile(file))).split('\n')
    await writeFile(file, gzipSync(`${JSON.stringify({ ...JSON.parse(head), entries: [] })}\n`))
  }
  expect(await dbcluster('backup', 'check', 'demo_altered')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('a replay of the history does not give the image'),
  })
})

test('a damaged segment fails a check and the restores that need it, and no later restore', async () => {
  const { at, segments } = await betweenImages('torn')
  await Promise.all(segments.map(damage))
  expect(await dbcluster('backup', 'check', 'demo_torn')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining(`${basename(String(segments[0]))} of the history is damaged`),
  })
  await expect(restoredRows('torn', at)).rejects.toMatchObject({ code: 'BACKUP_DAMAGED' })
  await writeSoon(cluster, 0, 'torn', 3)
  expect(await restoredRows('torn', await now())).toEqual([1, 2, 3])
})

test('a damaged image fails a check and the restores that need it, and the next backup takes its place', async () => {
  const { backups } = cluster.httpClient()
  const { at } = await betweenImages('notes')
  await damage(String((await store.files(/^databases\/.*_notes\/.*\.gz$/)).at(-1)))
  expect((await backups.check('notes')).damaged).toHaveLength(1)
  await expect(restoredRows('notes', await now())).rejects.toMatchObject({ code: 'BACKUP_DAMAGED' })
  expect(await restoredRows('notes', at)).toEqual([1, 2])

  expect(await backups.create('notes')).toMatchObject({ is_new: true })
  await writeSoon(cluster, 0, 'notes', 3)
  expect(await restoredRows('notes', await now())).toEqual([1, 2, 3])
  expect(await backups.check('notes')).toMatchObject({ damaged: [], gaps: [] })
})

test('while the store is down, backups fail and writes go on; it then gets the history of a database that was deleted meanwhile', async () => {
  const [database, { backups }] = ['orders', cluster.httpClient()]
  await makeRowsSoon(cluster, database, [1])
  await hasImage(cluster, database)
  const at = await store.downDuring(async () => {
    await writeSoon(cluster, 0, database, 2)
    const moment = await now()
    for (const call of [backups.create, backups.check, restoredRows])
      await expect(call(database)).rejects.toMatchObject({ code: 'BACKUP_STORE_FAILED' })
    await writeSoon(cluster, 0, database, 3)
    await cluster.ask(0, { op: 'delete', database })
    return moment
  })
  expect(await restoredRows(database)).toEqual([1, 2, 3])
  await eventually('the store has its last copy', async () => (await store.files(/_orders\/.*-final-.*\.json$/))[0], {
    everyMs: 200,
  })
  expect(await restoredRows(database, at)).toEqual([1, 2])
  expect(await restoredRows(database)).toEqual([1, 2, 3])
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
    expect(await restoredRows(database, at)).toEqual([1, 2])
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
  expect(await restoredRows(database, undefined, atAbsent)).toEqual([1, 2, 3])

  await cluster.ask(0, { op: 'query', database, statement: { sql: 'SELECT 1' } })
  await eventually('the empty database is backed up', () => cluster.httpClient().backups.create(database))
  expect(await restoredRows(database, undefined, atAbsent)).toEqual([1, 2, 3])
  expect(await restoredRows(database, at, atAbsent)).toEqual([1, 2])
})

test('a write that has blocked a database for good is not replayed after its deletion', async () => {
  const db = await cluster.httpClient().database('blocked')
  const endless = 'WITH c(x) AS (SELECT 1 UNION ALL SELECT x FROM c) SELECT count(*) FROM c'
  await makeRowsSoon(cluster, 'blocked', [1])
  await hasImage(cluster, 'blocked')
  await db.execute(`CREATE TRIGGER g AFTER UPDATE ON rows BEGIN SELECT (${endless}); END`)
  await expect(db.execute('UPDATE rows SET n = 2', [], { timeoutMs: 1_000 })).rejects.toMatchObject({
    code: 'OUTCOME_UNKNOWN',
  })
  await cluster.ask(0, { op: 'delete', database: 'blocked' })
  expect(await restoredRows('blocked')).toEqual([1])
  expect(await cluster.httpClient().backups.check('blocked')).toMatchObject({ damaged: [] })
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
