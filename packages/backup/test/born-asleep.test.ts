import { beforeEach, expect, test } from '@jest/globals'
import { DATABASE, HOUR_MS, NETWORK, signal } from './support/backup-node.js'
import { useHistoryWorld } from './support/history-world.js'

const world = useHistoryWorld()
const { ranges, images, restored, setStoreDown } = world

beforeEach(() => {
  world.net.createsByFiles = true
})

const gaps = async (): Promise<unknown> => {
  const backups = await world.net.node().list(DATABASE, signal)
  return world.net.node().historyReader.gaps({ network: NETWORK, database: DATABASE, backups }, signal)
}

test('the writes before the first image of a database that began empty can be undone', async () => {
  const { net } = world
  const [first, atMs] = [net.write(), net.nowMs]
  net.write()
  await net.tick()
  expect([ranges()[0], await restored(atMs), await gaps()]).toEqual(['1-3', first, []])
  expect(await net.restore(undefined, { before: { generation: 1, recovery: 0, index: 2 } })).toMatchObject({
    content: 0,
  })
})

test('no node reads a replica whose first file is stored', async () => {
  const { net } = world
  await net.tick()
  await net.replace(7)
  // Otherwise the nodes would copy the generation before it.
  await net.node().purge(DATABASE, { through: 1, signal })
  const calls: string[] = []
  net.before = (call) => calls.push(call)
  for (const durationMs of [2_000, HOUR_MS]) await net.pass(durationMs)
  expect([calls, await images(), await restored()]).toEqual([[], 1, 7])
})

test.each([0, 7])(
  'the first file %d reaches a store that was down, without its first node or a wake',
  async (content) => {
    const { net } = world
    setStoreDown(true)
    net.database().beginFrom(content)
    await net.pass(2_000)
    net.stop(2)
    setStoreDown(false)
    await net.pass(HOUR_MS)
    expect([net.database().run, await images(), await restored()]).toEqual([0, 1, content])
    const [first, atMs] = [net.write(), net.nowMs]
    net.write()
    await net.tick()
    expect([await restored(atMs), await gaps()]).toEqual([first, []])
  },
)
