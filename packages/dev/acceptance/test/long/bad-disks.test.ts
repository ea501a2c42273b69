import { cpSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Client } from '@dbcluster/client'
import { HARMS, type Harm } from '@dbcluster/rqlite/harm'
import { eventually, PLAYS_ALL, startTestCluster, type TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import {
  BALANCE,
  DAMAGE_CASES,
  type DamageCase,
  directoryOf,
  expectHealed,
  FILES,
  makeTemplate,
  playDamage,
  prepare,
  SOUND,
  SUMMARY,
  scrub,
} from '../suites/damage-table.js'
import { hibernate } from '../support/asleep.js'
import { runCommand } from '../support/command.js'
import { fourthNode } from '../support/fourth-node.js'
import { killAll, leaderOf, nodeAt } from '../support/placement.js'
import { retried } from '../support/rows.js'

const LIMIT_MS = 900_000
const FLIPPED = { file: 'snapshot', harm: 'a flipped bit', role: 'leader', state: 'asleep', replicas: 1 } as const

/** One case for each way of healing. The whole table runs with all variants. */
const FEW: readonly DamageCase[] = [
  { ...FLIPPED, file: 'SQLite file' },
  { ...FLIPPED, file: 'SQLite file', harm: 'half a file', role: 'follower', replicas: 2 },
  { ...FLIPPED, file: 'SQLite file', state: 'awake' },
  FLIPPED,
  { ...FLIPPED, harm: 'a zeroed page', role: 'follower', state: 'awake' },
  { ...FLIPPED, file: 'Raft log' },
  { ...FLIPPED, file: 'write-ahead log', state: 'awake' },
]

const store = mkdtempSync(join(tmpdir(), 'dbcluster-backups-'))
let cluster: TestCluster
let clients: readonly Client[]
beforeAll(async () => {
  const sets = [`backup.directory=${store}`, 'database.hibernation_timeout=1h']
  cluster = await startTestCluster({ gateway: false, sets })
  await makeTemplate(cluster)
  // A client imports libp2p at its first call, which jest forbids between concurrent tests.
  clients = [0, 1, 2].map((node) => cluster.client(node))
  for (const client of clients) await client.databases.list()
})
afterAll(async () => {
  await cluster?.stop()
  rmSync(store, { recursive: true })
})

const summaryAt = async (node: number, database: string): Promise<unknown> =>
  (await cluster.ask(node, { op: 'query', database, statement: { sql: SUMMARY }, consistency: 'strong' })).rows[0]

describe('damage spreads nowhere, and heals', () => {
  const cases = (PLAYS_ALL ? DAMAGE_CASES : FEW).map((one, turn) => ({ ...one, turn }))
  test.concurrent.each(cases)(
    '$turn: $harm in the $file of $replicas $state, $role first',
    ({ turn, ...one }) => playDamage({ cluster, clients }, one, turn),
    LIMIT_MS,
  )
})

describe('a database', () => {
  test('whose leader fails a write because of its own damage goes on with its followers', async () => {
    const database = 'disputed'
    await prepare(cluster, database, FLIPPED)
    await cluster.ask(0, { op: 'wake', database })
    const leader = await leaderOf(cluster, 0, database)
    // Both files have it, so only a comparison with the followers shows that the JSON is wrong.
    for (const file of ['SQLite file', 'snapshot'] as const)
      HARMS['a flipped bit'](FILES[file](directoryOf(cluster, leader, database)), `"${BALANCE}`)
    const statement = { sql: "UPDATE accounts SET doc = json_set(doc, '$.seen', 1) WHERE rowid = 201" }
    await expect(cluster.ask(leader, { op: 'execute', database, statement })).rejects.toThrow('malformed JSON')
    await eventually('the leader is damaged', () =>
      /A replica is damaged.*demo_disputed/.test(nodeAt(cluster, leader).output),
    )
    await retried('it takes the write', () => cluster.ask(leader, { op: 'execute', database, statement }))
    await eventually('it has healed', () => expectHealed(cluster, database).then(() => true))
  })

  test('whose damaged leader has accepted a duplicate key can be restored to the present', async () => {
    const [database, client] = ['doubled', cluster.client(0)]
    await cluster.ask(0, { op: 'create', database, from: 'accounts', wake: false })
    const orders = await client.database(database)
    await orders.execute('CREATE TABLE orders (id TEXT PRIMARY KEY) WITHOUT ROWID')
    const order = () => orders.transaction(["INSERT INTO orders VALUES ('1100 pens')"])
    await order()
    await hibernate(cluster, 0, database)
    await cluster.ask(0, { op: 'wake', database })
    const leader = await leaderOf(cluster, 0, database)
    HARMS['a flipped bit'](FILES['SQLite file'](directoryOf(cluster, leader, database)), '1100 pens')
    await order()
    await eventually('it has healed', async () => (await scrub(cluster, database)).sound === 3)
    const restore = () => client.backups.restore(database, { at: new Date(), as: 'single', wake: false })
    await eventually('it has a new image', () => restore().then(() => true))
    expect(await (await client.database('single')).query('SELECT id FROM orders')).toMatchObject({
      rows: [{ id: '1100 pens' }],
    })
  })

  test('that was never awake is read from another replica', async () => {
    const database = 'unborn'
    await cluster.ask(0, { op: 'create', database, from: 'accounts', wake: false })
    HARMS['a flipped bit'](FILES.snapshot(directoryOf(cluster, 0, database)), BALANCE)
    expect(await summaryAt(0, database)).toEqual([200, 199 * 5 + 1_100])
    await eventually('it is replaced', async () => (await scrub(cluster, database)).sound === 3)
  })

  test('without a sound copy names its newest backup, which brings it back', async () => {
    const database = 'ruined'
    await prepare(cluster, database, FLIPPED)
    await cluster.client(0).backups.create(database)
    const newest = (await cluster.client(0).backups.of(database)).at(-1)
    for (const node of [0, 1, 2])
      for (const file of ['SQLite file', 'snapshot'] as const)
        HARMS['a flipped bit'](FILES[file](directoryOf(cluster, node, database)), BALANCE)
    const command = await runCommand(cluster, ['scrub', `demo_${database}`, '--data-dir', nodeAt(cluster, 0).dataDir])
    expect(command.code).not.toBe(0)
    const refusal = { code: 'DATABASE_DAMAGED', hint: expect.stringContaining(`backup is of ${newest?.takenAt}`) }
    await expect(summaryAt(0, database)).rejects.toMatchObject(refusal)
    await cluster.client(0).backups.restore(database, { replace: true })
    expect(await summaryAt(1, database)).toEqual(SOUND)
  })
})

describe("a node's own file", () => {
  const OWN_FILES = /^(?!demo_|quarantine|marks)/
  /** Each start gives the files of the metadata store new numbers. */
  const kindOf = (name: string): string => name.replaceAll(/\d+/g, '')
  const harms = PLAYS_ALL ? (Object.keys(HARMS) as Harm[]) : []

  for (const harm of harms)
    test(
      `with ${harm} stops at most that node, which names the file`,
      async () => {
        const [database, node] = [`own${harms.indexOf(harm)}`, nodeAt(cluster, 2)]
        await prepare(cluster, database, FLIPPED)
        await node.kill('SIGTERM')
        const ownFiles = () =>
          readdirSync(node.dataDir, { recursive: true, encoding: 'utf8' }).filter((name) => {
            const found = statSync(join(node.dataDir, name))
            return OWN_FILES.test(name) && !name.startsWith('jobs') && found.isFile() && found.size > 0
          })
        for (const kind of new Set(ownFiles().map(kindOf))) {
          const name = ownFiles().find((one) => kindOf(one) === kind)
          if (name === undefined) continue
          const path = join(node.dataDir, name)
          const [sound, logged] = [readFileSync(path), node.output.length]
          // Opening the store can move the damage into a new file, so all of it is put back.
          const [metadata, saved] = [join(node.dataDir, 'metadata'), join(cluster.directory, `metadata-${logged}`)]
          cpSync(metadata, saved, { recursive: true })
          HARMS[harm](path, database)
          const starts = await node.start().then(
            () => true,
            () => false,
          )
          if (!starts) expect(node.output.slice(logged)).toContain(name.split('/')[0])
          for (const at of [0, 1]) await retried(name, async () => expect(await summaryAt(at, database)).toEqual(SOUND))
          if (starts) expect(await summaryAt(2, database).catch(() => SOUND)).toEqual(SOUND)
          if (starts) await node.kill('SIGTERM')
          if (!starts || name.startsWith('keys')) writeFileSync(path, sound)
          if (!starts) rmSync(metadata, { recursive: true })
          if (!starts) renameSync(saved, metadata)
        }
        await node.start()
        await cluster.settled()
        await eventually('it has healed', () => expectHealed(cluster, database).then(() => true))
      },
      LIMIT_MS,
    )
})

test('a repair copies no damaged snapshot', async () => {
  const database = 'copied'
  await prepare(cluster, database, FLIPPED)
  for (const name of (await cluster.ask(0, { op: 'list' })).databases)
    if (name !== database) await retried(name, () => cluster.ask(0, { op: 'delete', database: name }))
  for (const node of [0, 1]) HARMS['a flipped bit'](FILES.snapshot(directoryOf(cluster, node, database)), BALANCE)
  const fourth = await fourthNode(cluster)
  try {
    await fourth.start()
    await eventually('it is admitted', () => fourth.output.includes('Admitted to the network'))
    await killAll(nodeAt(cluster, 2))
    await eventually('it is copied', () => cluster.nodes.some(({ output }) => /was copied.*demo_copied/.test(output)))
    const statement = { sql: 'UPDATE accounts SET id = id' }
    await retried('it takes a write', () => cluster.ask(0, { op: 'execute', database, statement }))
    await hibernate(cluster, 0, database)
    for (const { dataDir } of [nodeAt(cluster, 0), nodeAt(cluster, 1), fourth])
      expect(readFileSync(FILES.snapshot(join(dataDir, `demo_${database}`))).includes('9100 euros')).toBe(false)
  } finally {
    await killAll(fourth)
  }
})
