import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Client } from '@dbcluster/client'
import {
  eventually,
  ofAnySize,
  processesBelow,
  startTestCluster,
  type TestCluster,
  type TestClusterInit,
} from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { scrub } from '../suites/damage-table.js'
import { runCommand } from '../support/command.js'
import { hasImage, now } from '../support/history/moments.js'
import { nodeAt } from '../support/placement.js'
import { makeRows, rowsAt, writeSoon } from '../support/rows.js'

/** More than the 32 that a node makes at once for one app. */
const BURST = 40
const DUMP = 'CREATE TABLE rows (n INTEGER PRIMARY KEY); INSERT INTO rows VALUES (1), (2);'

const store = mkdtempSync(join(tmpdir(), 'dbcluster-backups-'))
let cluster: TestCluster
let client: Client

const start = async (shape = (init: TestClusterInit) => init): Promise<void> => {
  const sets = [`backup.directory=${store}`, 'database.max_databases=100', 'database.max_awake=5']
  cluster = await startTestCluster(shape({ sets }))
  client = cluster.httpClient()
}
beforeAll(async () => {
  await start()
  await makeRows(cluster, 'template', [1, 2])
  await hasImage(cluster, 'template')
})
afterAll(async () => {
  await cluster?.stop()
  rmSync(store, { recursive: true })
})

const dbcluster = (...args: readonly string[]) =>
  runCommand(cluster, [...args, '--data-dir', nodeAt(cluster, 0).dataDir])
const awake = (): readonly string[] => [...new Set(cluster.rqliteds().map(({ database }) => database))]
const pids = (): readonly number[] => cluster.nodes.flatMap(({ pid }) => processesBelow(pid)).map(({ pid }) => pid)

test('a burst of sign-ups from an awake template starts only the process that cleans the template', async () => {
  const seen = new Set(pids())
  const before = seen.size
  const watch = setInterval(() => {
    for (const pid of pids()) seen.add(pid)
  }, 50)
  const signUps = Array.from({ length: BURST }, (_, at) =>
    cluster.ask(0, { op: 'create', database: `customer${at}`, from: 'template', wake: false }, { timeoutMs: 60_000 }),
  )
  const blank = cluster.ask(1, { op: 'create', database: 'blank', wake: false })
  const results = await Promise.all([...signUps, blank]).finally(() => clearInterval(watch))
  expect(results).toMatchObject(Array(BURST + 1).fill({ created: true }))
  expect(seen.size).toBeLessThanOrEqual(before + 1)
})

test.each<[string, (name: string) => Promise<unknown>]>([
  ['signed', (name) => client.databases.create(name, { from: 'template', wake: false })],
  ['branched', (name) => dbcluster('db', 'branch', 'demo_signed', name, '--no-wake')],
  ['imported', (name) => client.databases.import(name, new Blob([DUMP]), { wake: false })],
  ['restored', (name) => client.backups.restore('imported', { as: name, wake: false })],
])('the database "%s" is read at each node and backed up without a wake', async (name, make) => {
  await make(name)
  for (const node of [0, 1, 2]) {
    await eventually(`node ${node} knows it`, () => cluster.ask(node, { op: 'settings', database: name }))
    expect(await rowsAt(cluster, node, name)).toEqual([1, 2])
  }
  await hasImage(cluster, name)
  expect(awake().filter((one) => one !== 'demo_template')).toEqual([])
})

test('a damaged replica of a template is not the source of a sign-up', async () => {
  await hasImage(cluster, 'customer1')
  const path = join(nodeAt(cluster, 0).dataDir, 'demo_customer1', 'rqlite', 'db.sqlite')
  writeFileSync(path, readFileSync(path).fill(0xff, 4_096))
  await cluster.ask(0, { op: 'create', database: 'spared', from: 'customer1', wake: false })
  await eventually('the template is whole again', async () => (await scrub(cluster, 'customer1')).sound === 3)
  await eventually('the node knows it', () => cluster.ask(0, { op: 'settings', database: 'spared' }))
  expect(await rowsAt(cluster, 0, 'spared')).toEqual([1, 2])
})

test('the history goes on from the first file', async () => {
  await writeSoon(cluster, 1, 'customer0', 3)
  const at = await now()
  await writeSoon(cluster, 2, 'customer0', 4)
  await client.backups.restore('customer0', { at, as: 'earlier', wake: false })
  expect(await rowsAt(cluster, 0, 'earlier')).toEqual([1, 2, 3])
})

test('after the erasure of the template, a new network restores all databases without a wake', async () => {
  await client.databases.erase('template')
  const names = await client.databases.list()
  await eventually('all are stored', async () =>
    (await cluster.ask(0, { op: 'backups', exists: true })).databases.every(({ last }) => last !== null),
  )
  await eventually(
    'the record of the network has their names',
    () => {
      const folder = join(store, 'networks')
      const last =
        readdirSync(folder, { recursive: true })
          .map(String)
          .filter((path) => !path.includes('recent'))
          .sort()
          .at(-1) ?? ''
      const text = readFileSync(join(folder, last), 'utf8')
      return text.includes('demo_earlier') && !text.includes('demo_template')
    },
    { limitMs: 90_000 },
  )
  await cluster.stop()
  await start(ofAnySize)
  expect(await dbcluster('backup', 'restore-all')).toMatchObject({ code: 0 })
  expect((await cluster.ask(0, { op: 'list' })).databases).toEqual(names)
  expect([await rowsAt(cluster, 0, 'customer0'), await rowsAt(cluster, 0, 'customer1')]).toEqual([
    [1, 2, 3, 4],
    [1, 2],
  ])
  expect(awake()).toEqual([])
}, 240_000)
