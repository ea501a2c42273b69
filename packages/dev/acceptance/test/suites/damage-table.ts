import { existsSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Client } from '@dbcluster/client'
import { HARMS, type Harm } from '@dbcluster/rqlite/harm'
import { eventually, type TestCluster } from '@dbcluster/testkit'
import { expect } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { allActive, hibernate } from '../support/asleep.js'
import { operatorToken } from '../support/operator.js'
import { leaderOf, nodeAt, placedOn } from '../support/placement.js'
import { retried } from '../support/rows.js'

/* Damages one file of one or two replicas, uses the database, and checks that the damage has reached nothing else (I17). */

/** The text in which a flipped bit turns 1100 into 9100. */
export const BALANCE = '1100 euros'
const TEMPLATE = 'accounts'
const SCHEMA = `CREATE TABLE IF NOT EXISTS accounts AS
  WITH RECURSIVE n(id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM n LIMIT 200)
  SELECT id, json_object('balance', iif(id = 100, '${BALANCE}', '5 euros'), 'pad', hex(zeroblob(100))) AS doc FROM n`
export const SUMMARY = "SELECT count(*), sum(doc ->> 'balance') FROM accounts"
/** With the row that each case adds. */
export const SOUND = [201, 199 * 5 + 2 * 1_100]
/** A replica that cannot start is replaced after three minutes. */
const HEALING_MS = 420_000

const first = (folder: string, pattern: RegExp): string =>
  join(folder, readdirSync(folder).find((name) => pattern.test(name)) ?? 'missing')

/** Each kind of file that a replica has, from its directory. */
export const FILES = {
  'SQLite file': (at: string) => join(at, 'rqlite/db.sqlite'),
  snapshot: (at: string) => first(join(at, 'rqlite/rsnapshots'), /\.db$/),
  'Raft log': (at: string) => join(at, 'rqlite/raft.db'),
  'meta.json': (at: string) => join(first(join(at, 'rqlite/rsnapshots'), /^[\d-]+$/), 'meta.json'),
  'member.json': (at: string) => join(at, 'member.json'),
  'launch.json': (at: string) => join(at, 'launch.json'),
  'process.json': (at: string) => join(at, 'process.json'),
  'snapshot.synced': (at: string) => join(at, 'snapshot.synced'),
  'launch mark': (at: string) => `${at.replace(/[^/]+$/, 'marks/$&')}.json`,
  'stopped.json': (at: string) => join(at, 'stopped.json'),
  'write-ahead log': (at: string) => join(at, 'rqlite/db.sqlite-wal'),
  'way back': (at: string) => first(at, /^way-back\./),
  certificate: (at: string) => join(at, 'security/node.crt'),
} as const

type File = keyof typeof FILES
const ONLY_AWAKE: readonly File[] = ['write-ahead log', 'way back', 'certificate']

/** One cell of the table. `role` is that of the first damaged replica, in its last run if it sleeps. */
export interface DamageCase {
  readonly file: File
  readonly harm: Harm
  readonly role: 'leader' | 'follower'
  readonly state: 'asleep' | 'awake'
  readonly replicas: 1 | 2
}

/** A cluster, and a client that begins at each of its nodes. */
interface Nodes {
  readonly cluster: TestCluster
  readonly clients: readonly Client[]
}

/** The whole table. */
export const DAMAGE_CASES: readonly DamageCase[] = (Object.keys(FILES) as File[]).flatMap((file) =>
  (['asleep', 'awake'] as const)
    .filter((state) => (state === 'asleep' ? !ONLY_AWAKE.includes(file) : file !== 'stopped.json'))
    .flatMap((state) =>
      (Object.keys(HARMS) as Harm[]).flatMap((harm) =>
        (['leader', 'follower'] as const).flatMap((role) =>
          ([1, 2] as const).map((replicas) => ({ file, harm, role, state, replicas })),
        ),
      ),
    ),
)

/** Makes the database that all cases begin from. */
export const makeTemplate = async (cluster: TestCluster): Promise<void> => {
  await run(cluster, TEMPLATE, SCHEMA)
  await hibernate(cluster, 0, TEMPLATE)
}

/** Plays one case on a database of its own. @param turn decides which use meets the damage first */
export const playDamage = async (nodes: Nodes, one: DamageCase, turn: number): Promise<void> => {
  const { cluster } = nodes
  const database = `case${turn}`
  const victims = await prepare(cluster, database, one)
  for (const victim of victims) HARMS[one.harm](FILES[one.file](directoryOf(cluster, victim, database)), BALANCE)
  const uses = usesOf(nodes, { database, node: victims[0] ?? 0, isAwake: one.state === 'awake' })
  // Two damaged replicas of three may need an operator.
  const inTime = (use: () => Promise<unknown>) =>
    one.replicas === 1 ? retried(database, use) : orRecover(cluster, database, use)
  for (const use of [...uses, ...uses].slice(turn % uses.length).slice(0, uses.length)) await inTime(use)
  await eventually(`${database} has healed`, () => inTime(() => expectHealed(cluster, database)).then(() => true), {
    limitMs: HEALING_MS,
    everyMs: 2_000,
  })
  for (const name of [database, `${database}-branch`, `${database}-restored`])
    await retried(`${name} is deleted`, () => cluster.ask(0, { op: 'delete', database: name }))
}

