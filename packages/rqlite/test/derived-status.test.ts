import { afterAll, beforeAll, beforeEach, expect, jest, test } from '@jest/globals'
import { DatabaseSync } from '@photostructure/sqlite'
import { DerivedStatus } from '../src/host/derived-status.js'
import { createHostBench, type HostBench, NAME, type TestHost } from './support/host-bench.js'
import { clientOf, directoryOf, table } from './support/replica-rows.js'
import { binaryUnderTest } from './support/rqlited.js'

let bench: HostBench
let one: TestHost
let file: InstanceType<typeof DatabaseSync>
let status: DerivedStatus
let version = 0

const poll = jest.fn(() => clientOf(one).status())
const readRows = jest.fn((sql: string) => file.prepare(sql).all() as unknown as number[][])
const write = (sql = 'INSERT INTO t(v) VALUES (zeroblob(9000))') =>
  clientOf(one).execute([{ sql }, { sql: `PRAGMA application_id=${++version}` }], { transaction: true })

beforeAll(async () => {
  bench = await createHostBench(await binaryUnderTest(), {}, { lookMs: 3_600_000 })
  one = (await bench.hosts(1))[0] as TestHost
  await one.bring({ kind: 'bootstrap' })
  await table(one)
  file = new DatabaseSync(one.host.file(NAME), { readOnly: true, returnArrays: true })
})
beforeEach(async () => {
  status = new DerivedStatus({ directory: directoryOf(one), readRows })
  await status.get('key', poll)
  await write()
  poll.mockClear()
})
afterAll(async () => {
  file.close()
  await bench.dispose()
})

test('after writes, the files give the status that rqlited gives', async () => {
  for (const between of [write, () => write('INSERT INTO t VALUES (1, 0)'), () => clientOf(one).readThroughRaft()]) {
    await between()
    await write()
    expect(await status.get('key', poll)).toMatchObject({ ...(await clientOf(one).status()) })
  }
  expect(poll).not.toHaveBeenCalled()
})

test('it waits for a file that lags for a moment', async () => {
  readRows.mockReturnValueOnce([[version - 1, 0]])
  expect((await status.get('key', poll)).fsmIndex).toBe((await clientOf(one).status()).fsmIndex)
  expect(poll).not.toHaveBeenCalled()
})

const changeVoters = async (): Promise<void> => {
  await clientOf(one).remove('nobody')
  await write()
}

test.each<[string, string, () => unknown]>([
  ['the leader or the process has changed', 'other', write],
  ['a change of voters lies between two writes', 'key', changeVoters],
  ['the last write has not reached the file', 'key', () => write('INSERT INTO t VALUES (1, 0)')],
  ['the last entry has no version', 'key', () => clientOf(one).readThroughRaft()],
  ['the file cannot be read', 'key', () => readRows.mockImplementationOnce(() => readRows('SELECT nothing'))],
])('it polls once if %s', async (_, key, arrange) => {
  await arrange()
  await status.get(key, poll)
  expect(poll).toHaveBeenCalledTimes(1)
  await write()
  await status.get(key, poll)
  expect(poll).toHaveBeenCalledTimes(1)
})
