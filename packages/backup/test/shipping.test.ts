import { setImmediate as nextTurn } from 'node:timers/promises'
import { encodeMessage } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import { DATABASE, DAY_MS, HOUR_MS, signal } from './support/backup-node.js'
import { useHistoryWorld } from './support/history-world.js'
import { storeIsDown } from './support/memory-store.js'

const world = useHistoryWorld()
const { ranges, images, restored, setStoreDown } = world
const MINUTE_MS = 60_000

const createEvent = () => {
  let resolve = (): void => undefined
  const promise = new Promise<void>((given) => {
    resolve = given
  })
  return { promise, resolve }
}

/** A database with one write, and an image at index 4. */
const begin = async () => {
  const content = world.net.write()
  await world.net.tick()
  expect([ranges(), await images()]).toEqual([['1-3', '4-4'], 1])
  return { net: world.net, content }
}

test('reads make no segment, and the next segment covers their indexes', async () => {
  const { net, content } = await begin()
  net.read(10)
  await net.tick()
  expect(ranges()).toHaveLength(2)
  const betweenMs = net.nowMs
  const later = net.write()
  await net.tick()
  net.read(5_000)
  await net.tick()
  expect(ranges().slice(2)).toEqual(['5-15', '16-5015'])
  expect([await restored(betweenMs), await restored()]).toEqual([content, later])
})

test('a backlog goes in segments of bounded size, each dated by its last entry', async () => {
  const { net } = await begin()
  for (let write = 0; write < 3; write += 1) net.write({ bytes: 3 * 1024 * 1024 })
  let puts = 0
  world.store.before = ({ method }) => {
    if (method === 'put') puts += 1
    if (puts > 2) throw new Error('the disk is full')
  }
  await net.tick()
  setStoreDown(false)
  expect(ranges().slice(2)).toEqual(['5-5', '6-6'])
  expect(await net.restore()).toMatchObject({ timeMs: net.database().writes.at(-2)?.appendedAtMs })
})

test('after a day without the store and a new leader, the history has no gap', async () => {
  const { net } = await begin()
  setStoreDown(true)
  const first = net.write()
  const firstMs = net.nowMs
  await net.tick()
  await net.tick(DAY_MS)
  expect(net.node().status()).toMatchObject({ failing: 1, history: { lagMs: DAY_MS + 2_010 } })
  net.write()
  net.snapshot()
  net.stop(0)
  setStoreDown(false)
  await net.tick()
  expect(ranges()[2]).toBe('5-6')
  expect(await restored(firstMs)).toBe(first)
  expect(net.node(1).status()).toMatchObject({ failing: 0, history: { lagMs: 0, gaps: 0 } })
})

test('a follower stores the writes while the rqlited of a killed node leads', async () => {
  const { net } = await begin()
  net.nodes.delete(0)
  for (let round = 0; round < 2; round += 1) {
    const content = net.write()
    await net.tick(MINUTE_MS / 2)
    await net.tick(MINUTE_MS / 2)
    expect(await restored()).toBe(content)
  }
})

test("a follower leaves a new write to the leader's node, which knows its outcome", async () => {
  const { net } = await begin()
  net.read()
  await net.tick(MINUTE_MS)
  net.nowMs += MINUTE_MS
  net.write()
  await net.node(1).shipDue()
  expect(ranges()).toHaveLength(2)
})

test('all replicas may cut what the store has, and no more', async () => {
  const { net } = await begin()
  net.write()
  await net.tick()
  world.store.before = ({ method }) => {
    if (method === 'put') throw new Error('the store is full')
  }
  net.write()
  await net.tick(MINUTE_MS)
  net.snapshot()
  expect(net.database().replicas.map(({ firstIndex }) => firstIndex)).toEqual([6, 6, 6])
})

test('a cut log is one gap, and an image follows at once', async () => {
  const { net } = await begin()
  net.write()
  const lostMs = net.nowMs
  net.snapshot({ ignoresHolds: true })
  const content = net.write()
  await net.tick()
  await net.tick()
  expect(ranges().slice(2)).toEqual(['6-6', '7-7'])
  expect([net.node().status().history?.gaps, await images(), await restored()]).toEqual([1, 2, content])
  await expect(restored(lostMs)).rejects.toMatchObject({ code: 'HISTORY_GAP' })
})

