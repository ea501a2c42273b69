import { randomBytes } from 'node:crypto'
import { stat } from 'node:fs/promises'
import { afterEach, expect, test } from '@jest/globals'
import { BoltFile } from '../src/internals/bolt-file.js'
import { raftLogEnd, raftLogFile, raftLogSize } from '../src/internals/raft-log.js'
import { eventually } from './support/eventually.js'
import { addressOf, createHostBench, type HostBench, NAME, type TestHost } from './support/host-bench.js'
import { ask, clientOf, directoryOf, isWholeAfterRestart, table, write } from './support/replica-rows.js'
import { binaryUnderTest } from './support/rqlited.js'

const binary = await binaryUnderTest()
const MIB = 1024 * 1024

let bench: HostBench
afterEach(() => bench.dispose())

/** Each request puts about 150 KB into the log. Random text does not compress. */
const send = async (to: TestHost, sql: string, count: number): Promise<void> => {
  const params = [randomBytes(150_000).toString('base64')]
  for (let at = 0; at < count; at += 1) await clientOf(to).execute([{ sql, params }])
}

const fileBytes = async (of: TestHost): Promise<number> => (await stat(raftLogFile(directoryOf(of)))).size

/** The term and the last vote, which Raft must never forget. */
const votesOf = (of: TestHost): Promise<Record<string, string>> =>
  BoltFile.read(raftLogFile(directoryOf(of)), async (file) => {
    const votes: Record<string, string> = {}
    for await (const { key, value } of file.entries((await file.buckets()).get('conf')))
      votes[key.toString()] = value.toString('hex')
    return votes
  })

test('the log of a running replica is shortened by its bytes, also if its entries change nothing', async () => {
  bench = await createHostBench(binary, {}, { lookMs: 50, logBytes: MIB })
  const [one] = (await bench.hosts(1)) as [TestHost]
  await one.bring({ kind: 'bootstrap' })
  await table(one)
  await write(one, 50)
  await send(one, 'DELETE FROM t WHERE v = ?', 40)
  await eventually('the log is short', async () => (await raftLogSize(directoryOf(one))).bytes < 2 * MIB)
  expect((await raftLogSize(directoryOf(one))).entries).toBeGreaterThan(1)
  await isWholeAfterRestart(one, 50)
})

test('sleep frees the space of the log, and the replica goes on from the same vote and entry', async () => {
  bench = await createHostBench(binary)
  const [one, two] = (await bench.hosts(2)) as [TestHost, TestHost]
  await one.bring({ kind: 'bootstrap' })
  await table(one)
  await send(one, 'REPLACE INTO t VALUES (1, ?)', 15)
  expect(await fileBytes(one)).toBeGreaterThan(2 * MIB)
  const { lastLogIndex } = await clientOf(one).status()
  const votes = await votesOf(one)
  expect(votes).toHaveProperty('CurrentTerm')

  expect(await one.host.sleep(NAME, { run: 1 })).toMatchObject({ lastIndex: lastLogIndex })
  expect(await fileBytes(one)).toBeLessThan(MIB / 4)
  expect(await raftLogEnd(directoryOf(one))).toBe(lastLogIndex)
  expect(await votesOf(one)).toEqual(votes)

  await one.bring({ kind: 'restart' })
  await write(one, 2)
  await isWholeAfterRestart(one, 3)
  // A member that lacks the freed entries gets the snapshot.
  await two.bring({ kind: 'join', addresses: [addressOf(one)] })
  await eventually('it has all rows', async () => (await ask(two, 'SELECT count(*) FROM t', 'none')) === 3)
})
