import { describe, expect, test } from '@jest/globals'
import { cleanCatalog } from '../src/catalog/clean-catalog.js'
import { WHOLE_ROUND } from '../src/tasks/cleaning-round.js'
import { chooseCopy, DATABASE, DAY_MS, HOUR_MS, KEEP_MS, NETWORK, signal } from './support/backup-node.js'
import { useHistoryWorld } from './support/history-world.js'
import { storeIsDown } from './support/memory-store.js'

const world = useHistoryWorld()

const write = (count: number): number => Array.from({ length: count }, () => world.net.write()).at(-1) ?? 0
const settle = async (): Promise<void> => {
  for (let round = 0; round < 3; round += 1) await world.net.pass(HOUR_MS)
}
const setBacks = (): number => world.net.warnings.filter(({ message }) => message.includes('were set back')).length
const cutAtEnd = () => ({ firstIndex: world.net.database().lastIndex + 1, hasUnheldCut: true })

/** Writes 5 rows, copies the disks, writes 30 more, and goes back. */
const abandon = async (more: () => unknown = () => undefined) => {
  const kept = write(5)
  await world.net.tick()
  const goBack = world.net.copyDisks()
  const abandoned = write(30)
  await settle()
  const abandonedAtMs = world.net.nowMs - 2 * HOUR_MS
  await more()
  await settle()
  goBack()
  return { kept, abandoned, abandonedAtMs }
}

