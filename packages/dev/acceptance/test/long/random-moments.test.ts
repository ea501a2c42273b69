import { createHash } from 'node:crypto'
import type { Client, Database } from '@dbcluster/client'
import {
  eventually,
  halfInTurn,
  PLAYS_ALL,
  REPEAT,
  signalProcess,
  startTestCluster,
  type TestCluster,
} from '@dbcluster/testkit'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { allActive, hibernate } from '../support/asleep.js'
import { chanceFrom, pick } from '../support/chance.js'
import { dump, type Read } from '../support/dump.js'
import { hasImage, now } from '../support/history/moments.js'
import { RandomWrites, SCHEMA } from '../support/history/random-writes.js'
import { createSwitchedStore, type SwitchedStore } from '../support/history/switched-store.js'
import { killAll, leaderOf, nodeAt, settledOn } from '../support/placement.js'
import { replicasOf } from '../support/rqlite-view.js'

const SEED = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)
/** The beginning and the faults themselves make 13, or 15 with all variants. */
const MOMENTS = PLAYS_ALL ? 15 + 11 * REPEAT : 20
const SLOW_RESTORE_MS = 20_000
const database = 'shop'

/** A time between two writes, and the hash of what the live database held then. */
interface Moment {
  readonly what: string
  readonly at: string
  readonly hash: string
}

const chance = chanceFrom(SEED)
const writes = new RandomWrites(chance)
const moments: Moment[] = []
/** Around the recovery: the last state that was stored, one that never was, and the state of the next image. */
let loss: { readonly stored: Moment; readonly lost: Moment; readonly recovered: Moment }
let restores = 0
let store: SwitchedStore
let cluster: TestCluster
let client: Client
let db: Database

const print = (line: string): unknown => process.stderr.write(`${line}\n`)

beforeAll(async () => {
  print(`DBCLUSTER_TEST_SEED=${SEED}`)
  store = await createSwitchedStore()
  cluster = await startTestCluster({ gateway: false, sets: [store.set] })
  client = cluster.client()
  db = await client.database(database)
  await db.transaction(SCHEMA)
})
afterAll(async () => {
  await cluster?.stop()
  await store.remove()
})

const runningNode = (): number => cluster.nodes.findIndex(({ running }) => running)

/** A REAL stays a number. As text it has fewer digits while rqlited answers in place of a killed node. */
const exactly = (column: string): string => `iif(typeof(${column}) = 'real', ${column}, quote(${column}))`

/** It uses only queries, and no code of backups. */
const hashOf = (name: string): Promise<string> => {
  const read: Read = async (sql) =>
    (await cluster.ask(runningNode(), { op: 'query', database: name, statement: { sql }, consistency: 'strong' })).rows
  return eventually(`${name} is read`, async () =>
    createHash('sha256')
      .update(`${await dump(read, exactly)}\n${await read('PRAGMA user_version')}`)
      .digest('hex'),
  )
}

/** The time is just after the last write or just before the next one, so a restore that is off in either direction differs. */
const observe = async (what: string): Promise<Moment> => {
  const [early, hash, late] = [await now(), await hashOf(database), await now()]
  return { what, hash, at: pick(chance, [early, late]).toISOString() }
}

/** The last write always succeeds, so no two rounds end in the same state. */
const write = async (): Promise<void> => {
  for (let left = chance.integer(2, 5); left > 0; left -= 1) await writes.send(db)
  await eventually('a write succeeds', () => db.execute("INSERT INTO audit (what) VALUES ('round')"))
}

const rounds = async (what: string, count = 1): Promise<void> => {
  for (let left = count; left > 0; left -= 1) {
    await write()
    moments.push(await observe(what))
  }
}

const healed = async (): Promise<void> => {
  await Promise.all(cluster.nodes.filter(({ running }) => !running).map((node) => node.start()))
  await cluster.settled()
  await settledOn(cluster, database, { nodes: [0, 1, 2], ask: 0 })
  await allActive(cluster, 0, database)
}

const amidWrites = async (fault: (leader: number) => unknown): Promise<void> => {
  const leader = await leaderOf(cluster, 0, database)
  const sent = [writes.send(db), writes.send(db), writes.send(db)]
  await Promise.race(sent)
  await Promise.all([fault(leader), ...sent])
  await rounds('just after a fault')
  await healed()
}

const killRqlited = (): Promise<void> =>
  amidWrites((leader) => {
    for (const one of replicasOf(cluster, database)) if (one.node === leader) signalProcess(one, 'SIGKILL')
  })
