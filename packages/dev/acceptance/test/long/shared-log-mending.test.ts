import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, signalProcess, startTestCluster, type TestCluster, type TestNode } from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { allActive, hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { killAll, nodeAt } from '../support/placement.js'
import { deleteAll, retried, rowsAt } from '../support/rows.js'
import { localRows, localValue, replicasOf } from '../support/rqlite-view.js'

/** Three nodes whose log keeps 50 KB for an absent one. */
let cluster: TestCluster
let [first, second, third] = [] as unknown as [TestNode, TestNode, TestNode]
beforeAll(async () => {
  cluster = await startTestCluster({
    gateway: false,
    sets: ['database.hibernation_timeout=0'],
    launcher: () => ['env', 'DBCLUSTER_SHARED_LOG=always', 'DBCLUSTER_SHARED_LOG_KEPT_BYTES=50000'],
  })
  ;[first, second, third] = [nodeAt(cluster, 0), nodeAt(cluster, 1), nodeAt(cluster, 2)]
})
afterAll(() => cluster?.stop())

const execute = (database: string, sql: string): Promise<void> =>
  retried(sql, () => cluster.ask(0, { op: 'execute', database, statement: { sql } }))

const insert = (database: string, n: number, bytes = 0): Promise<void> =>
  execute(database, `INSERT OR IGNORE INTO rows VALUES (${n}, zeroblob(${bytes}))`)

const makeSleeper = async (database: string): Promise<void> => {
  await retried(database, () => cluster.ask(0, { op: 'create', database, owner: 'test', wake: false }))
  await execute(database, 'CREATE TABLE IF NOT EXISTS rows (n INTEGER PRIMARY KEY, v)')
}

const run = async (database: string): Promise<void> => {
  await retried('it wakes', () => cluster.ask(0, { op: 'wake', database }))
  await rowsAt(cluster, 0, database)
}

const directoryOf = (node: TestNode, database: string): string => join(node.dataDir, `${cluster.app}_${database}`)

const hasRun = (node: TestNode, database: string): boolean =>
  existsSync(join(directoryOf(node, database), 'rqlited.log'))

const logAt = (node: TestNode) => node.rqliteds().find(({ database }) => database.startsWith('0log_'))

const inLog = (sql: string): Promise<unknown> =>
  eventually(sql, async () => {
    const log = logAt(first)
    return log && localValue(log, sql)
  })

/** The logs in the store of a node. */
const storedLogs = ({ dataDir }: TestNode): Record<string, { mark?: number; unknown?: string }> =>
  JSON.parse(readFileSync(join(dataDir, 'sleepers', 'head.json'), 'utf8')).state

const expectInOwnFile = (node: TestNode, database: string, numbers: readonly number[]): Promise<unknown> =>
  eventually(`node ${node.index} has the rows of ${database}`, async () => {
    const statement = { sql: 'SELECT n FROM rows ORDER BY n' }
    const { result, meta } = await cluster.answer(node.index, { op: 'query', database, statement, consistency: 'none' })
    return meta.servedBy === node.peerId && result.rows.join() === numbers.join()
  })

const expectOnAllReplicas = async (database: string, numbers: readonly number[]): Promise<void> => {
  await run(database)
  await allActive(cluster, 0, database)
  const rows = await Promise.all(
    replicasOf(cluster, database).map((one) => localRows(one, 'SELECT n FROM rows ORDER BY n')),
  )
  expect(rows.map((own) => own.flat())).toEqual([numbers, numbers, numbers])
  await hibernate(cluster, 0, database)
}

test('a node that the log has left behind gets newer files, and only a database that has run meanwhile wakes', async () => {
  const names = ['small', 'large', 'ran', 'later']
  for (const name of names) await makeSleeper(name)
  await third.kill('SIGTERM')
  await insert('small', 1)
  await run('ran')
  // The request itself waits for the absent node.
  await eventually('it sleeps again', async () => {
    await cluster.ask(0, { op: 'hibernate', database: 'ran' }, { timeoutMs: 2_000 }).catch(() => undefined)
    return replicasOf(cluster, 'ran').length === 0
  })
  await insert('ran', 1)
  await insert('later', 1)
  const missed = Number(await inLog('SELECT max(number) FROM entries'))
  await execute('large', 'INSERT OR IGNORE INTO rows VALUES (1, zeroblob(700000))')
  for (const n of [2, 3]) await insert('large', n, 700_000)
  await eventually('the log is trimmed', async () => {
    await insert('large', 4)
    return Number(await inLog('SELECT min(number) FROM entries')) > missed + 3
  })
  // This delta is in the log, but the one before it is not.
  await insert('later', 2)
  await third.start()
  await cluster.settled()
  await eventually('the database of a later sleep wakes', () => hasRun(third, 'ran'))
  await expectInOwnFile(third, 'small', [1])
  await expectInOwnFile(third, 'large', [1, 2, 3, 4])
  await expectInOwnFile(third, 'later', [1, 2])

  // These writes need the pledges of the mended replicas.
  await second.kill('SIGTERM')
  for (const name of ['small', 'large']) await insert(name, 5)
  await second.start()
  await cluster.settled()
  expect(names.filter((name) => cluster.nodes.some((node) => hasRun(node, name)))).toEqual(['ran'])
  await expectOnAllReplicas('small', [1, 5])
  await expectOnAllReplicas('large', [1, 2, 3, 4, 5])
  await expectOnAllReplicas('ran', [1])
})

test('a node that has lost its store keeps its pledges', async () => {
  await makeSleeper('pledged')
  await expectOnAllReplicas('pledged', [])
  await third.kill('SIGTERM')
  const [directory, before] = [directoryOf(second, 'pledged'), join(second.dataDir, '..', 'before')]
  cpSync(directory, before, { recursive: true })
  await insert('pledged', 1)
  expect(replicasOf(cluster, 'pledged')).toEqual([])
  await Promise.all([first, second].map(killAll))
  // Its replica had not appended the delta yet. So only the log has the write, and the mark is gone.
  for (const path of [directory, join(second.dataDir, 'sleepers.synced')]) rmSync(path, { recursive: true })
  writeFileSync(join(second.dataDir, 'sleepers', 'head.json'), '')
  cpSync(before, directory, { recursive: true })
  await third.start()
  const log = await eventually('its log runs', () => logAt(third))
  // The log elects no leader meanwhile, so neither replica gets the delta.
  signalProcess(log, 'SIGSTOP')
  await second.start()
  expect(await rowsAt(cluster, 2, 'pledged').catch(() => [1])).toEqual([1])
  signalProcess(log, 'SIGCONT')
  for (const node of [third, second])
    await retried('it is read', async () => expect(await rowsAt(cluster, node.index, 'pledged')).toEqual([1]))
  await eventually('the store is whole again', () =>
    Object.values(storedLogs(second)).every(({ mark, unknown }) => mark === undefined && unknown === undefined),
  )
  await first.start()
  await cluster.settled()
  await expectOnAllReplicas('pledged', [1])
})

test('a deleted log ends on all nodes, and its voters get a new one', async () => {
  const [old = ''] = Object.keys(storedLogs(first))
  await deleteAll(cluster)
  const command = async (...args: string[]): Promise<boolean> =>
    (await runCommand({ directory: first.dataDir }, ['node', ...args, '--data-dir', first.dataDir])).code === 0
  expect(await command('drain', third.peerId, '--no-wait')).toBe(true)
  await eventually('the log ends', () => cluster.nodes.every((node) => !(old in storedLogs(node))))
  await eventually('the drain is called off', () => command('drain', third.peerId, '--undo'))
  await makeSleeper('survivor')
  await insert('survivor', 1)
  expect([hasRun(first, 'survivor'), Object.keys(storedLogs(first)).length]).toEqual([false, 1])
})

test('the survivor of a recovery has the writes that only its replica of the log has', async () => {
  await makeSleeper('recovered')
  const saved = join(first.dataDir, '..', 'saved')
  const paths = ['sleepers', 'sleepers.synced', `${cluster.app}_recovered`]
  await third.kill('SIGTERM')
  await insert('recovered', 1)
  await eventually('all is synced', () => Object.values(storedLogs(first)).every(({ mark }) => mark === undefined))
  for (const path of paths) cpSync(join(first.dataDir, path), join(saved, path), { recursive: true })
  for (const n of [2, 3]) await insert('recovered', n)
  await Promise.all([first, second].map(killAll))
  expect(hasRun(first, 'recovered')).toBe(false)
  for (const path of paths) {
    rmSync(join(first.dataDir, path), { recursive: true })
    cpSync(join(saved, path), join(first.dataDir, path), { recursive: true })
  }
  await first.start()
  const order = { op: 'recover', database: 'recovered', confirm: 'recovered' } as const
  await eventually('it is recovered', async () => (await cluster.ask(0, order, { timeoutMs: 60_000 })).recovered)
  await retried('it is read', async () => expect(await rowsAt(cluster, 0, 'recovered')).toEqual([1, 2, 3]))
})
