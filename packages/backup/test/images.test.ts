import { describe, expect, test } from '@jest/globals'
import { HistoryStore } from '../src/history/history-store.js'
import { isImageDue, NO_GROWTH } from '../src/history/write/image-plan.js'
import { DATABASE, DAY_MS, HOUR_MS, NETWORK, signal } from './support/backup-node.js'
import { useHistoryWorld } from './support/history-world.js'
import type { HistoryNetwork } from './support/model/history-network.js'

const world = useHistoryWorld()
const { ranges, images, restored, setStoreDown } = world

const writeAndTick = async (): Promise<HistoryNetwork> => {
  world.net.write()
  await world.net.tick()
  return world.net
}

const cleanAfter = async (days: number): Promise<void> => {
  world.net.nowMs += days * DAY_MS
  await world.net.node(1).deleteExpired(signal)
}

describe('an image', () => {
  test('is made of a new database, and again after its first write', async () => {
    const { net } = world
    net.read()
    await net.tick()
    await net.tick()
    expect(await images()).toBe(1)
    for (let write = 0; write < 3; write += 1) await writeAndTick()
    expect((await net.node().list(DATABASE, signal)).map(({ note }) => note?.isEmpty)).toEqual([true, false])
  })

  test.each(['awake', 'asleep'])('is made a day after the first write, and never without one: %s', async (state) => {
    const net = await writeAndTick()
    const passDay = async (): Promise<readonly number[]> => {
      if (state === 'asleep') net.sleep()
      await net.pass(2_000)
      await net.pass(23 * HOUR_MS)
      const early = await images()
      await net.pass(2 * HOUR_MS)
      return [early, await images()]
    }
    expect(await passDay()).toEqual([1, 1])
    net.write()
    expect(await passDay()).toEqual([1, 2])
    expect(await passDay()).toEqual([2, 2])
  })

  test.each<[string, (net: HistoryNetwork) => unknown]>([
    ['a recovery', (net) => net.recover()],
    ['a change of SQLite', (net) => [Object.assign(net, { sqliteVersion: '3.50.0' }), net.start(0)]],
    ['a cut that took only reads', (net) => [net.read(), net.snapshot({ ignoresHolds: true })]],
    ['16 MiB of writes', (net) => net.write({ bytes: 16 * 1024 * 1024 })],
  ])('is made after %s, once', async (_, cause) => {
    const net = await writeAndTick()
    cause(net)
    await net.tick()
    expect(await images()).toBe(2)
    await net.tick()
    expect(await images()).toBe(2)
  })

  test.each([
    [{ writes: 999_999 }, 0, false],
    [{ writes: 1_000_000 }, 0, true],
    [{ bytes: 2 ** 25 }, 2 ** 26, false],
    [{ bytes: 2 ** 26 }, 2 ** 26, true],
    [{ silentSegments: 1_000 }, 0, true],
  ])('after %j on a file of %d bytes is due: %s', (growth, fileBytes, isDue) => {
    const image = { id: '', takenAtMs: 0, settings: '', sqliteVersion: '3', fileBytes }
    const rules = { source: { sqliteVersion: '3' }, settingsIntervalMs: 0, nowMs: () => 5 }
    expect(isImageDue({ ...image, growth: { ...NO_GROWTH, ...growth } }, {}, rules)).toBe(isDue)
  })

  test.each(['awake', 'asleep'])('brings new settings to the store: %s', async (state) => {
    const net = await writeAndTick()
    if (state === 'asleep') net.sleep()
    await net.pass(2_000)
    net.database().settings = { read_only: true }
    await net.pass(state === 'asleep' ? 60_000 : 4_000)
    const last = await net.node().catalog().latest({ database: DATABASE, generation: 1 }, signal)
    expect(last?.record).toMatchObject({ settings: { read_only: true }, sqlite_version: '3.45.1' })
  })

  test('waits for the interval if settings change again and again', async () => {
    const net = await writeAndTick()
    for (let size = 1; size <= 15; size += 1) {
      net.database().settings = { max_size: size }
      await net.pass(4_000)
    }
    const catalog = net.node().catalog()
    expect(await catalog.list(DATABASE, signal)).toHaveLength(10)
    await net.pass(HOUR_MS)
    const last = await catalog.latest({ database: DATABASE, generation: 1 }, signal)
    expect(last?.record.settings).toEqual({ max_size: 15 })
  })

  test('on request is stored for an unchanged file only if the history has a gap', async () => {
    const net = await writeAndTick()
    const isNew = async (): Promise<boolean> => (await net.node().backUpNow(DATABASE, { signal })).isNew
    expect(await isNew()).toBe(false)
    net.read()
    net.snapshot({ ignoresHolds: true })
    expect(await isNew()).toBe(true)
  })

  test('that has left the store is made again', async () => {
    const net = await writeAndTick()
    world.store.entries.delete(world.store.keys('.gz')[0] ?? '')
    await net.node().deleteExpired(signal)
    await net.tick()
    expect(await restored()).toBe(net.database().contentAt())
  })

  test('that cannot be made is late', async () => {
    const { net } = world
    net.before = (call) => call === 'copy' && Promise.reject(new Error('no room'))
    await writeAndTick()
    await net.pass(2 * HOUR_MS)
    expect(net.node().status()).toMatchObject({ failing: 1, lateMs: 2 * HOUR_MS, history: { lagMs: 0 } })
  })
})

