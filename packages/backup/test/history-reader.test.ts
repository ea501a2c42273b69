import { readdirSync } from 'node:fs'
import { type HistoryRecord, type HistoryWrite, parsePosition } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import type { PageInit } from '../src/history/read/read-page.js'
import { restorableFrom } from '../src/restorable.js'
import { DATABASE, HOUR_MS, NETWORK, signal } from './support/backup-node.js'
import { useHistoryWorld } from './support/history-world.js'

const world = useHistoryWorld()
const timeOf = (timeMs: number): string => new Date(timeMs).toISOString()

/** One write in a segment of its own. The first one of a database is followed by an image. */
const write = async () => {
  const { net } = world
  const content = net.write()
  const { generation, recovery, lastIndex: index } = net.database()
  const afterMs = net.nowMs
  await net.tick()
  return {
    content,
    afterMs,
    storedMs: net.nowMs,
    position: { generation, recovery, index },
    text: `${generation}.${recovery}.${index}`,
  }
}
type Write = Awaited<ReturnType<typeof write>>
const writeFour = async () => [await write(), await write(), await write(), await write()] as const

const segmentOf = ({ position: { index } }: Write): string =>
  [...world.store.entries.keys()].find((key) => new RegExp(`^history/.*/\\d+-0+${index}-`).test(key)) ?? ''
const before = ({ position }: Pick<Write, 'position'>) => world.net.restore(undefined, { before: position })
const backUp = async (): Promise<number> => (await world.net.node().backUpNow(DATABASE, { signal })).backup.takenAtMs

const page = async (init: Partial<PageInit> = {}) => {
  const backups = await world.net.node().list(DATABASE, signal)
  const describe = ({ index }: HistoryRecord) => [{ sql: `write ${index}` } as HistoryWrite]
  const wanted = { network: NETWORK, database: DATABASE, backups, limit: 100, describe, ...init }
  const { entries, ...rest } = await world.net.node().historyReader.page(wanted, signal)
  return { ...rest, positions: entries.map(({ position }) => position) }
}

describe('a restore before a position', () => {
  test('has all earlier writes and no other, also before the first image', async () => {
    const [a, b, c, d] = await writeFour()
    await backUp()
    const contents = []
    for (const one of [a, b, c, d]) contents.push((await before(one))?.content)
    expect(contents).toEqual([0, a.content, b.content, c.content])
  })

  test('reaches an earlier generation, whose indexes the later one has used again', async () => {
    const [, b, c] = await writeFour()
    world.net.delete()
    await world.net.pass(HOUR_MS)
    const [, laterB, laterC] = await writeFour()
    expect(laterC.position).toEqual({ ...c.position, generation: 2 })
    expect([(await before(c))?.content, (await before(laterC))?.content]).toEqual([b.content, laterB.content])
  })

  test.each([
    ['1.0.99', 'ends before 1.0.99'],
    ['2.0.3', 'has no image from before 2.0.3'],
    ['1.1.3', 'has no image from before 1.1.3'],
  ])('fails for %s, which the history does not have', async (text, message) => {
    await writeFour()
    await expect(before({ position: parsePosition(text, 'before') })).rejects.toMatchObject({
      code: 'BACKUP_NOT_FOUND',
      message: expect.stringContaining(message),
    })
  })
})

describe('a restore without a moment', () => {
  test('has the writes after the last backup of a database that serves', async () => {
    await write()
    const { content, position: shipped } = await write()
    expect(await world.net.restore(undefined, { shipped })).toMatchObject({ content, notes: [] })
  })

  test('does not go back to the image from before the first table', async () => {
    world.net.read()
    await world.net.tick()
    const content = world.net.write()
    const shipped = await world.net.node().shipNow(DATABASE, signal)
    expect(await world.net.restore(undefined, { shipped })).toMatchObject({ content })
  })

  test('takes the last stored state of a database that has not answered, and says where the history ends', async () => {
    const [, , , d] = await writeFour()
    expect(await world.net.restore()).toEqual({
      content: d.content,
      timeMs: d.storedMs,
      notes: [expect.stringContaining(`ends at ${timeOf(d.storedMs)}`)],
    })
  })
})

test('a time after the last segment is exact only if the database has confirmed that it has no more', async () => {
  const [, , , { content, position: shipped, storedMs }] = await writeFour()
  const { net } = world
  await net.tick(HOUR_MS)
  const atMs = net.nowMs - 1
  expect(await net.restore(atMs, { shipped })).toEqual({ content, timeMs: atMs, notes: [] })
  expect(await net.restore(atMs)).toEqual({ content, timeMs: storedMs, notes: [expect.stringContaining('ends at')] })
  expect(await net.restore(atMs + HOUR_MS, { shipped })).toEqual({
    content,
    timeMs: net.nowMs,
    notes: [expect.stringContaining('in the future')],
  })
  await expect(net.restore(atMs, { shipped: { ...shipped, index: 99 } })).rejects.toMatchObject({ code: 'HISTORY_GAP' })
})

