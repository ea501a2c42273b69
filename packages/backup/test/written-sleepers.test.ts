import { beforeEach, expect, test } from '@jest/globals'
import { DATABASE, DAY_MS, HOUR_MS, signal } from './support/backup-node.js'
import { useHistoryWorld } from './support/history-world.js'
import { QUIET_MS } from './support/model/history-network.js'

const world = useHistoryWorld()
const { ranges, images, restored } = world

beforeEach(() => {
  world.net.createsByFiles = true
})

const write = (): number => world.net.write({ asDelta: true })
const restart = (): void => world.net.usePacks(true)
const backups = async (): Promise<number> => (await world.net.node().list(DATABASE, signal)).length

test('the writer stores each delta at the next tick, and a quiet sleeper costs no read', async () => {
  const { net } = world
  await net.pass(2_000)
  net.database()
  await net.pass(2_000)
  const [first, atMs] = [write(), net.nowMs]
  await net.tick()
  const second = write()
  await net.tick()
  expect([ranges(), await restored(atMs), await restored()]).toEqual([['1-1', '2-3', '4-4'], first, second])

  for (const durationMs of [QUIET_MS, HOUR_MS]) await net.pass(durationMs)
  const calls: string[] = []
  net.before = (call) => calls.push(call)
  await net.pass(HOUR_MS)
  expect([calls, net.database().run]).toEqual([[], 0])
})

test.each([0, 1])(
  'after a restart, the store gets the deltas of the sleep after run %d, and later an image',
  async (run) => {
    const { net } = world
    write()
    if (run > 0) net.sleep()
    for (const durationMs of [2_000, QUIET_MS, HOUR_MS]) await net.pass(durationMs)
    await net.node().backUpNow(DATABASE, { signal })
    const [last, before] = [write(), await images()]
    restart()
    await net.pass(2_000)
    expect([await restored(), await images()]).toEqual([last, before])
    await net.pass(DAY_MS)
    expect(await images()).toBe(before + 1)
  },
)

test('without a history, a written sleeper is copied each interval and at its rest, and not after a restart', async () => {
  const { net } = world
  net.keepsHistory = false
  restart()
  net.database()
  await net.pass(2_000)
  const [before, copies] = [await backups(), [] as string[]]
  for (let minute = 0; minute < 62; minute += 1) {
    write()
    await net.pass(60_000)
  }
  expect(await backups()).toBe(before + 1)
  const last = write()
  await net.pass(QUIET_MS)
  expect([await backups(), await restored()]).toEqual([before + 2, last])

  restart()
  net.before = (call) => copies.push(call)
  for (const durationMs of [2_000, HOUR_MS]) await net.pass(durationMs)
  expect(copies).toEqual([])
})
