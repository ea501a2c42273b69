import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { raftLogEnd } from '../src/internals/raft-log.js'
import { createHostBench, type HostBench, NAME } from './support/host-bench.js'
import { binaryUnderTest } from './support/rqlited.js'

let bench: HostBench
beforeEach(async () => {
  bench = await createHostBench(await binaryUnderTest())
})
afterEach(() => bench.dispose())

test.each([3, 600])('the end of a log with %d writes is found on disk as rqlited told it', async (writes) => {
  const [one] = await bench.hosts(1)
  if (one === undefined) throw new Error('one was asked for')
  await one.bring({ kind: 'bootstrap' })
  const client = one.host.get(NAME)?.client
  await client?.execute([{ sql: 'CREATE TABLE t (a)' }])
  for (let write = 0; write < writes; write += 1)
    await client?.execute([{ sql: 'INSERT INTO t VALUES (randomblob(900))' }])
  const view = await one.host.view(NAME)
  await one.host.halt(NAME)
  expect(await raftLogEnd(join(one.dataDir, NAME))).toBe(view?.lastLogIndex)
})
