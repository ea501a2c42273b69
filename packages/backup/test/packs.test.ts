import { describe, expect, test } from '@jest/globals'
import { restorableFrom } from '../src/restorable.js'
import { DATABASE, HOUR_MS, NETWORK, signal } from './support/backup-node.js'
import { useHistoryWorld } from './support/history-world.js'
import { MemoryStore, type StoreCall, storeIsDown } from './support/memory-store.js'

const world = useHistoryWorld()
const { ranges, restored } = world
const MERGE_MS = 15 * 60_000
const OTHER = 'myapp_orders'

/** The calls to the store during an action, each as `METHOD FOLDER`. */
const callsOf = async (action: () => Promise<unknown>): Promise<readonly string[]> => {
  const calls: string[] = []
  world.store.before = ({ method, key }) => void calls.push(`${method} ${key.split('/')[0]}`)
  await action()
  world.store.before = () => undefined
  return calls
}

/** One write in each database, in one pack. @returns how to check that both moments are restored */
const writeBoth = async (): Promise<() => Promise<void>> => {
  const { net } = world
  const contents = [net.write(), net.write({ name: OTHER })]
  const atMs = net.nowMs
  await net.tick()
  return async () =>
    expect([await restored(atMs), (await net.restore(atMs, { database: OTHER }))?.content]).toEqual(contents)
}

/** Both databases have an image, and all nodes know it. */
const begin = async () => {
  await writeBoth()
  await writeBoth()
  await world.net.pass(MERGE_MS)
  return world.net
}

/** All writes of the database, as a follower's node finds them. */
const search = async () => {
  const backups = await world.net.node(1).list(DATABASE, signal)
  const describe = () => [{ sql: 'a write' } as never]
  return world.net
    .node(1)
    .historyReader.page({ network: NETWORK, database: DATABASE, backups, limit: 99, describe }, signal)
}

/** Runs an action in the middle of the first call that matches. */
const during = (matches: (call: StoreCall) => boolean, action: () => Promise<unknown>): void => {
  world.store.before = async (call) => {
    if (!matches(call)) return
    world.store.before = () => undefined
    await action()
  }
}

describe('requests', () => {
  test('of 40 busy databases are one pack in each interval, and none when nothing is written', async () => {
    const { net } = world
    const writeAll = async (): Promise<void> => {
      for (let number = 0; number < 40; number += 1) net.write({ name: `app_${number}` })
      await net.tick()
    }
    for (let round = 0; round < 2; round += 1) await writeAll()
    expect(
      await callsOf(async () => {
        for (let round = 0; round < 20; round += 1) await writeAll()
      }),
    ).toEqual(Array(20).fill('put packs'))
    expect(await callsOf(() => net.tick(60_000))).toEqual([])
    const ofMerge = await callsOf(() => net.tick(MERGE_MS))
    expect(ofMerge.filter((call) => call !== 'delete packs').sort()).toEqual([
      ...Array(4).fill('list packs'),
      ...Array(40).fill('put history'),
    ])
    expect([world.store.packs(), ranges('app_7')]).toEqual([[], ['1-25']])
  })

  test.each([
    ['that ticks see', 2],
    ['between two ticks', 1],
  ])('of a wake with a write %s are only packs, whichever node leads', async (how, packs) => {
    const net = await begin()
    net.sleep()
    for (let round = 0; round < 8; round += 1) await net.pass(2_000)
    await net.pass(MERGE_MS)
    for (const leader of [1, 2, 0]) {
      const calls = await callsOf(async () => {
        net.elect(leader)
        net.write()
        if (how === 'that ticks see') await net.tick()
        net.sleep()
        for (let round = 0; round < 30; round += 1) await net.pass(2_000)
      })
      expect([calls, await restored()]).toEqual([Array(packs).fill('put packs'), net.database().contentAt()])
    }
    const later = await callsOf(() => net.pass(HOUR_MS))
    expect(later.filter((call) => !call.endsWith(' packs'))).toEqual(Array(3).fill('put history'))
  })

  test('of a cleaning list no history in which nothing can have expired', async () => {
    const net = await begin()
    const clean = async () =>
      (await callsOf(() => net.node(1).deleteExpired(signal))).filter((one) => one === 'list history')
    expect((await clean()).length).toBeGreaterThan(4)
    expect(await clean()).toHaveLength(1)
  })

  test('after a refused pack are no listings', async () => {
    await begin()
    during(
      () => true,
      () => Promise.reject(storeIsDown()),
    )
    const checks = [await writeBoth()]
    expect(await callsOf(async () => checks.push(await writeBoth()))).toEqual(['put packs'])
    for (const check of checks) await check()
  })

  test('of a large segment are its own', async () => {
    const net = await begin()
    net.write({ bytes: 300_000 })
    net.write({ name: OTHER })
    expect((await callsOf(() => net.tick())).toSorted()).toEqual(['put history', 'put packs'])
  })
})