/** Makes the database of a case. @returns the nodes whose replicas are to be damaged */
export const prepare = async (cluster: TestCluster, database: string, one: DamageCase): Promise<readonly number[]> => {
  await retried(database, () => cluster.ask(0, { op: 'create', database, owner: 'test', from: TEMPLATE, wake: false }))
  if (one.file === 'way back')
    await run(cluster, database, 'UPDATE accounts SET id = id').then(() => sleep(cluster, database))
  const insert = `INSERT INTO accounts SELECT 201, '{"balance":"${BALANCE}"}' WHERE (SELECT count(*) FROM accounts) = 200`
  await run(cluster, database, insert)
  await allActive(cluster, 0, database)
  const leader = await leaderOf(cluster, 0, database)
  const followers = [0, 1, 2].filter((node) => node !== leader)
  const victims = (one.role === 'leader' ? [leader, ...followers] : followers).slice(0, one.replicas)
  if (one.state === 'asleep') await sleep(cluster, database)
  const pathOn = (node: number): string => FILES[one.file](directoryOf(cluster, node, database))
  await eventually(`${database} has the file`, async () => {
    if (victims.every((node) => statSync(pathOn(node)).size > 0)) return true
    // The snapshot for a first backup empties the write-ahead log.
    if (one.file !== 'write-ahead log') return false
    const statements = [{ sql: 'DELETE FROM accounts WHERE id = 201' }, { sql: insert }]
    await cluster.ask(0, { op: 'transaction', database, statements })
    return false
  })
  return victims
}

/** What reads the whole database, or writes where it is damaged. Each goes through the damaged node. */
const usesOf = (
  { cluster, clients }: Nodes,
  { database, node, isAwake }: { database: string; node: number; isAwake: boolean },
) => {
  const client = clients[node] as Client
  const expectSound = async (name: string, at = node): Promise<void> => {
    const { rows } = await cluster.ask(at, {
      op: 'query',
      database: name,
      statement: { sql: SUMMARY },
      consistency: 'strong',
    })
    expect(rows).toEqual([SOUND])
  }
  return [
    // A read of an awake replica is not verified.
    async () => isAwake || expectSound(database),
    async () => {
      await cluster.ask(node, {
        op: 'create',
        database: `${database}-branch`,
        owner: 'test',
        from: database,
        wake: false,
      })
      await expectSound(`${database}-branch`)
    },
    async () => {
      await client.backups.create(database)
      await client.backups.restore(database, { as: `${database}-restored`, wake: false, replace: true })
      await expectSound(`${database}-restored`)
    },
    () =>
      cluster.ask(node, {
        op: 'execute',
        database,
        statement: { sql: "UPDATE accounts SET doc = json_set(doc, '$.seen', 1) WHERE id >= 100" },
      }),
    () => scrub(cluster, database),
  ]
}

/** All three replicas sleep with sound rows, in their SQLite files and in their snapshots. */
export const expectHealed = async (cluster: TestCluster, database: string): Promise<void> => {
  await cluster.ask(0, { op: 'wake', database })
  const { replicas } = await cluster.ask(0, { op: 'status', database })
  if (replicas.some(({ status }) => status !== 'active')) await allActiveSoon(cluster, database)
  await sleep(cluster, database)
  expect(await scrub(cluster, database)).toMatchObject({ sound: 3 })
  expect(await placedOn(cluster, 0, database)).toEqual([0, 1, 2])
  for (const node of [0, 1, 2])
    for (const file of ['SQLite file', 'snapshot'] as const) {
      const path = FILES[file](directoryOf(cluster, node, database))
      const copy = new DatabaseSync(`${pathToFileURL(path)}?immutable=1`, { readOnly: true, returnArrays: true })
      const found = [copy.prepare(SUMMARY).get(), copy.prepare('PRAGMA integrity_check').get()]
      copy.close()
      expect(found).toEqual([SOUND, ['ok']])
    }
}

const allActiveSoon = (cluster: TestCluster, database: string): Promise<unknown> =>
  eventually(
    `all replicas of ${database} are active`,
    async () => (await cluster.ask(0, { op: 'wake', database })).replicas.every(({ status }) => status === 'active'),
    { limitMs: 10_000, everyMs: 500 },
  )

const orRecover = (cluster: TestCluster, database: string, use: () => Promise<unknown>): Promise<unknown> =>
  eventually(
    `${database} serves`,
    () =>
      use().then(
        () => true,
        async (error: { code?: string }) => {
          if (error.code === undefined) throw error
          await cluster
            .ask(0, { op: 'recover', database, confirm: database }, { timeoutMs: 40_000 })
            .catch(() => undefined)
          return false
        },
      ),
    { limitMs: HEALING_MS, everyMs: 1_000, mayRetry: () => false },
  )

/** Scrubs one database on all nodes, as an operator would. */
export const scrub = async (cluster: TestCluster, database: string) => {
  const operator = () => ({ credential: operatorToken(cluster) })
  const { id } = await cluster.ask(0, { op: 'scrub', name: `${cluster.app}_${database}` }, operator())
  return eventually(`the scrub of ${database} has ended`, async () =>
    (await cluster.ask(0, { op: 'scrubStatus' }, operator())).requested.find(
      (one) => one.id === id && one.state === 'ended',
    ),
  )
}

const sleep = async (cluster: TestCluster, database: string): Promise<void> => {
  await hibernate(cluster, 0, database)
  const hasRecord = (node: number): boolean => existsSync(FILES['stopped.json'](directoryOf(cluster, node, database)))
  if ([0, 1, 2].every(hasRecord)) return
  // On a busy machine, a replica can miss the end of its run.
  await allActiveSoon(cluster, database)
  await sleep(cluster, database)
}

const run = (cluster: TestCluster, database: string, sql: string): Promise<void> =>
  retried(sql, () => cluster.ask(0, { op: 'execute', database, statement: { sql } }))

/** The directory of a replica. */
export const directoryOf = (cluster: TestCluster, node: number, database: string): string =>
  join(nodeAt(cluster, node).dataDir, `${cluster.app}_${database}`)
