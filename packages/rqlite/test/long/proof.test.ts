import { execFileSync } from 'node:child_process'
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import type { HostedReplica, RqliteResult } from '../../src/index.js'
import { newestSnapshotName } from '../../src/internals/snapshot-files.js'
import { recordEntry, sumOf, valueOfEntry } from '../../src/proof/proof-table.js'
import { eventually } from '../support/eventually.js'
import { createHostBench, type HostBench, NAME, type TestHost } from '../support/host-bench.js'
import { binaryUnderTest } from '../support/rqlited.js'

let bench: HostBench
let hosts: readonly [TestHost, TestHost, TestHost]
let leader: TestHost
let followers: readonly [TestHost, TestHost]

const replica = ({ host }: TestHost): HostedReplica => host.get(NAME) as HostedReplica
const findLeader = async (among: readonly TestHost[] = hosts): Promise<TestHost> => {
  let found: TestHost | undefined
  await eventually('there is a leader', async () => {
    for (const one of among) if ((await replica(one).client.status()).isLeader) found = one
    return found !== undefined
  })
  return found as TestHost
}
const write = async (sql: string, signal?: AbortSignal): Promise<RqliteResult['error']> => {
  const options = { transaction: true, proof: {}, ...(signal && { signal }) }
  const statements = [{ sql }, { sql: 'PRAGMA application_id=1' }]
  return (await replica(leader).client.execute(statements, options)).at(-1)?.error
}
const ids = async (one: TestHost): Promise<unknown> => {
  const { results } = await replica(one).client.query([{ sql: 'SELECT id FROM t ORDER BY id' }], { level: 'none' })
  return results[0]?.rows.flat()
}
const applied = async (...some: readonly TestHost[]): Promise<void> => {
  const { fsmIndex } = await replica(leader).client.status()
  for (const one of some)
    await eventually('it is applied', async () => (await replica(one).client.status()).fsmIndex >= fsmIndex)
}
/** From now on, the process fails to write {@link LARGE}. Its log and its small writes still fit. */
const limit = (one: TestHost): void => void execFileSync('prlimit', [`--pid=${replica(one).pid}`, '--fsize=2000000:'])
/** Takes the next free id, so it reaches the limit even if another write has overtaken it. */
const LARGE = 'INSERT INTO t VALUES (NULL, zeroblob(3000000))'
const failures = ({ told }: TestHost): readonly string[] =>
  told.flatMap(({ what, detail }) => (what === 'failed' || what === 'lost' ? `${what}: ${detail}` : []))
const copy = (one: TestHost): Promise<string> => one.host.readFile(NAME, async () => 'copied')

/** Restarts replicas when they fail, as their nodes would, until one leads with a proved file. */
const electProved = async (among: readonly TestHost[] = followers): Promise<void> => {
  const known = new Map(among.map((one) => [one, 0]))
  await eventually('a leader has a proved file', async () => {
    for (const one of among) {
      if (failures(one).length > (known.get(one) ?? 0)) one.start({ kind: 'restart' })
      known.set(one, failures(one).length)
      leader = one
      if (
        await one.host
          .get(NAME)
          ?.proof?.settle()
          .then(
            () => true,
            () => false,
          )
      )
        return true
    }
    return false
  })
}

beforeEach(async () => {
  const timing = {
    heartbeatMs: 2_000,
    electionMs: 2_000,
    leaderLeaseMs: 2_000,
    joinIntervalMs: 100,
    joinLimitMs: 60_000,
  }
  bench = await createHostBench(await binaryUnderTest(), {}, { lookMs: 3_600_000 }, timing)
  hosts = await bench.cluster()
  leader = await findLeader()
  followers = hosts.filter((one) => one !== leader) as [TestHost, TestHost]
  await write('CREATE TABLE t(id INTEGER PRIMARY KEY, v)')
  await write('INSERT INTO t VALUES (1, 0)')
})
afterEach(() => bench.dispose())

test('writes that fail everywhere, run side by side or are cancelled leave each replica proved', async () => {
  const keys = Array.from({ length: 120 }, (_, at) => 1 + (at % 50))
  const errors = await Promise.all(keys.map((key) => write(`INSERT INTO t VALUES (${key}, 0)`)))
  expect(errors.filter((error) => error === undefined)).toHaveLength(49)
  const cancel = new AbortController()
  const cancelled = [60, 61, 62].map((key) => write(`INSERT INTO t VALUES (${key}, 0)`, cancel.signal))
  cancel.abort()
  await Promise.allSettled(cancelled)
  expect(await write('INSERT INTO t VALUES (1, 0)')).toMatchObject({ code: 'SQLITE_CONSTRAINT_UNIQUE' })
  await applied(...followers)
  expect(await Promise.all(hosts.map(copy))).toEqual(['copied', 'copied', 'copied'])
  expect(hosts.flatMap(failures)).toEqual([])
})