test('a lost segment is a gap until the next image, with the same borders in restores and pages', async () => {
  world.net.usePacks(false)
  const [, b, c, d] = await writeFour()
  world.store.entries.delete(segmentOf(c))
  const expectGap = async (to: string | null): Promise<void> => {
    const details = { from: timeOf(b.storedMs), to }
    await expect(world.net.restore(d.afterMs)).rejects.toMatchObject({ code: 'HISTORY_GAP', details })
    await expect(before(d)).rejects.toMatchObject({ code: 'HISTORY_GAP', details })
    expect((await page()).gaps).toEqual([details])
  }
  await expectGap(null)
  const toMs = await backUp()
  await expectGap(timeOf(toMs))
  expect([await world.restored(b.storedMs), await world.restored(toMs)]).toEqual([b.content, d.content])
  expect((await page({ untilMs: b.afterMs })).gaps).toEqual([])
})

test('a damaged segment fails the restores that need it, and no earlier one', async () => {
  world.net.usePacks(false)
  const [, b, , d] = await writeFour()
  world.store.entries.get(segmentOf(d))?.fill(0, 12, 20)
  await expect(world.net.restore(d.afterMs)).rejects.toMatchObject({ code: 'BACKUP_DAMAGED' })
  expect(await world.restored(b.afterMs)).toBe(b.content)
})

describe('a database that a file has replaced', () => {
  const replace = async ({ isStoreDown }: { isStoreDown: boolean }) => {
    const { net } = world
    const old = await write()
    const endedMs = net.nowMs + 100
    net.nowMs = endedMs
    world.setStoreDown(isStoreDown)
    await net.replace(777)
    world.setStoreDown(false)
    net.nowMs += 100
    return { net, old, endedMs, untouchedMs: net.nowMs }
  }

  test('can be restored from its first moment on, and is stored only once', async () => {
    const { net, old, endedMs, untouchedMs } = await replace({ isStoreDown: false })
    const first = await write()
    await net.pass(HOUR_MS)
    expect(await net.restore(endedMs - 1)).toMatchObject({ content: old.content })
    expect(await net.restore(untouchedMs)).toEqual({ content: 777, timeMs: untouchedMs, notes: [] })
    expect([(await before(first))?.content, await world.restored(first.afterMs)]).toEqual([777, first.content])
    expect([(await page()).gaps, await world.images()]).toEqual([[], 2])
    expect(readdirSync(net.folder)).not.toContain('a.sqlite')
  })

  test('has no gap if the store was down at its beginning', async () => {
    const { untouchedMs } = await replace({ isStoreDown: true })
    await write()
    expect([await world.restored(untouchedMs), (await page()).gaps]).toEqual([777, []])
  })

  test('has a gap up to its first image if the file was lost with its node', async () => {
    const { net, old, endedMs, untouchedMs } = await replace({ isStoreDown: true })
    net.start(0)
    const first = await write()
    const details = { from: timeOf(old.storedMs), to: timeOf(first.storedMs) }
    await expect(net.restore(untouchedMs)).rejects.toMatchObject({ code: 'HISTORY_GAP', details })
    await net.pass(HOUR_MS)
    // The time of the last copy is that at which its replica had stopped.
    await expect(net.restore(endedMs - 1)).rejects.toMatchObject({ code: 'HISTORY_GAP', details })
    expect((await page()).gaps).toEqual([details])
    expect([await world.restored(old.storedMs), await world.restored(first.storedMs)]).toEqual([
      old.content,
      first.content,
    ])
  })
})

test('a deleted database does not pass for its successor while that has no backup', async () => {
  const { net } = world
  const old = await write()
  net.delete()
  await net.pass(HOUR_MS)
  const content = net.write()
  const [atMs, shipped] = [net.nowMs, await net.node().shipNow(DATABASE, signal)]
  await expect(net.restore(atMs, { shipped })).rejects.toMatchObject({ code: 'HISTORY_GAP', details: { to: null } })
  expect(await net.restore()).toMatchObject({
    content: old.content,
    notes: [expect.stringContaining('2 has no backup')],
  })
  // Any request creates a database without tables.
  expect(await net.restore(atMs, { createsTable: () => false })).toMatchObject({ content: old.content })
  await net.tick()
  expect(await world.restored(atMs)).toBe(content)
})