describe('a leader whose log begins after the stored history', () => {
  /** The store lacks a write and some reads, which only the replicas of these nodes have. The new leader has taken a later write. */
  const leadAsNewcomer = async (...holders: number[]) => {
    const { net } = await begin()
    const early = { content: net.write(), atMs: net.nowMs }
    for (const id of [0, 1, 2]) if (!holders.includes(id)) net.renewReplica(id)
    net.elect(2)
    const late = { content: net.write(), atMs: net.nowMs }
    const expectWhole = async (): Promise<void> => {
      expect([await restored(early.atMs), await restored(late.atMs)]).toEqual([early.content, late.content])
      expect(net.node(2).status().history?.gaps).toBe(0)
    }
    return { net, early, late, expectWhole }
  }

  test('has another node store the entries between, and stores its own writes itself', async () => {
    const { net, expectWhole } = await leadAsNewcomer(1)
    net.stop(0)
    await net.tick()
    await expectWhole()
    expect([ranges().slice(2), await images()]).toEqual([['5-8', '9-11'], 1])
  })

  test('waits for the only node that has them', async () => {
    const { net, expectWhole } = await leadAsNewcomer(0)
    net.stop(0)
    await net.tick()
    await net.tick(MINUTE_MS / 2)
    net.start(0)
    await net.tick()
    await expectWhole()
  })

  test('goes on with a gap and an image if that node stays away for a minute', async () => {
    const { net, early, late } = await leadAsNewcomer(0)
    net.stop(0)
    await net.tick()
    await net.tick(MINUTE_MS)
    expect([net.node(2).status().history?.gaps, await restored()]).toEqual([1, late.content])
    await expect(restored(early.atMs)).rejects.toMatchObject({ code: 'HISTORY_GAP' })
  })

  test.each([false, true])('waits for a node that cannot read its log yet (asleep: %s)', async (isAsleep) => {
    const { net, expectWhole } = await leadAsNewcomer(0)
    if (isAsleep) net.sleep()
    net.start(0)
    net.unreadable.add(0)
    for (let minutes = 0; minutes < 3; minutes += 1) await net.pass(MINUTE_MS)
    net.unreadable.clear()
    net.snapshot()
    await net.tick()
    await expectWhole()
  })

  test('goes on without a node that can never read its log', async () => {
    const { net, late } = await leadAsNewcomer(0)
    net.unreadable.add(0)
    for (let minutes = 0; minutes < 10; minutes += 1) await net.tick(MINUTE_MS)
    expect([net.node(2).status().history?.gaps, await restored()]).toEqual([1, late.content])
  })

  test('waits for as long as the store refuses writes', async () => {
    const { net, expectWhole } = await leadAsNewcomer(1)
    world.store.before = ({ method }) => {
      if (method === 'put') throw storeIsDown()
    }
    for (let minutes = 0; minutes < 12; minutes += 1) await net.tick(MINUTE_MS)
    setStoreDown(false)
    await net.tick(MINUTE_MS)
    await expectWhole()
  })

  test('names a node that alone cannot write to the store, and goes on without it', async () => {
    const { net, late } = await leadAsNewcomer(1)
    net.node(1).fillHistory = () => Promise.reject(storeIsDown())
    net.node(1).shipDue = () => Promise.resolve()
    for (let minutes = 0; minutes < 10; minutes += 1) await net.tick(MINUTE_MS)
    expect([net.node(2).status().history?.gaps, await restored()]).toEqual([1, late.content])
    const waits = net.warnings.filter(({ message }) => message.startsWith('The history waits'))
    expect(waits[0]?.fields).toMatchObject({ database: DATABASE, node: '1', code: 'BACKUP_STORE_FAILED' })
  })

  test('does not count an outage of the store as time that it has waited', async () => {
    const { net, expectWhole } = await leadAsNewcomer(0)
    net.stop(0)
    await net.tick()
    setStoreDown(true)
    await net.tick(HOUR_MS)
    setStoreDown(false)
    await net.tick(MINUTE_MS)
    net.start(0)
    await net.tick()
    await expectWhole()
  })

  test('purges the entries that another node is still storing', async () => {
    const { net } = await begin()
    for (let write = 0; write < 3; write += 1) net.write({ bytes: 3 * 1024 * 1024 })
    const untilIndex = net.database().lastIndex
    for (const id of [0, 2]) net.renewReplica(id)
    net.elect(2)
    const [reached, released] = [createEvent(), createEvent()]
    world.store.before = ({ method, key }) => {
      if (method !== 'put' || !key.startsWith('history/')) return undefined
      reached.resolve()
      return released.promise
    }
    const about = { database: DATABASE, clusterId: net.database().clusterId, recovery: 0 }
    const filling = net.node(1).fillHistory(encodeMessage({ ...about, afterIndex: 4, untilIndex }))
    await reached.promise
    // That node now responds too late.
    net.stop(1)
    await net.node(2).purge(DATABASE, { signal })
    released.resolve()
    await filling
    expect(ranges()).toEqual([])
  })

  test('leaves no gap when its database falls asleep at once', async () => {
    const { net, expectWhole } = await leadAsNewcomer(1)
    net.sleep()
    await net.tick()
    await expectWhole()
  })

  test('leaves no gap when its database is deleted at once', async () => {
    const { net, expectWhole } = await leadAsNewcomer(1)
    net.delete()
    await net.node(2).shipEnded(DATABASE, 1, signal)
    await expectWhole()
  })
})

test('the last leader stores the rest of a database that falls asleep, and no image', async () => {
  const { net } = await begin()
  const content = net.write()
  net.sleep()
  await net.tick()
  expect(ranges().slice(2)).toEqual(['5-6'])
  await net.pass(HOUR_MS)
  await net.pass(HOUR_MS)
  expect([ranges(), await images(), await restored()]).toEqual([['1-6'], 1, content])
  expect([0, 1, 2].map((id) => net.node(id).status().lateMs)).toEqual([0, 0, 0])
})

