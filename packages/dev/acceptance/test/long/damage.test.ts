import { closeSync, cpSync, openSync, readdirSync, rmSync, statSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { HARMS } from '@dbcluster/rqlite/harm'
import { eventually, startTestCluster, type TestCluster, type TestNode } from '@dbcluster/testkit'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { describeRecovery } from '../suites/recovery.js'
import { allActive, hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { copyDisk, startFromCopies } from '../support/disk-copies.js'
import { fourthNode } from '../support/fourth-node.js'
import { leaderOf, nodeAt, settledOn } from '../support/placement.js'
import { deleteAll, makeRowsSoon, rowsAt, writeSoon } from '../support/rows.js'
import { membersOf, replicasOf } from '../support/rqlite-view.js'

/** The one whose directories are damaged. */
const VICTIM = 2
const HEALTH_CHECK_MS = 3_000

let cluster: TestCluster
beforeAll(async () => {
  const sets = ['database.hibernation_timeout=0', `discovery.health_check_interval=${HEALTH_CHECK_MS}ms`]
  cluster = await startTestCluster({ gateway: false, sets })
})
beforeEach(() => deleteAll(cluster))
afterAll(() => cluster?.stop())

const victim = (): TestNode => nodeAt(cluster, VICTIM)
const directory = (database: string): string => join(victim().dataDir, `demo_${database}`)

/** Ids of the members, as Raft has them: a replica that is added anew has another. */
const raftIds = async (database: string): Promise<string> => {
  const own = replicasOf(cluster, database).find(({ node }) => node === 0)
  return own === undefined ? '' : String((await membersOf(own)).map(({ id }) => id))
}

const make = async (database: string): Promise<void> => {
  await makeRowsSoon(cluster, database, [1])
  await allActive(cluster, 0, database)
}

/** It has another replica than before on the damaged node, which has every row itself. */
const isAddedAnew = async (database: string, before: string, rows: readonly number[]): Promise<void> => {
  await eventually(`${database} was added anew`, async () => !['', before].includes(await raftIds(database)))
  await settledOn(cluster, database, { nodes: [0, 1, 2], ask: 0 })
  const all = async (): Promise<boolean> => String(await rowsAt(cluster, VICTIM, database, 'none')) === String(rows)
  await eventually('it has every row', all)
  expect(await rowsAt(cluster, 0, database, 'strong')).toEqual(rows)
}

describe("a replica's SQLite file", () => {
  test('that somebody has written into is replaced when the database falls asleep', async () => {
    const database = 'forged'
    await make(database)
    const before = await raftIds(database)
    const file = new DatabaseSync(join(directory(database), 'rqlite', 'db.sqlite'))
    file.exec('INSERT INTO rows VALUES (99)')
    file.close()
    await hibernate(cluster, 0, database)
    await eventually('it is copied', () => cluster.nodes.some(({ output }) => /was copied.*demo_forged/.test(output)))
    await cluster.ask(0, { op: 'wake', database })
    await isAddedAnew(database, before, [1])
  })

  test('that the disk has damaged is made anew as soon as somebody reads the damaged part', async () => {
    const database = 'bitrot'
    const statement = { sql: 'SELECT count(*), sum(length(v)) FROM large' }
    // A follower's file would answer a weak read.
    const read = async (): Promise<unknown> =>
      (await cluster.ask(0, { op: 'query', database, statement, consistency: 'strong' }, { timeoutMs: 5_000 })).rows[0]
    await make(database)
    const fill = `CREATE TABLE large AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 20000)
      SELECT i, hex(zeroblob(250)) AS v FROM n`
    await cluster.ask(0, { op: 'execute', database, statement: { sql: fill } })
    const whole = [20_000, 10_000_000]
    expect(await read()).toEqual(whole)
    const leader = nodeAt(cluster, await leaderOf(cluster, 0, database))
    const file = join(leader.dataDir, `demo_${database}`, 'rqlite', 'db.sqlite')
    // What is still in the write-ahead log cannot be damaged in the file.
    await eventually(
      'the rows are in the file',
      () => statSync(file).size > 10_000_000 && statSync(`${file}-wal`).size === 0,
      { limitMs: 60_000 },
    )
    const descriptor = openSync(file, 'r+')
    writeSync(descriptor, Buffer.alloc(1_000_000), 0, 1_000_000, 5_000_000)
    closeSync(descriptor)
    await eventually('every row is there again', async () => isDeepStrictEqual(await read(), whole), {
      limitMs: 60_000,
    })
  })
})

describe("a replica's directory", () => {
  test('that was emptied, or set back to an older copy, while its node was down is replaced, and nothing is lost', async () => {
    const names = ['emptied', 'older']
    for (const database of names) await make(database)
    const copy = join(cluster.directory, 'older-copy')
    await hibernate(cluster, 0, 'older')
    cpSync(directory('older'), copy, { recursive: true })
    await writeSoon(cluster, VICTIM, 'older', 2)
    await allActive(cluster, 0, 'older')
    const before = await Promise.all(names.map(raftIds))
    await victim().kill('SIGTERM')
    await writeSoon(cluster, 0, 'emptied', 2)
    rmSync(join(directory('emptied'), 'rqlite'), { recursive: true })
    rmSync(directory('older'), { recursive: true })
    cpSync(copy, directory('older'), { recursive: true })
    await victim().start()
    for (const [at, database] of names.entries()) await isAddedAnew(database, before[at] ?? '', [1, 2])
  })

  test('that was emptied while the database slept: the others wake without it, and it is added anew', async () => {
    const database = 'slept'
    await make(database)
    const before = await raftIds(database)
    await hibernate(cluster, 0, database)
    rmSync(directory(database), { recursive: true })
    await writeSoon(cluster, VICTIM, database, 2)
    await isAddedAnew(database, before, [1, 2])
  })
})

test('a damaged replica in quarantine is passed over by a restore', async () => {
  const database = 'flipped'
  await make(database)
  await cluster.ask(0, { op: 'execute', database, statement: { sql: "CREATE TABLE t AS SELECT '1100 euros' AS v" } })
  await hibernate(cluster, 0, database)
  await cluster.ask(0, { op: 'delete', database })
  const folders = await eventually('all have set it aside', () => {
    const found = cluster.nodes.flatMap(({ dataDir }) =>
      readdirSync(join(dataDir, 'quarantine'))
        .filter((one) => one.startsWith(`demo_${database}.`))
        .map((one) => join(dataDir, 'quarantine', one)),
    )
    return found.length === cluster.nodes.length && found
  })
  const best = (await cluster.ask(0, { op: 'backupsOf', database })).backups.at(-1)?.quarantine?.peer_id
  const damaged = cluster.nodes.findIndex(({ peerId }) => peerId === best)
  HARMS['a flipped bit'](join(folders[damaged] ?? '', 'rqlite', 'db.sqlite'), '1100 euros')
  await cluster.client((damaged + 1) % 3).backups.restore(database)
  const statement = { sql: 'SELECT v FROM t' }
  expect((await cluster.ask((damaged + 1) % 3, { op: 'query', database, statement })).rows).toEqual([['1100 euros']])
})

describeRecovery(() => cluster)

describe('a whole machine', () => {
  test('that was set back to an older copy of its disk is noticed: it joins as a new node, and nothing is lost', async () => {
    const database = 'rolled'
    await make(database)
    const copy = join(cluster.directory, 'machine-copy')
    await victim().kill('SIGTERM')
    cpSync(victim().dataDir, copy, { recursive: true })
    await victim().start()
    await cluster.settled()
    await writeSoon(cluster, VICTIM, database, 2)
    await allActive(cluster, 0, database)
    // From one count of its changes to the next.
    await pause(2 * HEALTH_CHECK_MS)
    const before = await raftIds(database)
    await victim().kill('SIGTERM')
    rmSync(victim().dataDir, { recursive: true })
    cpSync(copy, victim().dataDir, { recursive: true })
    await victim().start()
    await isAddedAnew(database, before, [1, 2])
  })

  test('that founded the network joins it again too, although it has no bootstrap peers', async () => {
    const [database, founder] = ['founder', nodeAt(cluster, 0)]
    await make(database)
    const copy = join(cluster.directory, 'founder-copy')
    await founder.kill('SIGTERM')
    cpSync(founder.dataDir, copy, { recursive: true })
    await founder.start()
    await cluster.settled()
    await writeSoon(cluster, 0, database, 2)
    await allActive(cluster, 0, database)
    await pause(2 * HEALTH_CHECK_MS)
    await founder.kill('SIGTERM')
    rmSync(founder.dataDir, { recursive: true })
    cpSync(copy, founder.dataDir, { recursive: true })
    const logged = founder.output.length
    await founder.start()
    await eventually('it is admitted again', () => founder.output.includes('Admitted to the network', logged))
    expect(founder.output.slice(logged)).not.toContain('Founded a network')
    await eventually('it has every row', async () => String(await rowsAt(cluster, 0, database, 'strong')) === '1,2')
  })
})

describe('several machines', () => {
  const dbcluster = (...args: string[]) => runCommand(cluster, [...args, '--data-dir', nodeAt(cluster, 0).dataDir])

  test('three nodes that are drained in turn keep the last copy of a deleted database', async () => {
    await make('gone')
    await cluster.ask(0, { op: 'delete', database: 'gone' })
    const hasIt = ({ dataDir }: TestNode) =>
      readdirSync(join(dataDir, 'quarantine')).some((one) => one.startsWith('demo_gone.'))
    await eventually('all have set it aside', async () => {
      const { nodes } = await cluster.ask(0, { op: 'networkStatus' })
      return nodes.every(({ databases }) => databases === 0) && cluster.nodes.every(hasIt)
    })
    const said: string[] = []
    for (const { peerId } of cluster.nodes) said.push((await dbcluster('node', 'drain', peerId)).stdout)
    for (const { peerId } of cluster.nodes) await dbcluster('node', 'drain', peerId, '--undo')
    expect(said.map((text) => /only copy of rows of .*demo_gone/.test(text))).toEqual(cluster.nodes.map(hasIt))
    expect(cluster.nodes.filter(hasIt).length).toBeLessThan(3)
    await eventually('it is restored', () => cluster.client(0).backups.restore('gone'))
    expect(await rowsAt(cluster, 0, 'gone')).toEqual([1])
  })

  test('all start from snapshots of different ages: none gives its metadata up, and one command brings all databases back', async () => {
    await make('early')
    for (const node of cluster.nodes) {
      await writeSoon(cluster, 0, 'early', 2 + node.index)
      if (node.index === 2) await make('late')
      // From one count of its changes to the next.
      await pause(2 * HEALTH_CHECK_MS)
      copyDisk(node)
    }
    const logged = cluster.nodes.map(({ output }) => output.length)
    await startFromCopies(cluster.nodes)
    await eventually('the status shows the way', async () =>
      (await dbcluster('status')).stdout.includes('network recover'),
    )
    expect(await dbcluster('network', 'recover', '--yes')).toMatchObject({ code: 0 })
    for (const database of ['early', 'late']) await writeSoon(cluster, 0, database, 9)
    expect([await rowsAt(cluster, 0, 'early'), await rowsAt(cluster, 0, 'late')]).toEqual([
      [1, 2, 3, 4, 9],
      [1, 9],
    ])
    for (const database of ['early', 'late']) await settledOn(cluster, database, { nodes: [0, 1, 2], ask: 0 })
    expect(cluster.nodes.filter(({ output }, at) => output.includes('joins as a new one', logged[at]))).toEqual([])
  }, 240_000)

  test('a copy that runs beside its original is a problem in the status', async () => {
    await eventually('no replica runs', () => cluster.rqliteds().length === 0)
    const clone = await fourthNode(cluster)
    copyDisk(victim(), clone.dataDir)
    // On another machine, the process of this lock would not exist.
    rmSync(join(clone.dataDir, 'process.lock'))
    await clone.start()
    const isShown = async () => (await dbcluster('status')).stdout.includes('Two machines run as')
    await eventually('the status shows the clone', isShown, { everyMs: 2_000 }).finally(() => clone.kill('SIGKILL'))
  })
})
