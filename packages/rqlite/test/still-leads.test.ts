import { afterEach, beforeAll, expect, test } from '@jest/globals'
import type { RqliteBinary } from '../src/index.js'
import { eventually } from './support/eventually.js'
import { createHostBench, type HostBench, NAME } from './support/host-bench.js'
import { binaryUnderTest } from './support/rqlited.js'

let binary: RqliteBinary
let bench: HostBench

beforeAll(async () => {
  binary = await binaryUnderTest()
})
afterEach(() => bench.dispose())

test('a replica knows that it still leads, until it has no majority any more', async () => {
  bench = await createHostBench(binary)
  const hosts = await bench.cluster()
  const views = await Promise.all(hosts.map(({ host }) => host.view(NAME)))
  const term = views[0]?.term ?? 0
  const leads = (index: number, of = term): Promise<boolean> | undefined =>
    hosts[index]?.host.get(NAME)?.stillLeads?.(of)
  const leader = views.findIndex((view) => view?.isLeader)
  const followers = [0, 1, 2].filter((index) => index !== leader)

  await eventually('it leads', async () => (await leads(leader)) === true)
  expect(await leads(leader, term + 1)).toBe(false)
  for (const follower of followers) expect(await leads(follower)).toBe(false)

  for (const follower of followers) await hosts[follower]?.host.halt(NAME)
  await eventually('it leads no more', async () => (await leads(leader)) === false)
})