describe('after the disks of all nodes were set back', () => {
  test.each([0, 20, 30, 50])(
    'a restore gives the %i new writes, and the abandoned ones by their time',
    async (count) => {
      const { kept, abandoned, abandonedAtMs } = await abandon()
      const present = write(count) || kept
      await world.net.tick()
      expect(await world.restored()).toBe(present)
      const later = write(40)
      await settle()
      expect(await world.restored(world.net.nowMs)).toBe(later)
      expect(await world.restored(abandonedAtMs)).toBe(abandoned)
      expect(setBacks()).toBe(1)
      expect(world.net.node().status().setBacks).toMatchObject({ count: 1 })
    },
  )

  test('a follower that becomes the leader goes on in the new lineage', async () => {
    await abandon()
    write(50)
    await world.net.tick()
    world.net.elect(2)
    const present = write(3)
    await world.net.tick()
    expect(await world.restored()).toBe(present)
    expect(setBacks()).toBe(1)
  })

  test.each([true, false])('a database that sleeps on gets a backup (history: %s)', async (keepsHistory) => {
    world.net.keepsHistory = keepsHistory
    for (const id of [0, 1, 2]) world.net.start(id)
    const kept = write(5)
    world.net.sleep()
    await settle()
    const goBack = world.net.copyDisks()
    write(30)
    world.net.sleep()
    await settle()
    goBack()
    await settle()
    expect(await world.restored()).toBe(kept)
    expect(setBacks()).toBe(1)
  })

  test('a backup without a history does not pass for a later sleep with the same number', async () => {
    world.net.keepsHistory = false
    for (const id of [0, 1, 2]) world.net.start(id)
    await abandon(() => world.net.sleep())
    const present = write(2)
    world.net.sleep()
    await settle()
    expect(await world.restored()).toBe(present)
  })

  test('a backup without a history does not pass for other rows at the same index and sleep', async () => {
    world.net.keepsHistory = false
    for (const id of [0, 1, 2]) world.net.start(id)
    write(5)
    const goBack = world.net.copyDisks()
    const writeAndSleep = async (): Promise<number> => {
      const content = write(3)
      world.net.sleep()
      await settle()
      return content
    }
    await writeAndSleep()
    goBack()
    const present = await writeAndSleep()
    expect([await world.restored(), setBacks()]).toEqual([present, 1])
  })

  test.each<[string, () => unknown]>([
    ['all logs are cut', () => world.net.snapshot({ ignoresHolds: true })],
    ['a new replica leads', () => Object.assign(world.net.database().replicaOn(0), cutAtEnd())],
  ])('no restore mixes both times if %s at the end of the store', async (_, lose) => {
    write(5)
    await world.net.tick()
    const goBack = world.net.copyDisks()
    write(30)
    await world.net.tick()
    const { lastIndex } = world.net.database()
    goBack()
    while (world.net.database().lastIndex < lastIndex) write(1)
    lose()
    for (const id of [0, 1, 2]) world.net.start(id)
    const present = write(1)
    await world.net.tick()
    await world.net.tick()
    expect(await world.restored(world.net.nowMs)).toBe(present)
  })

  test('no new write is replayed on an image whose last write the store has lost', async () => {
    write(1)
    await world.net.tick()
    const goBack = world.net.copyDisks()
    write(1)
    world.net.snapshot({ ignoresHolds: true })
    await settle()
    goBack()
    world.net.read(100)
    const present = write(1)
    await settle()
    expect(await world.restored(world.net.nowMs)).toBe(present)
  })

  test('the writes of a database that ends before its comparison do not hide the gap of an abandoned recovery', async () => {
    write(5)
    await world.net.tick()
    const goBack = world.net.copyDisks()
    world.net.nowMs += 100
    write(1)
    const lostAtMs = world.net.nowMs
    world.net.nowMs += 100
    world.net.recover()
    await settle()
    goBack()
    write(3)
    world.net.delete()
    await settle()
    await expect(world.net.restore(lostAtMs)).rejects.toMatchObject({ code: 'HISTORY_GAP' })
  })

  test.each<[string, () => unknown]>([
    ['deleted', () => world.net.delete()],
    ['replaced', () => world.net.replace(77)],
    ['recovered', () => world.net.recover()],
    ['purged', () => world.net.node().purge(DATABASE, { signal })],
    ['erased', async () => [world.net.delete(), await world.net.node().purge(DATABASE, { signal })]],
  ])('a database that was %s meanwhile is backed up again, also in its next generation', async (_, change) => {
    await abandon(change)
    const present = write(50)
    await settle()
    expect(await world.restored()).toBe(present)
    await world.net.replace(99)
    const next = write(1)
    await settle()
    expect(await world.restored()).toBe(next)
    expect(setBacks()).toBe(1)
  })

  test('new writes up to the image of a purge are noticed, also if a slow clock dates them', async () => {
    await abandon(() => world.net.node().purge(DATABASE, { signal }))
    world.net.clocks.skewsMs[0] = -DAY_MS
    const present = write(50)
    world.net.clocks.skewsMs[0] = 0
    for (const id of [0, 1, 2]) world.net.start(id)
    await settle()
    expect([await world.restored(), setBacks()]).toEqual([present, 1])
  })

  test('a new database does not inherit the backups of an abandoned one with its name', async () => {
    const goBack = world.net.copyDisks()
    write(3)
    await settle()
    goBack()
    const present = write(9)
    await settle()
    expect(await world.restored()).toBe(present)
    const { setBackMarks } = world.net.node().catalog()
    const isOrphan = (recovery: number) => setBackMarks.isOrphan({ database: DATABASE, generation: 1 }, recovery)
    expect([isOrphan(0), isOrphan(1_000)]).toEqual([true, false])
  })

  describe.each([true, false])('a database that is deleted before its comparison (history: %s)', (keepsHistory) => {
    const abandonAndDelete = async (more?: () => unknown) => {
      world.net.keepsHistory = keepsHistory
      for (const id of [0, 1, 2]) world.net.start(id)
      const states = await abandon(more)
      world.net.delete()
      return states
    }

    test.each<[string, () => unknown]>([
      ['written', () => undefined],
      ['backed up', () => world.net.node().backUpNow(DATABASE, { signal })],
      ['recovered', () => world.net.recover()],
      ['deleted', () => world.net.delete()],
    ])('is restored as it was at its deletion, although it was %s in the abandoned time', async (_, change) => {
      const { kept } = await abandonAndDelete(change)
      await settle()
      expect([await world.net.restore(), setBacks()]).toMatchObject([{ content: kept, notes: [] }, 1])
    })

    test('is compared when a node that was away has returned', async () => {
      const { kept } = await abandonAndDelete()
      world.net.stop(2)
      await settle()
      expect(setBacks()).toBe(0)
      world.net.start(2)
      await world.net.tick(HOUR_MS)
      await world.net.node().backUpDue()
      expect([await world.restored(), setBacks()]).toEqual([kept, 1])
    })

    test('is restored from the quarantine at once', async () => {
      await abandonAndDelete(() => world.net.node().backUpNow(DATABASE, { signal }))
      const taken_at = new Date(world.net.nowMs).toISOString()
      const copy = { taken_at, stored_bytes: 1, generation: 1, position: { recovery: 0, index: 8 } }
      const quarantined = await world.net.node().unpurged(DATABASE, [copy], signal)
      expect((await chooseCopy(world.net.node(), undefined, quarantined))?.info.taken_at).toBe(taken_at)
    })
  })

  test('a replaced database does not pass for its successor if its set-back is found after the replacement', async () => {
    const { net } = world
    await abandon()
    write(50)
    await net.replace(77)
    const atMs = net.nowMs
    await settle()
    const gap = { code: 'HISTORY_GAP', details: { from: new Date(atMs).toISOString() } }
    await expect(net.restore(atMs + 5)).rejects.toMatchObject(gap)
    expect([await world.restored(atMs), setBacks()]).toEqual([77, 1])
  })

  test('the backups and the history of a name that only the abandoned time has used expire', async () => {
    const { net } = world
    const goBack = net.copyDisks()
    const abandoned = write(3)
    await settle()
    goBack()
    const cleanAfter = async (durationMs: number): Promise<void> => {
      await net.pass(durationMs)
      await net.node().deleteExpired(signal)
    }
    for (const durationMs of [0, 6 * HOUR_MS, KEEP_MS - DAY_MS]) await cleanAfter(durationMs)
    expect(await world.restored()).toBe(abandoned)
    expect(net.warnings).toMatchObject([{ fields: { database: DATABASE } }])
    await cleanAfter(2 * DAY_MS)
    expect([world.store.keys(), world.ranges()]).toEqual([[], []])
  })

  test('an erasure before the comparison also deletes the abandoned successors', async () => {
    await abandon(async () => [await world.net.replace(77), write(1)])
    world.net.delete()
    await world.net.node().purge(DATABASE, { signal, through: 1, withAbandoned: true })
    expect([await world.net.node().list(DATABASE, signal), world.ranges()]).toEqual([[], []])
  })

  test('an idle successor gets an image when the set-back is found in the deleted database before it', async () => {
    await abandon()
    write(50)
    world.net.delete()
    const present = write(1)
    await world.net.tick()
    await world.net.tick()
    await settle()
    expect([await world.restored(), setBacks()]).toEqual([present, 1])
  })

  test('a new database that ends before its comparison does not pass for an abandoned one with its number', async () => {
    const goBack = world.net.copyDisks()
    write(3)
    await settle()
    goBack()
    const [present, atMs] = [write(1), world.net.nowMs]
    world.net.nowMs += 100
    world.net.delete()
    await settle()
    expect([await world.restored(), setBacks()]).toEqual([present, 1])
    await expect(world.net.restore(atMs)).rejects.toMatchObject({ code: 'HISTORY_GAP' })
  })

  test('the backups of an abandoned generation expire although its name is never used again', async () => {
    await abandon(async () => [await world.net.replace(77), write(1)])
    world.net.delete()
    for (const left of [true, false]) {
      await settle()
      await world.net.node().deleteExpired(signal)
      const backups = await world.net.node().list(DATABASE, signal)
      expect(backups.some(({ generation }) => generation === 2)).toBe(left)
      await world.net.pass(KEEP_MS + DAY_MS)
    }
    expect(world.store.keys().filter((key) => key.includes('/g2-'))).toEqual([])
  })

  test('a database that is deleted before its comparison is the last one of its name, not an abandoned successor', async () => {
    const { kept } = await abandon(() => world.net.replace(77))
    world.net.delete()
    await settle()
    expect([await world.restored(), setBacks()]).toEqual([kept, 1])
  })

  const lineages = async (): Promise<ReadonlySet<number | undefined>> =>
    new Set((await world.net.node().list(DATABASE, signal)).map(({ note }) => note?.position?.recovery))

  test('the abandoned backups expire although no backup of the new lineage gets a week old', async () => {
    await abandon()
    const node = world.net.node()
    const rules = {
      ...WHOLE_ROUND,
      keepMs: DAY_MS,
      keepEndedMs: 7 * DAY_MS,
      stateOf: () => 'living' as const,
      signal,
      generationOf: () => undefined,
      onForgotten: () => undefined,
    }
    for (let day = 1; day <= 8; day += 1) {
      write(1)
      await node.backUpNow(DATABASE, { signal })
      await world.net.tick(DAY_MS)
      await cleanCatalog(node.catalog(), { ...rules, nowMs: world.net.nowMs, reachedMs: world.net.nowMs })
      if (day === 6) expect(await lineages()).toEqual(new Set([0, 1_000]))
    }
    expect(await lineages()).toEqual(new Set([1_000]))
  })

  test('the abandoned backups of a deleted database expire although those of the new lineage have gone first', async () => {
    await abandon()
    write(1)
    await settle()
    world.net.delete()
    await settle()
    const node = world.net.node()
    await world.net.pass(KEEP_MS + DAY_MS)
    for (const backup of await node.list(DATABASE, signal))
      if (backup.note?.position?.recovery === 1_000) await node.catalog().remove(backup, signal)
    for (let months = 0; months < 2; months += 1) {
      await node.deleteExpired(signal)
      await world.net.pass(KEEP_MS + DAY_MS)
    }
    expect(await lineages()).toEqual(new Set())
  })

  test('a deletion in the abandoned time does not shorten the retention after a later one', async () => {
    const { net } = world
    const kept = write(5)
    await settle()
    const goBack = net.copyDisks()
    await net
      .node()
      .catalog()
      .markEnd({ network: NETWORK, database: DATABASE, generation: 1, endedAtMs: net.nowMs }, signal)
    goBack()
    await net.pass(KEEP_MS + DAY_MS)
    await net.node().deleteExpired(signal)
    await net.pass(KEEP_MS + DAY_MS)
    net.delete()
    await net.node().deleteExpired(signal)
    expect(await world.restored()).toBe(kept)
  })

  test('a purge also deletes the abandoned lineage', async () => {
    await abandon(() => world.net.replace(77))
    write(1)
    await settle()
    await world.net.node().purge(DATABASE, { signal })
    expect(await world.net.node().list(DATABASE, signal)).toHaveLength(1)
    expect(world.ranges()).toEqual([])
  })
})

