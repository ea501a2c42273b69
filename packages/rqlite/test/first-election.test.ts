import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, expect, test } from '@jest/globals'
import { isWrittenBy } from '../src/host/seeds/open-alone.js'
import { addressOf, createHostBench, type HostBench, NAME, type TestHost } from './support/host-bench.js'
import { binaryUnderTest } from './support/rqlited.js'

const SEED = '5eed'.repeat(8)
/** Followers with these times elect no leader by themselves before a test is over. */
const PATIENT = {
  ...{ heartbeatMs: 300_000, electionMs: 300_000, leaderLeaseMs: 300_000 },
  ...{ joinIntervalMs: 50, joinLimitMs: 10_000 },
}

let bench: HostBench
afterEach(() => bench.dispose())

test.each([
  ['this SQLite', true, (file: Buffer) => file],
  ['another SQLite', false, (file: Buffer) => file.fill(1, 99, 100).fill(0, 98, 99)],
  ['this SQLite with a rollback journal', false, (file: Buffer) => file.fill(1, 18, 20)],
])('a database from a file of %s has a leader without waiting for an election', async (_, isTrusted, change) => {
  const binary = await binaryUnderTest()
  bench = await createHostBench(binary, {}, {}, PATIENT)
  const [maker, one, two, three] = (await bench.hosts(4)) as [TestHost, TestHost, TestHost, TestHost]
  await maker.bring({ kind: 'bootstrap' })
  await maker.host.get(NAME)?.client.execute([{ sql: 'CREATE TABLE t AS SELECT 7 AS a' }])
  await maker.host.sleep(NAME, { run: 1 })
  const file = join(one.dataDir, 'seeds', `${SEED}.sqlite`)
  await mkdir(join(one.dataDir, 'seeds'), { recursive: true })
  await writeFile(file, change(await readFile(maker.host.file(NAME))))
  expect(await isWrittenBy(binary, file)).toBe(isTrusted)

  const hosts = [one, two, three]
  for (const host of hosts) host.seed = { seed: SEED, replicas: hosts.map(({ assignment }) => assignment) }
  const joins = { kind: 'join', addresses: [addressOf(one)] } as const
  await Promise.all([one.bring({ kind: 'bootstrap' }), two.bring(joins), three.bring(joins)])
  const reply = await one.host.get(NAME)?.client.query([{ sql: 'SELECT a FROM t' }], { level: 'strong' })
  expect(reply?.results[0]?.rows).toEqual([[7]])
})
