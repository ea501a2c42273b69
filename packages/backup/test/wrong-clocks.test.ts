import { describe, expect, test } from '@jest/globals'
import { lastWriteOf, parseSegmentName } from '../src/history/segment-name.js'
import { DATABASE, HOUR_MS, signal } from './support/backup-node.js'
import { useHistoryWorld } from './support/history-world.js'
import { FAR_MS } from './support/model/clocks.js'

const world = useHistoryWorld()

const shift = (id: number, skewMs: number): void => {
  world.net.clocks.skewsMs[id] = skewMs
  world.net.clocks.exchange()
}

/** Writes, and returns the state with a moment at which the database had it. */
const write = (): { readonly content: number; readonly atMs: number } => {
  const content = world.net.write()
  return { content, atMs: world.net.nowMs }
}

describe.each([FAR_MS, -FAR_MS, -HOUR_MS])('a leader whose clock is off by %d ms', (skewMs) => {
  test.each([0, 1])('loses no backup and no moment, when node %d stores its writes', async (shipper) => {
    const { net } = world
    const states = [write()]
    await net.tick()
    shift(0, skewMs)
    states.push(write(), write())
    net.elect(shipper)
    await net.tick()
    net.sleep()
    await net.node(0).backUpNow(DATABASE, { signal })
    const backups = await net.node().list(DATABASE, signal)
    for (const id of [0, 1, 2]) net.start(id)
    for (const id of [0, 1, 2]) await net.node(id).deleteExpired(signal)
    await net.pass(2_000)
    expect(await net.node().list(DATABASE, signal)).toEqual(backups)
    for (const { content, atMs } of states) expect(await net.restore(atMs)).toMatchObject({ content, notes: [] })
    expect(net.warnings).toEqual([])
  })

  test('makes a restore say so, if no running node has seen that clock', async () => {
    const { net } = world
    const before = write()
    await net.tick()
    shift(0, skewMs)
    const { content, atMs } = write()
    shift(0, 0)
    for (const id of [0, 1, 2]) net.start(id)
    await net.tick()
    const notes = [expect.stringContaining('a wrong clock has dated writes')]
    expect(await net.restore(atMs)).toMatchObject({ content: before.content, notes })
    expect(await net.restore(net.nowMs)).toMatchObject({ content })
  })
})

const WRONG_CLOCK = [expect.stringMatching(/^a wrong clock (has|may have) dated/)]

/** All nodes stop, and only nodes 0 and 1 start. Neither can tell which of their clocks is right. */
const startTwo = (wrong: number, skewMs: number): void => {
  const { net } = world
  for (const id of [2, 1, 0]) net.nodes.delete(id)
  net.nowMs += 120_000
  net.clocks.skewsMs[wrong] = skewMs
  for (const id of [0, 1]) net.start(id)
}

describe.each([
  [0, HOUR_MS],
  [1, FAR_MS],
  [0, -HOUR_MS],
  [1, -FAR_MS],
])('after a start of only two nodes, of which node %d is off by %d ms', (wrong, skewMs) => {
  test('each restore is right or has a note, and the present has all writes', async () => {
    const { net } = world
    const states: ReturnType<typeof write>[] = []
    const writeTwice = async (): Promise<void> => {
      for (const _ of [1, 2]) {
        states.push(write())
        await net.pass(5_000)
      }
    }
    const expectNoticed = async (): Promise<void> => {
      for (const { content, atMs } of states) {
        const restored = await net.restore(atMs)
        if (restored?.content !== content) expect(restored?.notes).toEqual(expect.arrayContaining(WRONG_CLOCK))
      }
    }
    await writeTwice()
    startTwo(wrong, skewMs)
    // Segments without writes must not end a replay either.
    for (const _ of [1, 2]) await net.node(0).shipNow(net.read().name, signal)
    await writeTwice()
    await net.node(0).backUpNow(DATABASE, { signal })
    await expectNoticed()
    net.start(2)
    await net.pass(5_000)
    expect(await world.restored(net.nowMs)).toBe(states.at(-1)?.content)
    await writeTwice()
    for (const pauseMs of [0, 2 * HOUR_MS]) {
      await net.pass(pauseMs)
      await expectNoticed()
      for (const { content, atMs } of states.slice(-2)) expect(await world.restored(atMs)).toBe(content)
    }
  })

  test('no name of a segment dates a write too early, and not each write makes an image due', async () => {
    const { net } = world
    write()
    await net.pass(5_000)
    startTwo(wrong, skewMs)
    write()
    for (const _ of [1, 2]) await net.pass(5_000)
    const images = await world.images()
    const { atMs } = write()
    for (const _ of [1, 2]) await net.pass(5_000)
    const name = parseSegmentName(world.store.segments().sort().at(-1) ?? '')
    expect(name && lastWriteOf(name)?.throughMs).toBeGreaterThanOrEqual(atMs - 10)
    expect(await world.images()).toBe(images)
  })
})

