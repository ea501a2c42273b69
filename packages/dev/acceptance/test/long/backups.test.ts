import { mkdtemp, readdir, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually, REPEAT, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { backsUpSleepers } from '../suites/back-up-sleepers.js'
import { runCommand } from '../support/command.js'
import { makeLargeFile, SUMMARY } from '../support/large-file.js'
import { killAll, leaderOf, nodeAt } from '../support/placement.js'
import { makeRows, rowsAt, writeSoon } from '../support/rows.js'

const SLEEPERS = Math.min(2 * REPEAT, 20)
/** It cannot be compressed, so that to store it takes a while. */
const LARGE_BYTES = 20_000_000

/** Three nodes that share a directory for backups. */
let cluster: TestCluster
let store: string
beforeAll(async () => {
  store = await mkdtemp(join(tmpdir(), 'dbcluster-backups-'))
  // These tests are about whole copies. `moments-in-faults` has restores from the history.
  // A busy machine needs long to make all replicas of a large database.
  const sets = [`backup.directory=${store}`, 'backup.history_days=0', 'database.creation_timeout=5m']
  cluster = await startTestCluster({ sets })
})
afterAll(async () => {
  await cluster?.stop()
  await rm(store, { recursive: true })
})

const dataDir = (): string => cluster.nodes[1]?.dataDir ?? ''

const run = (...args: readonly string[]) =>
  runCommand({ directory: cluster.directory }, [...args, '--data-dir', dataDir()])

const dbcluster = async (...args: readonly string[]): Promise<string> => {
  const { code, stdout, stderr } = await run(...args)
  if (code !== 0) throw new Error(stderr)
  return stdout
}

test('while the store cannot be written, a check fails, and a backup names each database and its node', async () => {
  for (const database of ['first', 'second']) await makeRows(cluster, database, [1])
  await dbcluster('backup', 'now', 'demo_first')
  for (const database of ['first', 'second']) await writeSoon(cluster, 0, database, 2)
  // A file in the place of this folder stops all writes, also those of root.
  const incoming = join(store, '.incoming')
  await eventually('the store is blocked', async () => {
    await rm(incoming, { recursive: true, force: true })
    await writeFile(incoming, '')
    return true
  })
  try {
    const check = await run('backup', 'check', 'demo_first')
    expect(check).toMatchObject({ code: 1, stdout: expect.stringMatching(/^demo_first .* FAILING$/m) })
    expect(check.stdout.match(/^demo_first: node \S+ cannot back it up: the backup store /gm)).toHaveLength(3)
    const now = await run('backup', 'now', 'demo_first', 'demo_second')
    expect(now.stderr).toMatch(
      /^demo_second: node \S+: the backup store .*\n.*\n\nNot backed up: demo_first, demo_second$/m,
    )
    expect(now.code).toBe(1)
  } finally {
    await rm(incoming)
  }
  await dbcluster('backup', 'now', 'demo_first', 'demo_second')
  await eventually('the check passes', () => dbcluster('backup', 'check', 'demo_first'))
})

test('sleeping databases are copied without one process started', async () => {
  await backsUpSleepers(cluster, SLEEPERS)
})

test('neither the replica of a node that was down nor an empty database of the same name passes for a deleted one', async () => {
  const database = 'ledger'
  const ten = Array.from({ length: 10 }, (_, at) => at + 1)
  await makeRows(cluster, database, [1])
  const absent = nodeAt(cluster, await leaderOf(cluster, 0, database))
  const other = (absent.index + 1) % 3
  await killAll(absent)
  for (const n of ten) await writeSoon(cluster, other, database, n)
  await eventually('it sleeps, and is backed up', async () => {
    await cluster.ask(other, { op: 'hibernate', database })
    return cluster.client(other).backups.create(database)
  })
  await cluster.ask(other, { op: 'delete', database })
  await absent.start()
  await cluster.settled()
  await eventually('the node has set its replica aside', async () =>
    (await readdir(join(absent.dataDir, 'quarantine'))).some((name) => name.startsWith('demo_ledger.')),
  )
  const { backups } = cluster.client(absent.index)
  const done = await backups.restore(database, { as: 'ledger-again' })
  expect(done).toMatchObject({ backup: { generation: 1 }, tables: 1, rows: 10 })

  await cluster.ask(0, { op: 'query', database, statement: { sql: 'SELECT 1' } })
  await eventually('the empty database is backed up', () => backups.create(database))
  expect((await backups.of(database)).at(-1)).toMatchObject({ generation: 2, empty: true })
  expect(await backups.list()).toContainEqual(expect.objectContaining({ database: 'demo_ledger', exists: true }))
  expect(await backups.check(database)).toMatchObject({ damaged: [], failures: [] })
  await expect(backups.restore(database, { at: 'yesterday' })).rejects.toMatchObject({ code: 'INVALID_REQUEST' })
  expect(await dbcluster('db', 'restore', 'demo_ledger')).toMatch(/held at .*Z \(generation 1\): 10 rows in 1 table\n$/)
  expect(await rowsAt(cluster, absent.index, database)).toEqual(ten)
})

const storedFiles = async (pattern: RegExp): Promise<readonly string[]> =>
  (await readdir(store, { recursive: true })).filter((path) => pattern.test(path))

const contentOf = async (database: string): Promise<unknown> =>
  (await cluster.ask(0, { op: 'query', database, statement: { sql: SUMMARY } })).rows

test('a node is killed while it stores a database: no half backup counts, and another node makes a whole one', async () => {
  makeLargeFile(join(cluster.directory, 'large.sqlite'), LARGE_BYTES)
  await dbcluster('db', 'import', 'demo_large', 'large.sqlite')
  // Its node may have stored it by itself: from now on that backup lacks something.
  const sql = 'INSERT INTO blobs (content) VALUES (randomblob(1000))'
  await cluster.ask(0, { op: 'execute', database: 'large', statement: { sql } })
  const whole = await contentOf('large')
  const node = nodeAt(cluster, await leaderOf(cluster, 0, 'large'))
  const place = { directory: cluster.directory, variables: { DBCLUSTER_API_KEY: cluster.key } }
  const throughGateway = async (...args: readonly string[]): Promise<string> => {
    const { code, stdout, stderr } = await runCommand(place, [...args, '--url', cluster.gateway.url])
    expect([code, stderr]).toEqual([0, ''])
    return stdout
  }
  const ended = runCommand(place, ['backup', 'now', 'large', '--url', cluster.gateway.url])
  const isLarge = (path: string) =>
    stat(join(store, path)).then(
      ({ size }) => size > 1_000,
      () => false,
    )
  const isWritten = async () => (await Promise.all((await storedFiles(/^\.incoming\/./)).map(isLarge))).includes(true)
  await eventually('the store gets it', isWritten, { everyMs: 1 })
  process.kill(node.pid, 'SIGSTOP')
  expect(await storedFiles(/^\.incoming\/./)).toHaveLength(1)
  await killAll(node)
  // In its first second the command tries another node by itself.
  const { code, stderr } = await ended
  expect(code === 0 ? stderr : `${code}: ${stderr}`).toMatch(/^$|^1: .*\nWhat to do: /)

  await eventually('another node leads, and stores it', () => throughGateway('backup', 'now', 'large'))
  expect(await throughGateway('backup', 'check', 'large')).toMatch(/^large .* ok$/m)
  await node.start()
  await cluster.settled()
  await throughGateway('db', 'restore', 'large', '--as', 'large-again')
  expect(await contentOf('large-again')).toEqual(whole)
  // A scheduled backup of another database may have its copy there for a moment.
  await eventually('no copy is left', async () => (await readdir(join(node.dataDir, 'backups'))).length === 0)
})
