import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { Stamper } from '../src/schemas/stamper.js'

const NODES = ['a', 'b', 'c']

beforeEach(() => void jest.useFakeTimers())
afterEach(() => void jest.useRealTimers())

const recordOf = (status: string, runs: readonly number[]) => ({
  name: 'app_one',
  decree: { clusterId: 'id', generation: 1, replicas: NODES.map((peerId) => ({ peerId })) },
  schema: { generation: 1, stamp: 'known' },
  replicas: Object.fromEntries(NODES.map((node, at) => [node, { value: { clusterId: 'id', status, run: runs[at] } }])),
})

/** Whether a node reads the schema after its replica has fallen asleep. */
const checks = async (peerId: string, connected: readonly string[], runs: readonly number[]): Promise<boolean> => {
  const record = recordOf('stopped', runs)
  const ofFile = jest.fn(() => 'known')
  const lease = async () => ({ released: { aborted: false } })
  const stamper = new Stamper({
    coordinator: { level: 6, database: () => record },
    network: { peerId, connectedPeers: () => connected },
    databases: { writerOf: () => undefined, running: () => undefined, get: () => ({ lease }) },
    stamps: { ofFile },
  } as never)
  stamper.start()
  for (const change of [recordOf('active', runs), record]) stamper.onRecordChanged(change as never)
  await jest.advanceTimersByTimeAsync(1_000)
  stamper.stop()
  return ofFile.mock.calls.length > 0
}

test.each([
  ['the first replica checks', 'a', ['b', 'c'], [2, 2, 2], true],
  ['the second one does not', 'b', ['a', 'c'], [2, 2, 2], false],
  ['the second one checks if the first is down', 'b', ['c'], [2, 2, 2], true],
  ['the second one checks if the first has missed the run', 'b', ['a', 'c'], [1, 2, 2], true],
])('when a database falls asleep, %s', async (_, peerId, connected, runs, expected) => {
  expect(await checks(peerId, connected, runs)).toBe(expected)
})
