import { afterEach, beforeAll, expect, test } from '@jest/globals'
import type { ReplicaTiming } from '../src/arguments/timing.js'
import type { ReplicaStart, RqliteBinary } from '../src/index.js'
import { addressOf, createHostBench, type HostBench, NAME, type TestHost } from './support/host-bench.js'
import { binaryUnderTest } from './support/rqlited.js'

/** Followers with these times elect no leader by themselves before a test is over. */
const PATIENT: ReplicaTiming = {
  ...{ heartbeatMs: 300_000, electionMs: 300_000, leaderLeaseMs: 300_000 },
  ...{ joinIntervalMs: 50, joinLimitMs: 10_000 },
}

let binary: RqliteBinary
let bench: HostBench

beforeAll(async () => {
  binary = await binaryUnderTest()
})
afterEach(() => bench.dispose())

const backWith = (hosts: readonly TestHost[]): ReplicaStart => ({
  kind: 'restart',
  voters: hosts.map((host) => ({ id: host.assignment.raftId, address: addressOf(host) })),
})

test('a new cluster, and one that starts again, have a leader without waiting for an election', async () => {
  bench = await createHostBench(binary, {}, {}, PATIENT)
  const hosts = await bench.cluster()
  const [one, two, three] = hosts
  // The leader last. One that stops earlier would hand its role over, and the others would vote.
  for (const { host } of [three, two, one]) await host.halt(NAME)
  two.rank = 0
  // The third is not needed.
  await Promise.all([one, two].map((host) => host.bring(backWith(hosts))))
  await three.bring(backWith(hosts))
})

test('a replica that comes back to a leader does not depose it', async () => {
  bench = await createHostBench(binary)
  const hosts = await bench.cluster()
  const [one, , three] = hosts
  await three.host.halt(NAME)
  const before = await one.host.view(NAME)
  three.rank = 0
  await three.bring(backWith(hosts))
  expect(await one.host.view(NAME)).toMatchObject({ term: before?.term, isLeader: before?.isLeader })
})
