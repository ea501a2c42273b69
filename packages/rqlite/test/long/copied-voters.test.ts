import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { StopRecord } from '@dbcluster/protocol'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import type { RqliteClient } from '../../src/index.js'
import { replicaFiles } from '../../src/internals/replica-files.js'
import { eventually } from '../support/eventually.js'
import { addressOf, createHostBench, type HostBench, NAME, type TestHost } from '../support/host-bench.js'
import { binaryUnderTest } from '../support/rqlited.js'

let bench: HostBench
beforeEach(async () => {
  bench = await createHostBench(await binaryUnderTest())
})
afterEach(() => bench.dispose())

const clientOf = ({ host }: TestHost): RqliteClient => host.get(NAME)?.client as RqliteClient
const sleeperOf = ({ decree, assignment }: TestHost) => ({
  name: NAME,
  clusterId: decree.clusterId,
  run: 1,
  raftId: assignment.raftId,
})

test('after a copy, a survivor refuses the replaced voter, and serves with the newcomer', async () => {
  const [leaver, survivor, absent, newcomer] = (await bench.hosts(4)) as [TestHost, TestHost, TestHost, TestHost]
  await leaver.bring({ kind: 'bootstrap' })
  for (const one of [survivor, absent]) await one.bring({ kind: 'join', addresses: [addressOf(leaver)] })
  await clientOf(leaver).execute([{ sql: 'CREATE TABLE t (a)' }, { sql: 'INSERT INTO t VALUES (1)' }])
  const { lastLogIndex: lastIndex, term: oldTerm } = await clientOf(leaver).status()
  const { copies } = survivor.host.newReplicas
  await expect(copies.check(sleeperOf(survivor))).rejects.toThrow('no stop record')
  const [stopped] = await Promise.all([survivor, absent].map(({ host }) => host.sleep(NAME, { run: 1, lastIndex })))
  await leaver.host.halt(NAME)

  expect(await copies.check(sleeperOf(survivor))).toBe(oldTerm)
  writeFileSync(replicaFiles(join(absent.dataDir, NAME)).snapshotUnsynced, '{}')
  await expect(absent.host.newReplicas.copies.check(sleeperOf(absent))).rejects.toThrow('no finished snapshot')
  const { decree } = newcomer
  const from = { source: survivor.assignment.peerId, stopped: stopped as StopRecord, recovery: 0, decree }
  const other = { ...sleeperOf(newcomer), ...from, stopped: { ...from.stopped, checksum: 1 } }
  await expect(newcomer.host.newReplicas.copies.fetch(other)).rejects.toThrow('checksum of their source')
  await newcomer.host.newReplicas.copies.fetch({ ...sleeperOf(newcomer), ...from })
  const history = await newcomer.host.logs.read(NAME, { afterIndex: 0, maxBytes: 100_000 })
  expect(history?.entries).toHaveLength(1)

  const voters = [survivor, absent, newcomer].map((one) => ({ id: one.assignment.raftId, address: addressOf(one) }))
  for (const one of [survivor, newcomer]) one.copied = { term: oldTerm + 100, recovery: 0, voters }
  for (const one of [survivor, leaver]) one.start({ kind: 'restart' })
  const refusal = /rejecting (pre-)?vote request since node is not in configuration/
  const { log } = replicaFiles(join(survivor.dataDir, NAME))
  await eventually('the survivor refuses its vote', () => existsSync(log) && refusal.test(readFileSync(log, 'utf8')))
  expect((await clientOf(survivor).status()).term).toBeGreaterThanOrEqual(oldTerm + 100)

  await newcomer.bring({ kind: 'restart' })
  const { results } = await clientOf(newcomer).query([{ sql: 'SELECT a FROM t' }], { level: 'none' })
  expect(results[0]?.rows).toEqual([[1]])

  // A later start does not bring the voters of the copy back.
  await survivor.host.removeVoter(NAME, absent.assignment.raftId)
  await survivor.bring({ kind: 'restart' })
  expect((await clientOf(survivor).status()).voters).toHaveLength(2)
})