test('reports let followers cut what the store has, without a listing', async () => {
  const net = await begin()
  net.write()
  expect(await callsOf(() => net.tick())).toEqual(['put packs'])
  net.write()
  net.snapshot()
  expect(net.database().replicas.map(({ firstIndex }) => firstIndex)).toEqual(Array(3).fill(net.database().lastIndex))
})

test('a report of a node with another store is ignored, so nodes can move to a new store one by one', async () => {
  const net = await begin()
  net.store = Object.assign(new MemoryStore(), { place: 'elsewhere' })
  for (const id of [2, 1, 0]) {
    net.stop(id)
    net.start(id)
    for (let round = 0; round < 3; round += 1) await writeBoth()
  }
  expect(await restored()).toBe(net.database().contentAt())
})

test('a pack and a large segment that arrive during a search are no gap', async () => {
  const net = await begin()
  during(
    ({ method, key }) => method === 'list' && key.startsWith('history/'),
    async () => {
      for (const bytes of [4, 300_000]) {
        net.write({ bytes })
        await net.tick()
      }
    },
  )
  expect(await search()).toMatchObject({ gaps: [], entries: { length: 4 } })
})

test('a history of segments goes on in packs', async () => {
  world.net.usePacks(false)
  const checks = [await writeBoth(), await writeBoth()]
  expect(world.store.packs()).toEqual([])
  world.net.usePacks(true)
  checks.push(await writeBoth())
  expect(world.store.packs()).toHaveLength(1)
  for (const check of checks) await check()
})

test('the packs of a killed node are read, and merged by another node after two intervals', async () => {
  const net = await begin()
  const checks = [await writeBoth(), await writeBoth()]
  net.stop(0)
  for (const packs of [2, 2, 0]) {
    expect(world.store.packs()).toHaveLength(packs)
    for (const check of checks) await check()
    await net.tick(MERGE_MS + 1)
  }
})

test.each(['put', 'delete'])('a merge that fails at a %s loses nothing, and is completed', async (failing) => {
  const net = await begin()
  const checks = [await writeBoth(), await writeBoth(), await writeBoth()]
  let calls = 0
  world.store.before = ({ method }) => {
    if (method === failing && calls++ > 0) throw storeIsDown()
  }
  await net.tick(MERGE_MS)
  expect(net.node().status().failures).toBe(1)
  net.start(0)
  for (const check of checks) await check()
  world.setStoreDown(false)
  await net.tick(2 * MERGE_MS)
  expect(world.store.packs()).toEqual([])
  for (const check of checks) await check()
})

test('a pack whose response was lost leaves no gap', async () => {
  const net = await begin()
  const checks = [await writeBoth()]
  world.store.after = () => {
    world.store.after = () => undefined
    throw storeIsDown()
  }
  checks.push(await writeBoth(), await writeBoth(), await writeBoth())
  net.start(0)
  for (const check of checks) await check()
})

test('no later pack names the writes of one that was refused', async () => {
  const net = await begin()
  const stored = net.database().contentAt()
  during(
    () => true,
    () => Promise.reject(storeIsDown()),
  )
  await writeBoth()
  net.before = (_, database) => database === DATABASE && Promise.reject(new Error('the log cannot be read'))
  await net.tick()
  expect([world.store.packs().length, await restored()]).toEqual([1, stored])
})

