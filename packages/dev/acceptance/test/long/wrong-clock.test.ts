import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually, ShiftedClock, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { hasImage, now } from '../support/history/moments.js'
import { nodeAt } from '../support/placement.js'
import { makeRowsSoon, retried, rowsAt, writeSoon } from '../support/rows.js'

const DAY_MS = 86_400_000
const FAR_MS = 40 * DAY_MS
const WRONG = 2
const NODES = [0, 1, WRONG]

let home: string
let cluster: TestCluster
let clocks: readonly ShiftedClock[]
/** For each database of a case: a moment at which it had the rows 1 and 2. */
const moments = new Map<string, Date>()

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'dbcluster-clocks-'))
  clocks = NODES.map((node) => new ShiftedClock(join(home, `.clock-${node}`)))
  clocks[WRONG]?.shift(-FAR_MS)
  cluster = await startTestCluster({
    gateway: false,
    sets: [`backup.directory=${home}`, 'database.quarantine_retention=24h', 'http.listen=127.0.0.1:0'],
    launcher: (node) => clocks[node]?.launcher ?? [],
  })
  await makeRowsSoon(cluster, 'lasting', [1])
})
afterAll(async () => {
  await cluster?.stop()
  await rm(home, { recursive: true })
})

const status = () => runCommand(cluster, ['status', '--json', '--data-dir', nodeAt(cluster, 0).dataDir])

const restart = async (node: number): Promise<void> => {
  await nodeAt(cluster, node).kill('SIGTERM')
  await nodeAt(cluster, node).start()
  await cluster.settled()
}

const backUp = (database: string): Promise<void> =>
  retried(`${database} is backed up`, () => cluster.client(WRONG).backups.create(database))

const expectNow = (time: unknown): void => expect(Math.abs(Date.parse(String(time)) - Date.now())).toBeLessThan(DAY_MS)

const cleanings = (node: number): number => nodeAt(cluster, node).output.split('Old backups were deleted').length - 1

test.each([
  ['behind from its start', 'slow-start', -FAR_MS, 'first'],
  ['ahead after a jump', 'fast-jump', FAR_MS, 'jump'],
  ['behind after a jump', 'slow-jump', -FAR_MS, 'jump'],
  ['ahead from its start', 'fast-start', FAR_MS, 'restart'],
])('a node that is 40 days %s is reported, and dates by the time of the others', async (_, database, skewMs, how) => {
  clocks[WRONG]?.shift(skewMs)
  if (how === 'restart') await restart(WRONG)
  const words = `is 40 days ${skewMs > 0 ? 'ahead of' : 'behind'} the other nodes`
  await eventually('status reports the clock', async () => (await status()).stdout.includes(words))

  await makeRowsSoon(cluster, database, [1])
  await hasImage(cluster, database)
  expectNow((await cluster.ask(WRONG, { op: 'changeSettings', database, expires_at: '12h' })).expires_at)
  // The node that wakes a database leads it.
  await hibernate(cluster, 0, database)
  await writeSoon(cluster, WRONG, database, 2)
  moments.set(database, await now())
  const statement = { sql: "DELETE FROM rows WHERE n = 1 RETURNING strftime('%FT%TZ', 'now')" }
  expectNow(
    (await cluster.ask(WRONG, { op: 'transaction', database, statements: [statement] })).results[0]?.rows?.[0]?.[0],
  )
  await hibernate(cluster, 0, database)
  await backUp(database)
  for (const { taken_at } of (await cluster.ask(0, { op: 'backupsOf', database })).backups) expectNow(taken_at)

  await makeRowsSoon(cluster, `${database}-gone`, [7])
  await cluster.ask(WRONG, { op: 'delete', database: `${database}-gone` })
  await eventually('its replica is set aside', async () => (await quarantine()).some((one) => one.includes(database)))
})

const quarantine = (): Promise<string[]> => readdir(join(nodeAt(cluster, WRONG).dataDir, 'quarantine')).catch(() => [])

test('after all nodes have cleaned the store, nothing is gone, and each restore is right', async () => {
  const wrongBefore = nodeAt(cluster, WRONG).output.split('Starting cluster manager').at(-1) ?? ''
  const needed = [1, 1, cleanings(WRONG) + Number(!wrongBefore.includes('Old backups were deleted'))]
  await eventually('all have cleaned', () => NODES.every((node) => cleanings(node) >= (needed[node] ?? 1)), {
    limitMs: 240_000,
    everyMs: 1_000,
  })
  expect(await quarantine()).toHaveLength(moments.size)
  const { backups } = cluster.client(WRONG)
  for (const [database, at] of moments) {
    expect(await rowsAt(cluster, 0, database)).toEqual([2])
    const { reached, notes = [] } = await backups.restore(database, { at, as: `${database}-then`, wake: false })
    expect([reached?.time, notes]).toEqual([at.toISOString(), []])
    await backups.restore(database, { as: `${database}-last`, wake: false })
    await backups.restore(`${database}-gone`, { wake: false })
    const rows = await Promise.all(['then', 'last', 'gone'].map((kind) => rowsAt(cluster, 0, `${database}-${kind}`)))
    expect(rows).toEqual([[1, 2], [2], [7]])
  }
}, 400_000)

test('a command with a wrong clock counts durations from the time of the network', async () => {
  const clock = new ShiftedClock(join(home, '.clock-command'))
  clock.shift(-DAY_MS / 2)
  const variables = Object.fromEntries(clock.launcher.slice(1).map((pair) => pair.split('=')))
  const place = { directory: cluster.directory, variables: { ...variables, DBCLUSTER_API_KEY: cluster.key } }
  const url = nodeAt(cluster, WRONG).url
  const run = (...args: string[]) => runCommand(place, [...args, '--url', url])
  await hasImage(cluster, 'lasting')
  const { stdout, stderr } = await run('db', 'branch', 'lasting', 'by-duration', '--at', 'now', '--expires', '1d')
  const offsets = (stdout.match(/\d{4}-[\d-]+T[\d:.]+Z/g) ?? []).map((time) => Date.parse(time) - Date.now())
  expect([stderr, offsets.map((ms) => Math.round(24 + (24 * ms) / DAY_MS))]).toEqual(['', [24, 48]])
})

test('a database expires on time beside the wrong clock, and the alert ends with its correction', async () => {
  await cluster.ask(WRONG, { op: 'changeSettings', database: 'fast-start', expires_at: '2s' })
  await eventually('it expires', async () => !(await cluster.ask(0, { op: 'list' })).databases.includes('fast-start'))
  clocks[WRONG]?.shift(0)
  await eventually('status has no problem', async () => !(await status()).stdout.includes('DbclusterClockWrong'))
})

test('databases wake after all nodes have started 15 years behind, and were corrected', async () => {
  await hibernate(cluster, 0, 'lasting')
  await Promise.all(cluster.nodes.map((node) => node.kill('SIGTERM')))
  for (const clock of clocks) clock.shift(-15 * 365 * DAY_MS)
  await Promise.all(cluster.nodes.map((node) => node.start()))
  await cluster.settled()
  for (const clock of clocks) clock.shift(0)
  await writeSoon(cluster, 0, 'lasting', 2)
  expect(await rowsAt(cluster, WRONG, 'lasting')).toEqual([1, 2])
})