test('a restore says that a replacement may have happened, if a guessed time has dated it', async () => {
  const { net } = world
  const before = write()
  await net.pass(5_000)
  startTwo(0, HOUR_MS)
  await net.pass(5_000)
  await net.replace(7)
  await net.pass(5_000)
  const atMs = net.nowMs
  net.start(2)
  shift(0, 0)
  for (const _ of [1, 2]) await net.pass(2 * HOUR_MS)
  expect((await net.restore(atMs))?.notes.join()).toContain('a wrong clock')
  expect(await net.restore(before.atMs)).toMatchObject({ content: before.content, notes: [] })
})

test('a write that a slow clock has dated before any node knew the time is not restored too early', async () => {
  const { net } = world
  write()
  await net.pass(5_000)
  startTwo(0, -60_000)
  const { content, atMs } = write()
  await net.pass(5_000)
  write()
  shift(0, 0)
  await net.pass(5_000)
  const restored = await net.restore(atMs)
  if (restored?.content !== content) expect(restored?.notes).toEqual(WRONG_CLOCK)
})

test('a write in the first segment is not dated long before the write that it follows', async () => {
  const { net } = world
  const { content, atMs } = write()
  shift(0, -HOUR_MS)
  write()
  shift(0, 0)
  for (const id of [0, 1, 2]) net.start(id)
  await net.pass(5_000)
  expect(await world.restored(atMs)).toBe(content)
})

describe('a name that is used again beside a wrong clock', () => {
  /** No running node has seen the clock that dates the first write of the second database. */
  const reuse = async (skewMs: number) => {
    const { net } = world
    const first = write()
    await net.pass(5_000)
    await net.pass(600_000)
    const livingAtMs = net.nowMs - 60_000
    net.delete()
    await net.pass(60_000)
    shift(0, skewMs)
    const second = write()
    shift(0, 0)
    for (const id of [0, 1, 2]) net.start(id)
    for (const _ of [1, 2]) await net.pass(5_000)
    return { first: { ...first, atMs: livingAtMs }, second }
  }

  test('does not give the rows of the next owner for a moment before the deletion', async () => {
    const { first } = await reuse(-HOUR_MS)
    expect(await world.net.restore(first.atMs)).toMatchObject({ content: first.content, notes: WRONG_CLOCK })
  })

  test('says that the next database may have existed', async () => {
    const { second } = await reuse(HOUR_MS)
    expect((await world.net.restore(second.atMs))?.notes).toEqual(expect.arrayContaining(WRONG_CLOCK))
  })

  test('says so too if the first segment of the deleted database has no certain time', async () => {
    const { net } = world
    shift(2, -HOUR_MS)
    write()
    net.delete()
    const { atMs } = write()
    for (const id of [0, 1, 2]) net.start(id)
    for (const _ of [1, 2]) await net.pass(2 * HOUR_MS)
    expect((await net.restore(atMs))?.notes).toEqual(expect.arrayContaining(WRONG_CLOCK))
  })

  test.each<[string, () => unknown]>([
    ['created again', () => [world.net.delete(), write()]],
    ['replaced', () => world.net.replace(77)],
  ])('is noticed if it was %s while no node knew the time', async (_, change) => {
    const { net } = world
    write()
    await net.pass(5_000)
    startTwo(0, HOUR_MS)
    await change()
    for (const _ of [1, 2]) await net.pass(5_000)
    net.start(2)
    expect((await net.restore(net.nowMs))?.notes).toEqual(expect.arrayContaining(WRONG_CLOCK))
  })
})

test('a purge beside a fast clock begins no lineage after a restart', async () => {
  const { net } = world
  shift(0, 30_000)
  write()
  await net.tick()
  await net.node(0).purge(DATABASE, { signal })
  shift(0, 0)
  net.nowMs += 30_000
  for (const id of [0, 1, 2]) net.start(id)
  await net.pass(5_000)
  expect(net.warnings).toEqual([])
})

test('an image is not dated before its last write by a clock within the tolerance', async () => {
  const { net } = world
  net.write()
  await net.tick()
  shift(1, -900)
  const { content, atMs } = write()
  net.write()
  net.sleep()
  await net.tick(100)
  await net.node(0).shipNow(DATABASE, signal)
  await net.node(1).backUpNow(DATABASE, { signal })
  expect(await net.restore(atMs)).toMatchObject({ content })
})
