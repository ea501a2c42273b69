import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, expect, test } from '@jest/globals'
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

test('a database from a file has a leader without waiting for an election', async () => {
  const binary = await binaryUnderTest()
  bench = await createHostBench(binary, {}, {}, PATIENT)
  const [maker, one, two, three] = (await bench.hosts(4)) as [TestHost, TestHost, TestHost, TestHost]
  await maker.bring({ kind: 'bootstrap' })
  await maker.host.get(NAME)?.client.execute([{ sql: 'CREATE TABLE t AS SELECT 7 AS a' }])
  await maker.host.sleep(NAME, { run: 1 })
  const file = join(one.dataDir, 'seeds', `${SEED}.sqlite`)
  await mkdir(join(one.dataDir, 'seeds'), { recursive: true })
  await writeFile(file, await readFile(maker.host.file(NAME)))

  const hosts = [one, two, three]
  for (const host of hosts) host.seed = { seed: SEED, replicas: hosts.map(({ assignment }) => assignment) }
  const joins = { kind: 'join', addresses: [addressOf(one)] } as const
  await Promise.all([one.bring({ kind: 'bootstrap' }), two.bring(joins), three.bring(joins)])
  const reply = await one.host.get(NAME)?.client.query([{ sql: 'SELECT a FROM t' }], { level: 'strong' })
  expect(reply?.results[0]?.rows).toEqual([[7]])
})
