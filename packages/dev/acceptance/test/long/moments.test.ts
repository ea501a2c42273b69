import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { runCommand } from '../support/command.js'
import { makeRowsSoon, rowsAt, writeSoon } from '../support/rows.js'

let store: string
let cluster: TestCluster
const start = (): Promise<TestCluster> => startTestCluster({ sets: [`backup.directory=${store}`] })
beforeAll(async () => {
  store = await mkdtemp(join(tmpdir(), 'dbcluster-backups-'))
  cluster = await start()
})
afterAll(async () => {
  await cluster?.stop()
  await rm(store, { recursive: true })
})

const hasImage = (database: string): Promise<unknown> =>
  eventually(`${database} has an image`, async () =>
    (await cluster.httpClient().backups.of(database)).some(({ image }) => image === true),
  )

/** A time that is after all acknowledged writes, and before the next one. */
const now = async (): Promise<Date> => {
  const atMs = Date.now() + 1
  await eventually('the clock has moved on', () => Date.now() > atMs)
  return new Date(atMs)
}

test('a restore gives the state before a write, and the state at a time, also across a sleep', async () => {
  const { backups } = cluster.httpClient()
  await makeRowsSoon(cluster, 'shop', [1, 2])
  const early = await now()
  await hasImage('shop')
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
  await hasImage('undone')
  const segments = async (): Promise<readonly string[]> => {
    await cluster.ask(0, { op: 'shipHistory', database: 'undone' })
    return (await readdir(store, { recursive: true })).filter(
      (path) => /_undone\/.*\.gz$/.test(path) && path.startsWith('history'),
    )
  }
  await writeSoon(cluster, 0, 'undone', 4)
  const kept = await segments()
  expect(await backups.restore('undone', { at: await now(), as: 'four' })).toMatchObject({ rows: 4 })
  // Without a time, a database that serves goes back to its last backup.
  expect(await backups.restore('undone', { as: 'three' })).toMatchObject({ rows: 3 })
  await writeSoon(cluster, 0, 'undone', 5)
  const at = await now()
  const lost = (await segments()).filter((path) => !kept.includes(path))
  await writeSoon(cluster, 0, 'undone', 6)
  await segments()
  await Promise.all(lost.map((path) => rm(join(store, path))))

  await expect(backups.restore('undone', { at, as: 'never' })).rejects.toMatchObject({ code: 'HISTORY_GAP' })
  await backups.create('undone')
  const { gaps } = await cluster.ask(0, { op: 'history', database: 'undone' })
  expect(gaps).toEqual([{ from: expect.any(String), to: expect.any(String) }])
  await expect(backups.restore('undone', { at, as: 'never' })).rejects.toMatchObject({ details: gaps[0] })
  expect(await backups.restore('undone', { at: gaps[0]?.from, as: 'from' })).toMatchObject({ rows: 4 })
  expect(await backups.restore('undone', { at: gaps[0]?.to ?? '', as: 'to' })).toMatchObject({ rows: 6 })
})

test('all nodes are killed under load, and a new network lacks at most the last 5 s', async () => {
  await makeRowsSoon(cluster, 'busy', [0])
  await hasImage('busy')
  await eventually('the store has the network with it', async () => {
    const records = (await readdir(store, { recursive: true })).filter((path) => /^networks\/.*\.json$/.test(path))
    const texts = await Promise.all(records.map((path) => readFile(join(store, path), 'utf8').catch(() => '')))
    return texts.some((text) => text.includes('demo_busy'))
  })
  const acknowledgedAtMs: number[] = [0]
  for (const untilMs = Date.now() + 12_000; Date.now() < untilMs; acknowledgedAtMs.push(Date.now()))
    await writeSoon(cluster, 0, 'busy', acknowledgedAtMs.length)
  const killedAtMs = Date.now()
  await Promise.all(cluster.nodes.map((node) => node.kill('SIGKILL')))
  await cluster.stop()

  cluster = await start()
  const restored = await runCommand(cluster, ['backup', 'restore-all', '--data-dir', cluster.nodes[0]?.dataDir ?? ''])
  expect(restored).toMatchObject({ code: 0 })
  const rows = await rowsAt(cluster, 0, 'busy')
  expect(rows).toEqual(acknowledgedAtMs.map((_, row) => row).slice(0, rows.length))
  expect(killedAtMs - (acknowledgedAtMs[rows.length] ?? killedAtMs)).toBeLessThanOrEqual(5_000)
})