test('a new replica that leads begins no lineage if another replica can compare its log', async () => {
  write(30)
  await world.net.tick()
  Object.assign(world.net.database().replicaOn(0), cutAtEnd())
  for (const id of [0, 1, 2]) world.net.start(id)
  world.net.stop(2)
  const present = write(1)
  await world.net.tick()
  expect([await world.restored(), world.net.warnings]).toEqual([present, []])
})

test('a replica that cannot compare its log fills a hole on the word of a leader that has compared', async () => {
  const { net } = world
  write(3)
  await net.tick()
  net.losesReport = () => true
  for (const id of [1, 2]) {
    Object.assign(net.database().replicaOn(id), cutAtEnd())
    net.start(id)
  }
  const [between, atMs] = [write(2), net.nowMs]
  Object.assign(net.database().replicaOn(0), cutAtEnd())
  write(1)
  await net.tick()
  expect([await world.restored(atMs), net.warnings]).toEqual([between, []])
})

test('the store keeps the newest generation of embedded replicas, also after a failure', async () => {
  const { syncMarks } = world.net.node()
  const markOf = (lineage: number, generation: number) => ({ lineage, life: 1, generation })
  await syncMarks.write(DATABASE, markOf(0, 100))
  await syncMarks.write(DATABASE, markOf(1, 500))
  world.store.before = () => Promise.reject(storeIsDown())
  await syncMarks.write(DATABASE, markOf(1, 502))
  world.store.before = () => undefined
  await syncMarks.retry()
  expect(await world.net.node(1).syncMarks.list(DATABASE)).toEqual([markOf(0, 100), markOf(1, 502)])
})

test('a replica that only lags behind the store begins no lineage', async () => {
  write(30)
  await world.net.tick()
  world.net.sleep()
  await settle()
  world.net.start(2)
  world.net.database().replicaOn(2).applied = 10
  await settle()
  expect(setBacks()).toBe(0)
})

test('replicas of a deleted database that lag begin no lineage while another one has all entries', async () => {
  const present = write(30)
  await settle()
  for (const id of [0, 1]) world.net.database().replicaOn(id).applied = 10
  world.net.delete()
  await settle()
  expect([await world.restored(), setBacks()]).toEqual([present, 0])
})

test('a node that has just started marks no end of a name whose record it lacks', async () => {
  const goBack = world.net.copyDisks()
  write(3)
  await settle()
  goBack()
  await world.net.node().deleteExpired(signal)
  expect(world.store.keys('.ended')).toEqual([])
})