test('a follower that has missed a write gives no copy and no snapshot, and has the write after its restart', async () => {
  const [one, two] = followers
  limit(one)
  limit(two)
  expect([await write(LARGE), await write('INSERT INTO t VALUES (3, 0)')]).toEqual([undefined, undefined])
  await applied(one, two)
  expect(await ids(one)).toEqual([1, 3])
  const snapshot = await newestSnapshotName(join(two.dataDir, NAME))
  await expect(copy(one)).rejects.toMatchObject({ code: 'DATABASE_UNAVAILABLE' })
  expect(await two.host.sleep(NAME, { run: 1 })).toBeUndefined()
  expect(await newestSnapshotName(join(two.dataDir, NAME))).toEqual(snapshot)
  await eventually('it has stopped', () => failures(one).length > 0)
  expect(failures(one)).toEqual([expect.stringMatching(/^failed: the replica may lack a write/)])
  await Promise.all(followers.map((each) => each.bring({ kind: 'restart' })))
  expect(await Promise.all(followers.map(ids))).toEqual([
    [1, 2, 3],
    [1, 2, 3],
  ])
})

test.each([
  ['its proof fails', async () => undefined],
  ['the response is lost', () => Promise.reject(new Error('timed out'))],
])('a follower that misses a write during a snapshot goes back to the state before it, if %s', async (_, respond) => {
  const [one] = followers
  await applied(one)
  const { client, file } = replica(one)
  const snapshot = client.snapshot
  Object.assign(client, {
    snapshot: async (options: object) => {
      limit(one)
      await write(LARGE)
      await applied(one)
      await snapshot(options)
      await respond()
    },
  })
  expect(await one.host.logs.takeImage(NAME, { to: `${file}.image` })).toBeUndefined()
  await one.host.halt(NAME)
  await one.bring({ kind: 'restart' })
  expect(await ids(one)).toEqual([1, 2])
})

test('a replica that loses its way back and its proof during a snapshot starts with that snapshot', async () => {
  const [one] = followers
  const { client, proof, file } = replica(one)
  const directory = join(one.dataDir, NAME)
  await applied(one)
  await one.host.logs.takeImage(NAME, { to: `${file}.first` })
  await write('INSERT INTO t VALUES (2, 0)')
  await applied(one)
  const snapshot = client.snapshot
  Object.assign(client, {
    snapshot: async (options: object) => {
      await snapshot(options)
      for (const name of readdirSync(directory)) if (name.startsWith('way-back.')) rmSync(join(directory, name))
      Object.assign(proof ?? {}, { findMiss: () => Promise.reject(new Error('the disk is full')) })
    },
  })
  expect(await one.host.logs.takeImage(NAME, { to: `${file}.second` })).toBeUndefined()
  await one.host.halt(NAME)
  // With the mark, the replica would refuse to start after a reboot.
  expect(readdirSync(directory)).not.toContain('snapshot.unsynced')
  await one.bring({ kind: 'restart' })
  expect([await ids(one), await copy(one)]).toEqual([[1, 2], 'copied'])
})

test('an acknowledged write outlives its leader, although both followers have missed it', async () => {
  for (const one of followers) limit(one)
  expect(await write(LARGE)).toBeUndefined()
  await applied(...followers)
  await leader.host.halt(NAME)
  await electProved()
  expect(await ids(leader)).toEqual([1, 2])
})

test('a new leader accepts a failure that no leader has confirmed, once it has failed again in a new process', async () => {
  // As if the leader had died between the write and its claim.
  const sum = sumOf([valueOfEntry(1), valueOfEntry(2)])
  const proof = recordEntry({ origin: 0xccccccc, number: 3, open: 3, sum })
  await replica(leader).client.execute([{ sql: 'INSERT INTO t VALUES (1, 0)' }, proof], { transaction: true })
  await applied(...followers)
  await leader.host.halt(NAME)
  await electProved()
  expect(failures(leader).length).toBeGreaterThan(0)
  expect(await ids(leader)).toEqual([1])
})

test('a leader that fails to apply a write stops, and acknowledges no write behind it', async () => {
  limit(leader)
  const outcomes = await Promise.all(
    [LARGE, 'INSERT INTO t VALUES (2, 0)'].map((sql) => write(sql).catch((error) => error)),
  )
  await eventually('it has stopped', () => failures(leader).length > 0)
  await electProved(hosts)
  const { results } = await replica(leader).client.query([{ sql: 'SELECT length(v) FROM t WHERE id = 2' }], {
    level: 'none',
  })
  // The small write is acknowledged only if it came first.
  if (outcomes[1] === undefined) expect(results[0]?.rows).toEqual([[1]])
  expect(outcomes[0]).toBeDefined()
})