test('the rest of a sleeping database is stored although no tick has seen its last leader lead', async () => {
  const { net } = await begin()
  net.stop(0)
  const content = net.write()
  net.sleep()
  await net.tick()
  await net.tick()
  expect([ranges().slice(2), await restored()]).toEqual([['5-6'], content])
})

test('a restarted node of a later rank stores the rest when the others are away', async () => {
  const { net } = await begin()
  const content = net.write()
  net.sleep()
  for (const id of [0, 2]) net.stop(id)
  net.start(1)
  await net.pass(MINUTE_MS)
  expect(ranges()).toHaveLength(2)
  await net.pass(20 * MINUTE_MS)
  expect([ranges()[2], await images(), await restored()]).toEqual(['5-6', 1, content])
})

test('the last writes of a deleted database are stored', async () => {
  const { net } = await begin()
  const content = net.write()
  const betweenMs = net.nowMs
  net.write()
  net.delete()
  await net.tick()
  expect([ranges()[2], await restored(betweenMs)]).toEqual(['5-6', content])
})

test("a follower's node stores them if the leader's node is down", async () => {
  const { net } = await begin()
  net.write()
  net.delete()
  net.stop(0)
  await net.tick()
  expect(ranges()[2]).toBeUndefined()
  await net.tick(10_000)
  expect(ranges()[2]).toBe('5-5')
})

test('shipEnded stores them at once, also when the name has a new database', async () => {
  const { net } = await begin()
  net.write()
  net.delete()
  net.write()
  expect(await net.node().shipEnded(DATABASE, 2, signal)).toBeUndefined()
  expect(await net.node().shipEnded(DATABASE, 1, signal)).toEqual({ generation: 1, recovery: 0, index: 5 })
  expect(ranges()[2]).toBe('5-5')
})

test('shipNow covers all that is applied, and answers only for a replica that has everything', async () => {
  const { net } = await begin()
  net.read(2)
  expect(await net.node(0).shipNow(DATABASE, signal)).toEqual({ generation: 1, recovery: 0, index: 6 })
  expect(ranges()[2]).toBe('5-6')
  expect(await net.node(1).shipNow(DATABASE, signal)).toBeUndefined()
  net.sleep()
  net.database().replicaOn(2).applied = 6
  expect(await net.node(2).shipNow(DATABASE, signal)).toBeUndefined()
  expect(await net.node(1).shipNow(DATABASE, signal)).toMatchObject({ index: 7 })
})

test('shipNow leaves the writes to the leader, whose node knows their outcomes', async () => {
  const { net } = await begin()
  const before = ranges()
  net.write()
  expect(await net.node(1).shipNow(DATABASE, signal)).toBeUndefined()
  expect(ranges()).toEqual(before)
})

test('a tick reads no sleeping database', async () => {
  const { net } = await begin()
  for (let number = 0; number < 200; number += 1) net.database(`app_${number}`).isAsleep = true
  const read = new Set<string>()
  net.before = (_, database) => read.add(database)
  await net.tick()
  expect([...read]).toEqual([DATABASE])
})

test.each(['read', 'copy'])('a %s that hangs delays no other database', async (hanging) => {
  const { net } = await begin()
  const [reached, released] = [createEvent(), createEvent()]
  net.before = (call, database) => {
    if (call !== hanging || database !== 'app_slow') return undefined
    reached.resolve()
    return released.promise
  }
  net.write({ name: 'app_slow' })
  const stuck = net.node().shipDue()
  await reached.promise
  await nextTurn()
  net.write()
  net.write({ name: 'app_slow' })
  net.nowMs += 2_000
  await net.node().shipDue()
  expect([ranges()[2], ranges('app_slow')]).toEqual(['5-5', hanging === 'copy' ? ['1-3', '4-4'] : []])
  released.resolve()
  await stuck
})

test('a clock that goes back does not stop the shipping', async () => {
  const { net } = await begin()
  net.write()
  await net.tick(-HOUR_MS)
  expect(ranges().at(-1)).toMatch(/-5$/)
})

test('a database whose log cannot be read is still copied', async () => {
  const { net } = await begin()
  net.before = (call) => call === 'read' && Promise.reject(new Error('an unknown page'))
  const content = net.write()
  await net.pass(2_000)
  await net.pass(HOUR_MS)
  expect(await restored()).toBe(content)
  expect(await net.node().failing(signal)).toMatchObject([{ reason: expect.stringContaining('an unknown page') }])
})

test('the log of an idle database is not read, and its next write is stored', async () => {
  const { net } = await begin()
  await net.tick()
  let reads = 0
  net.before = async (call) => {
    if (call === 'read') reads += 1
  }
  await net.tick()
  expect(reads).toBe(0)
  const later = net.write()
  await net.tick()
  expect(await restored()).toEqual(later)
})
