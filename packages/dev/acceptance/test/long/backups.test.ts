import { mkdtemp, readdir, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { backsUpSleepers } from '../suites/back-up-sleepers.js'
import { runCommand } from '../support/command.js'
import { documentedCommands } from '../support/documented-commands.js'
import { makeLargeFile, SUMMARY } from '../support/large-file.js'
import { killAll, leaderOf, nodeAt } from '../support/placement.js'
import { REPEAT } from '../support/repeat.js'
import { makeRowsSoon, rowsAt } from '../support/rows.js'

const SLEEPERS = Math.min(8 * REPEAT, 20)
/** It cannot be compressed, so that to store it takes a while. */
const LARGE_BYTES = 40_000_000

let folder: string
let store: string
let cluster: TestCluster
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'dbcluster-backups-'))
  store = await mkdtemp(join(folder, 'store-'))
  // A busy machine needs long to make all replicas of a large database.
  // Without a history, the only upload in progress is the one that a test has begun.
  const sets = [`backup.directory=${store}`, 'backup.history_days=0', 'database.creation_timeout=5m']
  cluster = await startTestCluster({ databasesMax: 30, sets })
})
afterAll(async () => {
  await cluster?.stop()
  await rm(folder, { recursive: true })
})

const dbcluster = async (...args: readonly string[]): Promise<string> => {
  const variables = { DBCLUSTER_API_KEY: cluster.key }
  const command = [...args, '--url', cluster.gateway.url]
  const { code, stdout, stderr } = await runCommand({ directory: folder, variables }, command)
  expect([code, stderr]).toEqual([0, ''])
  return stdout
}

const storedFiles = async (pattern: RegExp): Promise<readonly string[]> =>
  (await readdir(store, { recursive: true })).filter((path) => pattern.test(path))

const contentOf = async (database: string): Promise<unknown> =>
  (await cluster.ask(0, { op: 'query', database, statement: { sql: SUMMARY } })).rows

test('a node is killed while it stores a database: no half backup counts, and another node makes a whole one', async () => {
  makeLargeFile(join(folder, 'large.sqlite'), LARGE_BYTES)
  await dbcluster('db', 'import', 'large', 'large.sqlite')
  // Its node may have stored it by itself: from now on that backup lacks something.
  const sql = 'INSERT INTO blobs (content) VALUES (randomblob(1000))'
  await cluster.ask(0, { op: 'execute', database: 'large', statement: { sql } })
  const whole = await contentOf('large')
  const node = nodeAt(cluster, await leaderOf(cluster, 0, 'large'))
  const variables = { DBCLUSTER_API_KEY: cluster.key }
  const command = ['backup', 'now', 'large', '--url', cluster.gateway.url]
  const ended = runCommand({ directory: folder, variables }, command)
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

  await eventually('another node leads, and stores it', () => dbcluster('backup', 'now', 'large'))
  expect(await dbcluster('backup', 'check', 'large')).toMatch(/^large .* ok$/m)
  await node.start()
  await cluster.settled()
  await dbcluster('db', 'restore', 'large', '--as', 'large-again')
  expect(await contentOf('large-again')).toEqual(whole)
  expect(await readdir(join(node.dataDir, 'backups'))).toEqual([])
})

test(`${SLEEPERS} sleeping databases are copied without one process started`, async () => {
  await backsUpSleepers(cluster, SLEEPERS)
})

test('every command of docs/backups.md works as it is written there', async () => {
  await makeRowsSoon(cluster, 'users', [1, 2])
  await dbcluster('backup', 'now', 'users')
  const { backups } = await cluster.ask(0, { op: 'backupsOf', database: 'users' })
  const places = {
    'http://HOST:8080': cluster.gateway.url,
    '/var/lib/dbcluster': cluster.nodes[0]?.dataDir ?? '',
    '2026-12-17T16:30Z': backups.at(-1)?.taken_at ?? '',
  }
  const ask = async (command: readonly string[], remarks = /^$/): Promise<string> => {
    const variables = { DBCLUSTER_API_KEY: cluster.key }
    const answers = command.includes('--replace') ? ['--yes'] : []
    const { code, stdout, stderr } = await runCommand({ directory: folder, variables }, [...command, ...answers])
    expect([command, code, stderr]).toEqual([command, 0, expect.stringMatching(remarks)])
    return stdout
  }
  for (const section of ['See backups, and make one now', 'Check backups'])
    for (const command of documentedCommands('backups.md', section, places))
      expect(await ask(command)).toMatch(/users|store/)

  const [beside = [], replacing = [], deleted = [], ...others] = documentedCommands(
    'backups.md',
    'Restore a database',
    places,
  )
  expect(others).toEqual([])
  await ask(beside)
  expect(await rowsAt(cluster, 0, 'users-before')).toEqual([1, 2])
  await cluster.ask(0, { op: 'execute', database: 'users', statement: { sql: 'DELETE FROM rows' } })
  await ask(replacing, new RegExp(`^users will hold what users held at ${backups.at(-1)?.taken_at} .*\n$`))
  expect(await rowsAt(cluster, 0, 'users')).toEqual([1, 2])
  await cluster.ask(0, { op: 'execute', database: 'users', statement: { sql: 'INSERT INTO rows VALUES (3)' } })
  await cluster.ask(0, { op: 'delete', database: 'users' })
  await eventually('all nodes know that it is gone', async () => {
    const lists = await Promise.all(cluster.nodes.map(({ index }) => cluster.ask(index, { op: 'list' })))
    return lists.every(({ databases }) => !databases.includes('users'))
  })
  await ask(deleted)
  expect(await rowsAt(cluster, 0, 'users')).toEqual([1, 2, 3])
})