test('a restore gets the entries that a merge has moved since its plan', async () => {
  const net = await begin()
  await writeBoth()
  const reader = net.node(1)
  const about = { database: DATABASE, network: NETWORK }
  const copies = restorableFrom({ ...about, stored: await reader.list(DATABASE, signal), quarantined: [] })
  const plan = await reader.historyReader.plan({ ...about, copies, skipsEmpty: true, createsTable: () => true }, signal)
  const planned = net
    .database()
    .writes.slice(1)
    .map(({ index }) => index)
  await writeBoth()
  await net.tick(MERGE_MS)
  const indexes = []
  for await (const { index } of reader.historyReader.replay(plan?.replay ?? ({} as never), signal).entries)
    indexes.push(index)
  expect([world.store.packs(), indexes]).toEqual([[], planned])
})

test('a merged segment that ends in a sleep gives the latest state without a note', async () => {
  const net = await begin()
  await writeBoth()
  await net.node().backUpNow(DATABASE, { signal })
  const shipped = await net.node().shipNow(DATABASE, signal)
  net.sleep()
  await net.tick()
  await net.tick(MERGE_MS)
  expect(await net.restore(undefined, { shipped })).toMatchObject({ content: net.database().contentAt(), notes: [] })
})

test('a damaged pack fails its moments as damaged, and after a merge as a gap. It stays until a purge', async () => {
  const net = await begin()
  const checkEarlier = await writeBoth()
  await writeBoth()
  const atMs = net.nowMs
  await writeBoth()
  const [, damaged = ''] = world.store.packs()
  world.store.entries.get(damaged)?.fill(0, 12, 20)
  net.start(0)
  await expect(restored(atMs)).rejects.toMatchObject({ code: 'BACKUP_DAMAGED', details: { key: damaged } })
  await net.tick(2 * MERGE_MS + 1)
  expect(world.store.packs()).toContain(damaged)
  await expect(restored(atMs)).rejects.toMatchObject({ code: 'HISTORY_GAP' })
  await checkEarlier()
  await net.node().purge(DATABASE, { signal })
  expect(world.store.packs()).toEqual([])
})

describe('a purge', () => {
  test('takes its database out of the packs of another node, and leaves each moment of the others', async () => {
    const net = await begin()
    const moments: { readonly atMs: number; readonly content: number }[] = []
    const write = async (): Promise<void> => {
      net.write()
      moments.push({ content: net.write({ name: OTHER }), atMs: net.nowMs })
      await net.tick()
    }
    await write()
    await write()
    net.sleep()
    const progress: number[] = []
    await net.node(2).purge(DATABASE, { signal, onProgress: (share) => progress.push(share) })
    await net.tick()
    expect([ranges(), progress.length > 2, progress]).toEqual([[], true, progress.toSorted()])
    await write()
    for (const waitMs of [0, MERGE_MS]) {
      await net.tick(waitMs)
      expect([ranges().length, await restored()]).toEqual([1, net.database().contentAt()])
      for (const { atMs, content } of moments)
        expect(await net.restore(atMs, { database: OTHER })).toMatchObject({ content })
    }
  })

  test.each(['succeeds', 'fails'])(
    'is completed after a merge that had read the packs before it, and %s',
    async (outcome) => {
      const net = await begin()
      await writeBoth()
      net.sleep()
      await net.tick()
      during(
        ({ method, key }) => method === 'put' && key.startsWith('history/') && key.includes(DATABASE),
        async () => {
          await net.node(2).purge(DATABASE, { signal })
          if (outcome === 'fails')
            during(
              ({ method }) => method === 'delete',
              () => Promise.reject(storeIsDown()),
            )
        },
      )
      net.nowMs += MERGE_MS
      await net.node(0).shipDue()
      expect([world.store.keys('.purged').length, (await search()).entries]).toEqual([1, []])
      if (outcome === 'fails') await net.tick(MERGE_MS)
      expect(ranges()).toEqual([])
    },
  )

  test.each([4, 300_000])(
    'binds a node that missed its report: readers skip its %i bytes, and its merge drops them',
    async (bytes) => {
      const net = await begin()
      net.write({ bytes })
      net.sleep()
      net.losesReport = () => true
      await net.node(2).purge(DATABASE, { signal })
      await net.tick()
      expect([ranges().length, (await search()).entries]).toEqual([1, []])
      await net.tick(MERGE_MS)
      expect(ranges()).toEqual([])
    },
  )

  test('binds a node that was cut off for longer at once', async () => {
    const net = await begin()
    net.write()
    net.losesReport = () => true
    await net.node(0).purge(DATABASE, { signal })
    net.stop(0)
    await net.tick(60_000)
    expect(ranges()).toEqual([])
  })
})