describe('the cleaning', () => {
  /** Images on day 0 and day 1, and a last write that only a segment has. */
  const twoImages = async () => {
    const net = await writeAndTick()
    await writeAndTick()
    await net.tick(DAY_MS)
    const content = net.write()
    await net.tick()
    expect(ranges()).toEqual(['1-5', '6-6', '7-7'])
    return { net, content }
  }

  test('keeps the newest image from before the window and all that follows it, for ever', async () => {
    const { content } = await twoImages()
    await cleanAfter(5.9)
    expect(ranges()).toEqual(['1-5', '6-7'])
    await cleanAfter(0.2)
    expect(ranges()).toEqual(['5-5', '6-7'])
    await cleanAfter(1)
    expect([ranges(), await images()]).toEqual([['7-7'], 2])
    await cleanAfter(1_000)
    expect([ranges(), await images(), await restored()]).toEqual([['7-7'], 1, content])
  })

  test('keeps the segments before a damaged image', async () => {
    await twoImages()
    const key = world.store.keys('.gz').at(-1) ?? ''
    world.store.entries.set(key, Buffer.alloc(world.store.entries.get(key)?.length ?? 0))
    await cleanAfter(10)
    expect(ranges()).toEqual(['5-5', '6-7'])
  })

  test('leaves no segment that a new leader would store again', async () => {
    const net = await writeAndTick()
    await cleanAfter(8)
    net.elect(1)
    await writeAndTick()
    expect(ranges()).toEqual(['5-6'])
  })

  test('keeps the last writes before a recovery as long as a backup', async () => {
    const { net } = await twoImages()
    net.recover()
    await net.tick()
    await cleanAfter(29)
    expect(ranges()).toEqual(['7-7'])
    await cleanAfter(2)
    expect(ranges()).toEqual([])
  })

  test('deletes the history of a deleted database with its last backup', async () => {
    const { net, content } = await twoImages()
    net.delete()
    await cleanAfter(0)
    await cleanAfter(29)
    expect(await restored()).toBe(content)
    await cleanAfter(2)
    expect([ranges(), world.store.keys()]).toEqual([[], []])
  })
})

describe('a purge', () => {
  const storedIndexes = async (): Promise<readonly number[]> => {
    const segments = new HistoryStore(world.store)
    const indexes: number[] = []
    for (const timeline of await segments.timelines({ network: NETWORK, database: DATABASE }, signal))
      for (const name of await segments.segments(timeline, 0, signal))
        indexes.push(...(await segments.get(name, signal)).map(({ index }) => index))
    return indexes
  }

  test('leaves one image, is no gap, and no node stores the past again', async () => {
    const net = await writeAndTick()
    net.delete()
    await net.pass(2_000)
    await writeAndTick()
    net.write()
    expect(await net.node().purge(DATABASE, { signal })).toEqual({ backups: 3, segments: 2 })
    for (const id of [0, 1, 2]) net.start(id)
    net.elect(1)
    const content = net.write()
    await net.pass(2_000)
    await net.pass(HOUR_MS)
    const backups = await net.node().list(DATABASE, signal)
    expect([ranges(), backups.length, await restored()]).toEqual([['7-8'], 1, content])
    expect(await net.node().historyReader.gaps({ network: NETWORK, database: DATABASE, backups }, signal)).toEqual([])
  })

  test('keeps only the later writes of a segment that reaches beyond its image', async () => {
    const net = await writeAndTick()
    net.write()
    net.before = (call) => call === 'read' && net.database().writes.length < 3 && net.write()
    await net.node().purge(DATABASE, { signal })
    expect([await storedIndexes(), await restored()]).toEqual([[7], net.database().contentAt()])
  })

  test('of a deleted database leaves nothing, although nodes still have its replicas', async () => {
    const net = await writeAndTick()
    net.write()
    net.delete()
    expect(await net.node(2).purge(DATABASE, { signal })).toEqual({ backups: 1, segments: 1 })
    for (const id of [0, 1]) net.start(id)
    await net.pass(2_000)
    await net.pass(HOUR_MS)
    expect([ranges(), world.store.keys()]).toEqual([[], [expect.stringMatching(/\.purged$/)]])
  })

  test('on another node also binds the last leader, which has not stored its rest yet', async () => {
    const net = await writeAndTick()
    net.write()
    net.delete()
    await net.node(2).purge(DATABASE, { signal })
    await net.pass(2_000)
    expect(ranges()).toEqual([])
    await writeAndTick()
    net.write()
    net.sleep()
    await net.node(2).purge(DATABASE, { signal })
    await net.pass(2_000)
    expect(ranges()).toEqual([])
  })

  test('that was interrupted is completed by the cleaning', async () => {
    const net = await writeAndTick()
    net.write()
    world.store.after = ({ key }) => key.endsWith('.purged') && setStoreDown(true)
    await expect(net.node().purge(DATABASE, { signal })).rejects.toMatchObject({ code: 'BACKUP_STORE_FAILED' })
    setStoreDown(false)
    await cleanAfter(0)
    expect([ranges(), await images()]).toEqual([[], 1])
  })

  test('is refused by a follower, and deletes nothing', async () => {
    const net = await writeAndTick()
    await expect(net.node(1).purge(DATABASE, { signal })).rejects.toMatchObject({ code: 'NOT_REPLICA' })
    expect(ranges()).toHaveLength(2)
  })
})