test('a deleted database does not pass for a successor that is only in quarantine', async () => {
  const { net } = world
  await write()
  net.delete()
  await net.pass(HOUR_MS)
  const quarantined = [{ generation: 2, taken_at: timeOf(net.nowMs), stored_bytes: 1 }]
  const copies = restorableFrom({ stored: await net.node().list(DATABASE, signal), quarantined, network: NETWORK })
  await expect(net.restore(net.nowMs - 1, { copies })).rejects.toMatchObject({ code: 'HISTORY_GAP' })
})

test('a time just before a deletion goes by the replica in quarantine', async () => {
  const { net } = world
  const [, , , { content, position, storedMs }] = await writeFour()
  await net.tick(HOUR_MS)
  const stored = await net.node().list(DATABASE, signal)
  const removed = { generation: 1, taken_at: timeOf(net.nowMs), stored_bytes: 1 }
  const restoreWith = (rank: number, index: number) => {
    const quarantined = [{ ...removed, position: { recovery: 0, index }, quarantine: { peer_id: 'a', rank } }]
    return net.restore(net.nowMs - 1, { copies: restorableFrom({ stored, quarantined, network: NETWORK }) })
  }
  expect(await restoreWith(0, position.index)).toEqual({ content, timeMs: net.nowMs - 1, notes: [] })
  // The leader may have had more than a follower.
  expect(await restoreWith(1, position.index)).toEqual({
    content,
    timeMs: storedMs,
    notes: [expect.stringContaining('the history ends at')],
  })
  await expect(restoreWith(1, position.index + 1)).rejects.toMatchObject({
    code: 'HISTORY_GAP',
    details: { from: timeOf(storedMs), to: removed.taken_at },
  })
})

test('a stale last copy of a deleted database says that the history goes on after it', async () => {
  const { net } = world
  const content = net.write()
  net.stop(1)
  net.write()
  await net.node().shipNow(DATABASE, signal)
  net.delete()
  net.start(1)
  for (const id of [0, 2]) net.stop(id)
  for (let hours = 0; hours < 2; hours += 1) await net.pass(HOUR_MS)
  expect(await net.restore()).toMatchObject({ content, notes: [expect.stringContaining('may lack its last writes')] })
})

test('a purge also takes the replicas in quarantine from restores', async () => {
  const { net } = world
  await write()
  await net.replace(777)
  const copies = [1, 2].map((generation) => ({
    generation,
    taken_at: timeOf(net.nowMs),
    stored_bytes: 1,
    position: { recovery: 0, index: 99 },
  }))
  expect(await net.node().unpurged(DATABASE, copies, signal)).toEqual(copies)
  await net.node().purge(DATABASE, { signal })
  expect(await net.node().unpurged(DATABASE, copies, signal)).toEqual(copies.slice(1))
})

describe('pages', () => {
  test.each([1, 3])('of %i have each write once, the newest first, across a recovery and a deletion', async (limit) => {
    const writes = [...(await writeFour())]
    world.net.recover()
    writes.push(...(await writeFour()))
    world.net.delete()
    await world.net.pass(HOUR_MS)
    writes.push(...(await writeFour()))
    let last = await page({ limit })
    expect(last.positions).toHaveLength(limit)
    const seen = [...last.positions]
    while (last.cursor !== null) {
      last = await page({ limit, before: parsePosition(last.cursor, 'cursor') })
      seen.push(...last.positions)
    }
    expect(seen).toEqual(writes.map(({ text }) => text).reverse())
  })

  test('keep to their times, and to the position after which they begin', async () => {
    const [a, b, c, d] = await writeFour()
    expect((await page({ sinceMs: a.afterMs, untilMs: c.afterMs })).positions).toEqual([c.text, b.text])
    expect((await page({ after: b.position })).positions).toEqual([d.text, c.text])
  })

  test('end with a cursor when their time is over, also if nothing matched, and still reach each write', async () => {
    world.net.usePacks(false)
    const writes = await writeFour()
    const searched: number[] = []
    const describe = ({ index }: HistoryRecord) => {
      searched.push(index)
      return []
    }
    const search = { withinMs: 0, describe }
    let last = await page(search)
    expect(last).toEqual({ positions: [], gaps: [], cursor: writes[3].text })
    while (last.cursor !== null) last = await page({ ...search, before: parsePosition(last.cursor, 'cursor') })
    expect(searched).toEqual(writes.map(({ position }) => position.index).reverse())
  })
})
