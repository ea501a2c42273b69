import { describe, expect, test } from '@jest/globals'
import { NetworkBackups } from '../src/network/network-backups.js'
import { DATABASE, HOUR_MS, NETWORK, ownNetworkOf, signal } from './support/backup-node.js'
import { useHistoryWorld } from './support/history-world.js'

const world = useHistoryWorld()
const OTHER = 'myapp_alice'
const DAMAGED = { code: 'BACKUP_DAMAGED', message: expect.stringContaining('written under another name') }

const keysIn = (folder: string): readonly string[] =>
  [...world.store.entries.keys()].filter((key) => key.startsWith(folder))

/** Copies entries as a user with access to the store could. */
const copy = (keys: readonly string[], from: string | RegExp, to: string): void => {
  for (const key of keys) world.store.entries.set(key.replace(from, to), world.store.entries.get(key) as Buffer)
}
const move = (keys: readonly string[], from: string | RegExp, to: string): void => {
  copy(keys, from, to)
  for (const key of keys) if (key !== key.replace(from, to)) world.store.entries.delete(key)
}

const write = async (database: string, times: number): Promise<number> => {
  let content = 0
  for (let done = 0; done < times; done += 1) {
    content = world.net.write({ name: database })
    await world.net.tick()
  }
  return content
}
const backUp = (database: string) => world.net.node().backUpNow(database, { signal })
const check = async (database = DATABASE): Promise<readonly string[]> =>
  (await world.net.node().check(database, { signal, onProgress: () => undefined })).damages.map(({ reason }) => reason)

/** Records up to version 0.4.0 have neither their key nor their position. */
const makeRecordsOld = (): void => {
  for (const entry of world.store.keys('.json')) {
    const { key: _, position: __, ...old } = JSON.parse(String(world.store.entries.get(entry)))
    world.store.entries.set(entry, Buffer.from(JSON.stringify(old)))
  }
}

describe.each([
  ['of today', () => undefined],
  ['of an earlier release', makeRecordsOld],
])('a backup %s', (_, age) => {
  test('in the folder of another database fails its check and its restore, and is marked in lists', async () => {
    await write(DATABASE, 1)
    await write(OTHER, 3)
    await backUp(OTHER)
    age()
    expect(await check()).toEqual([])
    copy(keysIn(`databases/${NETWORK}/${OTHER}/`), OTHER, DATABASE)
    expect(await check()).toEqual([DAMAGED.message, DAMAGED.message])
    await expect(world.net.restore()).rejects.toMatchObject(DAMAGED)
    const listed = await world.net.node().list(DATABASE, signal)
    const damaged = await world.net.node().catalog().damagedAmong(listed, signal)
    expect(listed.map((backup) => damaged.has(backup))).toEqual([false, true, true])
    expect(await check(OTHER)).toEqual([])
  })

  test.each([
    ['time', /\/\d{8}T/, '/20400101T'],
    ['generation', /-g1-/, '-g2-'],
  ])('under another %s is damaged', async (_what, from, to) => {
    await write(DATABASE, 1)
    age()
    move(world.store.keys(), from, to)
    expect(await check()).toEqual([DAMAGED.message])
  })
})

test.each([
  ['in the folder of another network', NETWORK, 'b'.repeat(32)],
  ['that poses as a last copy', /-g1-/, '-g1-final-'],
  ['with another position in its note', /-i\d+-image/, '-i99-image'],
  ['with a note that calls it empty', /\.note$/, '-empty.note'],
])('a backup %s is damaged', async (_, from, to) => {
  await write(DATABASE, 1)
  move(world.store.keys(), from, to)
  expect(await check()).toEqual([DAMAGED.message])
})

test('a backup that has lost its note is restored, and the next one replaces it', async () => {
  const content = await write(DATABASE, 1)
  for (const key of world.store.keys('.note')) world.store.entries.delete(key)
  expect(await world.restored()).toBe(content)
  await backUp(DATABASE)
  expect(await check()).toEqual([])
})

test('a database goes on with its history, and makes no more images, beside the images of another one', async () => {
  await write(DATABASE, 1)
  await write(OTHER, 9)
  await backUp(OTHER)
  const foreign = keysIn(`databases/${NETWORK}/${OTHER}/`)
  copy(foreign, OTHER, DATABASE)
  const images = await world.images()
  for (const id of [0, 1, 2]) world.net.start(id)
  const content = await write(DATABASE, 2)
  await world.net.pass(HOUR_MS)
  await world.net.pass(HOUR_MS)
  expect(await world.images()).toBe(images)
  for (const key of foreign) world.store.entries.delete(key.replace(OTHER, DATABASE))
  expect(await world.restored()).toBe(content)
})

test('the mark of a purge and its notice delete nothing of another database', async () => {
  const content = await write(DATABASE, 2)
  await write(OTHER, 9)
  await world.net.node().purge(OTHER, { signal })
  const marks = keysIn('').filter((key) => key.endsWith('.purged'))
  expect(marks).toHaveLength(2)
  copy(marks, OTHER, DATABASE)
  await world.net.node().deleteExpired(signal)
  expect(await world.restored()).toBe(content)
})

test('the mark of an end counts only for its own database', async () => {
  const catalog = world.net.node().catalog()
  await catalog.markEnd({ network: NETWORK, database: OTHER, generation: 1, endedAtMs: 1_000 }, signal)
  copy(world.store.keys('.ended'), OTHER, DATABASE)
  expect((await catalog.listing(undefined, signal)).ends).toMatchObject([{ database: OTHER }])
})

test('the history of another database does not take the place of the own one', async () => {
  await write(OTHER, 1)
  await write(DATABASE, 3)
  await backUp(DATABASE)
  await write(DATABASE, 1)
  await world.net.node().deleteExpired(signal)
  copy(keysIn(`history/${NETWORK}/${OTHER}/`), new RegExp(`${OTHER}/g1-\\w+`), `${DATABASE}/g1-0`)
  await expect(world.net.restore()).rejects.toMatchObject(DAMAGED)
})

test.each([
  ['network', NETWORK, 'c'.repeat(32)],
  ['time', /\/\d{8}T/, '/20400101T'],
])('the record of a network under another %s gives no keys', async (_, from, to) => {
  const content = () => ({ nodes: [], databases: [], keys: [{ id: 'k1', revoked: false }] })
  const networkOf = (id: string) =>
    new NetworkBackups(world.store, { own: () => ownNetworkOf(id, content), nowMs: () => 1_000 })
  await networkOf(NETWORK).backUp(signal)
  move(keysIn('networks/'), from, to)
  await expect(networkOf('b'.repeat(32)).find(undefined, signal)).rejects.toMatchObject(DAMAGED)
})
