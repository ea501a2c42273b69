import { mkdir, readdir, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises'
import { request } from 'node:https'
import { join } from 'node:path'
import { afterEach, expect, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { beginLog } from '../src/internals/first-snapshot.js'
import { replicaFiles } from '../src/internals/replica-files.js'
import { writeCurrentTerm } from '../src/internals/rewrite-raft-log.js'
import { keepVoter } from '../src/internals/voters-on-disk.js'
import { eventually } from './support/eventually.js'
import { addressOf, createHostBench, type HostBench, NAME, type TestHost } from './support/host-bench.js'
import { mountPowerDisk } from './support/power-disk.js'
import { cutDuring } from './support/power-switch.js'
import { ask, clientOf, directoryOf, table, write } from './support/replica-rows.js'
import { binaryUnderTest } from './support/rqlited.js'

const SEED = '5eed'.repeat(8)
const binary = await binaryUnderTest()

let bench: HostBench
afterEach(() => bench.dispose())

const hostsOf = async (count: number, places = {}): Promise<[TestHost, ...TestHost[]]> => {
  bench = await createHostBench(binary, places)
  return (await bench.hosts(count)) as [TestHost, ...TestHost[]]
}

/** A file with a rollback journal, and one row of this size. */
const seedOn = async ({ dataDir }: TestHost, bytes: number): Promise<string> => {
  await mkdir(join(dataDir, 'seeds'), { recursive: true })
  const path = join(dataDir, 'seeds', `${SEED}.sqlite`)
  const file = new DatabaseSync(path)
  file.exec(`CREATE TABLE t (id INTEGER PRIMARY KEY, v DEFAULT 1000000); INSERT INTO t(v) VALUES (zeroblob(${bytes}))`)
  file.close()
  return path
}

const writeAll = (hosts: readonly TestHost[], { seed = '', withPorts = false, isChecked = true, name = NAME } = {}) => {
  const assigned = ({ assignment }: TestHost) => (withPorts ? assignment : { ...assignment, httpPort: 0, raftPort: 0 })
  const voters = hosts.map(({ assignment }, at) => ({ id: assignment.raftId, address: `127.0.0.${at + 1}:0` }))
  const written = hosts.map((test) => {
    test.seed = { byFiles: true, replicas: hosts.map(assigned), ...(seed && { seed }) }
    const decree = { ...test.decree, ...test.seed }
    return test.host.newReplicas.write({ name, decree, assignment: assigned(test), voters, isChecked })
  })
  return Promise.all(written)
}

const wake = async (hosts: readonly TestHost[]): Promise<void> => {
  const voters = hosts.map((test) => ({ id: test.assignment.raftId, address: addressOf(test) }))
  await Promise.all(hosts.map((test) => test.bring({ kind: 'restart', voters })))
}

test.each([
  ['a small file', 10, false],
  ['a large file', 2_000_000, true],
])('replicas of %s sleep with the same content, and two of three wake as a cluster', async (_, bytes, withPorts) => {
  const hosts = await hostsOf(3)
  await seedOn(hosts[0], bytes)
  const records = await writeAll(hosts, { seed: SEED, withPorts })
  expect(await Promise.all(hosts.map(({ host }) => host.stopRecord(NAME)))).toEqual(records)
  const files = await Promise.all(hosts.map(({ host }) => readFile(host.file(NAME), 'base64')))
  expect(new Set(files).size).toBe(1)
  await wake(hosts.slice(1))
  for (const test of hosts.slice(1)) {
    expect(await ask(test, 'SELECT length(v) FROM t', 'none')).toBe(bytes)
    // rqlited changes this file in place, so neither the database nor a way back may share it.
    expect((await stat(join(directoryOf(test), 'rqlite/rsnapshots/1-1-0.db'))).nlink).toBe(1)
  }
})

test('a replica refuses a large file from a sender without a certificate', async () => {
  const [one, two] = (await hostsOf(2)) as [TestHost, TestHost]
  const { assignment } = two
  const decree = { ...two.decree, seed: SEED, replicas: [one.assignment, assignment] }
  two.host.newReplicas.write({ name: NAME, decree, assignment, voters: [], isChecked: true }).catch(() => undefined)
  await eventually('it listens', () => two.host.dial('127.0.0.1', assignment.raftPort))
  const refused = new Promise((resolve) => {
    const options = { host: '127.0.0.1', port: assignment.raftPort, method: 'PUT', rejectUnauthorized: false }
    request(options, ({ statusCode }) => resolve(statusCode))
      .once('error', ({ message }) => resolve(message))
      .end('rows of a stranger')
  })
  expect(await refused).toMatch(/certificate required|hang up|reset/)
})

test('without its file no database begins, not even an empty one', async () => {
  const [one] = await hostsOf(1)
  await expect(writeAll([one], { seed: SEED, isChecked: false })).rejects.toThrow(`there is no seed ${SEED}`)
  expect(await one.host.stopRecord(NAME)).toBeUndefined()
})

test('a truncated replica is not the source of a copy', async () => {
  const [one] = await hostsOf(1)
  await seedOn(one, 10)
  await writeAll([one], { seed: SEED })
  const sleeper = { name: NAME, clusterId: one.decree.clusterId, run: 0, raftId: one.assignment.raftId }
  await one.host.newReplicas.copies.check(sleeper)
  await truncate(one.host.file(NAME), 4_096)
  await expect(one.host.newReplicas.copies.check(sleeper)).rejects.toThrow('incomplete')
})

test('a first leader that was stopped before it sent an entry follows the next leader', async () => {
  const hosts = await hostsOf(3)
  const [one, two, three] = hosts as [TestHost, TestHost, TestHost]
  await writeAll(hosts)
  // As the only voter in its snapshot, the first replica appends entries that reach no other.
  const meta = join(directoryOf(one), 'rqlite/rsnapshots/1-1-0/meta.json')
  const withAllVoters = await readFile(meta)
  await keepVoter(directoryOf(one), { id: 'one', address: addressOf(one) })
  await wake([one])
  await one.host.halt(NAME)
  await writeFile(meta, withAllVoters)
  const voters = hosts.map((test) => ({ id: test.assignment.raftId, address: addressOf(test) }))
  await Promise.all([two, three].map((test) => beginLog(directoryOf(test))))
  await Promise.all([two, three].map((test) => writeCurrentTerm(directoryOf(test), 5)))
  await Promise.all([two, three].map((test) => test.bring({ kind: 'restart', voters })))
  await clientOf(two).execute([{ sql: 'CREATE TABLE t AS SELECT 7' }], { forward: true })
  await one.bring({ kind: 'restart', voters })
  await eventually('it has the write', async () => (await ask(one, 'SELECT * FROM t', 'none')) === 7)
})

test('an empty replica survives a power cut, takes a write, sleeps and wakes', async () => {
  // Where the machine allows no mounts, the power stays on.
  const disk = await mountPowerDisk()
  const [one] = await hostsOf(1, disk && { one: disk.path })
  try {
    const [record] = await writeAll([one])
    if (disk !== undefined) await cutDuring({ test: one, disk }, { isAt: () => false }, async () => undefined)
    expect(await one.host.stopRecord(NAME)).toEqual(record)
    await wake([one])
    await table(one)
    await write(one, 1)
    expect(await one.host.sleep(NAME, { run: 1 })).toBeDefined()
    await wake([one])
    expect(await ask(one, 'SELECT count(*) FROM t')).toBe(1)
  } finally {
    await one.host.halt(NAME)
    await disk?.dispose()
  }
})

test('a foreign file that rqlited cannot open is refused, although its header names the same SQLite', async () => {
  const [one] = await hostsOf(1)
  const path = await seedOn(one, 1)
  const file = Buffer.from((await readFile(path, 'latin1')).replace('1000000', '1x00000'), 'latin1').fill(2, 18, 20)
  const version = String(binary.sqliteVersion)
    .split('.')
    .reduce((sum, part) => 1_000 * sum + Number(part), 0)
  file.writeUInt32BE(version, 96)
  await writeFile(path, file)
  await expect(writeAll([one], { seed: SEED, isChecked: false })).rejects.toThrow('unrecognized token')
  expect(await one.host.stopRecord(NAME)).toBeUndefined()
})

test.each(['member', 'data'] as const)('a replica that has lost its %s is not written again (I6)', async (part) => {
  const [one] = await hostsOf(1)
  await seedOn(one, 1)
  await writeAll([one], { seed: SEED })
  await rm(replicaFiles(directoryOf(one))[part], { recursive: true })
  await one.bring({ kind: 'restart' }, 'lost')
  expect(one.host.get(NAME)).toBeUndefined()
})

test('a successor takes the name of its database without a start, also twice', async () => {
  const [one] = await hostsOf(1)
  const [record] = await writeAll([one], { name: `${NAME}.next` })
  for (const _ of [1, 2]) await one.host.newReplicas.rename({ name: NAME, clusterId: one.decree.clusterId })
  expect(await one.host.stopRecord(NAME)).toEqual(record)
  expect(await readdir(one.dataDir)).toEqual([NAME])
})
