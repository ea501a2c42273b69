import { describe, expect, test } from '@jest/globals'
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