const killNode = (): Promise<void> => amidWrites((leader) => nodeAt(cluster, leader).kill('SIGKILL'))
const killMachine = (): Promise<void> => amidWrites((leader) => killAll(nodeAt(cluster, leader)))
const makeImage = (): Promise<unknown> => amidWrites(() => client.backups.create(database))

const sleep = async (): Promise<void> => {
  await write()
  const hash = await hashOf(database)
  await hibernate(cluster, 0, database)
  moments.push({ what: 'asleep', at: (await now()).toISOString(), hash })
}

/** The replicas keep their logs, so this leaves no gap, also across a sleep and an election. */
const loseStore = (): Promise<void> =>
  store.downDuring(async () => {
    const failures = (): number =>
      cluster.nodes.flatMap(({ output }) => output.match(/The history could not be stored/g) ?? []).length
    const before = failures()
    await rounds('without the store', 2)
    await eventually('a node misses the store', () => failures() > before, { everyMs: 200 })
    await killRqlited()
    await sleep()
    await rounds('without the store', 2)
  })

/** The store is down meanwhile, so that the gap certainly has writes. */
const recover = async (): Promise<void> => {
  const survivor = chance.integer(0, 2)
  await write()
  const stored = await observe('before the gap')
  await eventually('the store has all writes', () => cluster.ask(0, { op: 'shipHistory', database }))
  const lost = await store.downDuring(async () => {
    await write()
    const moment = await observe('in the gap')
    await write()
    await Promise.all(cluster.nodes.filter(({ index }) => index !== survivor).map(killAll))
    const order = { op: 'recover', database, confirm: database } as const
    await eventually('it is recovered', async () => (await cluster.ask(survivor, order)).recovered, { everyMs: 200 })
    return moment
  })
  await healed()
  await hasImage(cluster, database, 1)
  loss = { stored, lost, recovered: await observe('after the gap') }
}

/** What a restore gives for a moment: its hash, and the time that it claims. */
const restore = async ({ what, at }: Moment): Promise<Moment> => {
  restores += 1
  const [as, node, beganMs] = [`restored-${restores}`, restores % cluster.nodes.length, Date.now()]
  const { reached, notes } = await client.backups.restore(database, { at, as })
  const tookMs = Date.now() - beganMs
  if (tookMs > SLOW_RESTORE_MS) print(`slow restore: ${as} took ${tookMs} ms from ${new Date(beganMs).toISOString()}`)
  const hash = await hashOf(as)
  await cluster.ask(node, { op: 'delete', database: as })
  return { what, at: String(reached?.time), hash, ...(notes && { notes }) }
}

test('a random workload runs through kills, sleeps, a recovery, and a store that is down', async () => {
  const faults = [killRqlited, killNode, killMachine, sleep, makeImage, loseStore, recover]
  if (PLAYS_ALL) faults.push(killRqlited, sleep)
  await rounds('at the beginning', 2)
  await hasImage(cluster, database)
  while (faults.length > 0) {
    const [fault = sleep] = faults.splice(chance.integer(0, faults.length - 1), 1)
    await fault()
    await rounds(`after ${fault.name}`, REPEAT)
    await healed()
  }
  await rounds('at the end', MOMENTS - moments.length)
  print(`requests: ${JSON.stringify(writes.outcomes)}`)
  expect(Object.keys(writes.outcomes)).toEqual(
    expect.arrayContaining(['ok', 'SQLITE_CONSTRAINT_CHECK', 'SQLITE_CONSTRAINT_FOREIGNKEY']),
  )
})

test('restores to those moments equal what the database held then', async () => {
  expect(new Set(moments.map(({ hash }) => hash)).size).toBe(MOMENTS)
  const chosen = halfInTurn(moments)
  const restored: Moment[] = []
  for (let from = 0; from < chosen.length; from += 2)
    restored.push(...(await Promise.all(chosen.slice(from, from + 2).map(restore))))
  expect(restored).toEqual(chosen)
})

test('only the recovery leaves a gap: a moment in it fails and names the borders, which can be restored', async () => {
  const { damaged, gaps = [] } = await client.backups.check(database)
  expect({ damaged, gaps }).toEqual({ damaged: [], gaps: [{ from: expect.any(String), to: expect.any(String) }] })
  const [from, to] = [String(gaps[0]?.from), String(gaps[0]?.to)]
  expect(moments.filter(({ at }) => from < at && at < to)).toEqual([])
  await expect(restore(loss.lost)).rejects.toMatchObject({
    code: 'HISTORY_GAP',
    message: expect.stringContaining(`from ${from} to ${to}`),
    details: { from, to },
  })
  const borders = [
    { ...loss.stored, at: from },
    { ...loss.recovered, at: to },
  ]
  expect(await Promise.all(borders.map(restore))).toEqual(borders)
})
