import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { Decrypter } from 'age-encryption'
import { encryptedSize } from '../src/encryption/age.js'
import { type BackupKeys, createBackupKey, parseBackupKeys } from '../src/encryption/backup-keys.js'
import { ALLOWANCE, EncryptedStore, keyMarkOf } from '../src/encryption/encrypted-store.js'
import type { BackupStore } from '../src/store/backup-store.js'
import { readBytes, writeBytes } from '../src/store/small-entries.js'
import { encryptAll } from '../src/tasks/encrypt-all.js'
import { earlierEntriesOf } from '../src/upgrader.js'
import { DATABASE, HOUR_MS, signal } from './support/backup-node.js'
import { MemoryStore, storeIsDown } from './support/memory-store.js'
import { HistoryNetwork } from './support/model/history-network.js'

const [oldFile, newFile] = [await createBackupKey(), await createBackupKey()]
const [oldKeys, newKeys, bothKeys] = (await Promise.all(
  [oldFile.text, newFile.text, newFile.text + oldFile.text].map((text) => parseBackupKeys(text, 'backup.key')),
)) as [BackupKeys, BackupKeys, BackupKeys]

const put = (store: BackupStore, bytes: Uint8Array, key = 'databases/a') => writeBytes(store, { key, bytes }, signal)
const get = (store: BackupStore, key = 'databases/a') => readBytes(store, key, signal)
const storeWith = async (bytes: Uint8Array) => {
  const raw = new MemoryStore()
  const store = new EncryptedStore(raw, { keys: oldKeys })
  await put(store, bytes)
  return { raw, store, stored: raw.entries.get('databases/a') as Buffer }
}

test.each([1, 65_535, 65_536, 65_537, 600_000])(
  '%i bytes are an age file of a known size, and come back',
  async (size) => {
    const bytes = randomBytes(size)
    const { store, stored } = await storeWith(bytes)
    const decrypter = new Decrypter()
    decrypter.addIdentity(oldKeys[0].identity)
    const contents = [await get(store), await decrypter.decrypt(new Uint8Array(stored))]
    expect([stored.length, ...contents.map((content) => bytes.equals(content))]).toEqual([
      encryptedSize(size),
      true,
      true,
    ])
  },
)

test('each changed byte, and each cut, is damage', async () => {
  const { raw, store, stored } = await storeWith(Buffer.from('secret'))
  // A file that does not begin like an age file counts as not encrypted. Its reader finds that it is no gzip and no JSON.
  for (let at = 'age-encryption.org/v1\n'.length; at < stored.length; at += 3) {
    const changed = Buffer.from(stored)
    changed.writeUInt8(stored.readUInt8(at) ^ 1, at)
    for (const content of [changed, stored.subarray(0, at)]) {
      raw.entries.set('databases/a', content)
      await expect(get(store)).rejects.toMatchObject({ code: 'BACKUP_DAMAGED' })
    }
  }
})

test('a failure of the store, or of the content, is no damage and leaves nothing', async () => {
  const { raw, store, stored } = await storeWith(randomBytes(300_000))
  const breaking = async function* (bytes: Uint8Array): AsyncGenerator<Uint8Array> {
    yield bytes
    throw storeIsDown()
  }
  await expect(store.put('databases/b', breaking(stored), signal)).rejects.toThrow('the store is down')
  await expect(get(store, 'databases/b')).rejects.toMatchObject({ code: 'BACKUP_NOT_FOUND' })
  for (const end of [50, 200_000]) {
    raw.get = () => breaking(stored.subarray(0, end))
    await expect(get(store)).rejects.toMatchObject({ code: 'BACKUP_STORE_FAILED' })
  }
})

test.each([
  ['no key', undefined, `is encrypted with the key ${oldFile.id}, and this node has no key`],
  ['another key', newKeys, `with the key ${oldFile.id}, and backup.encryption_key_file has only ${newFile.id}`],
])('with %s, no call works, also on a node that has used the store before', async (_, keys, message) => {
  const raw = new MemoryStore()
  const earlier = new EncryptedStore(raw, { keys })
  await earlier.list('databases', signal)
  await put(new EncryptedStore(raw, { keys: oldKeys }), Buffer.from('secret'))
  const store = new EncryptedStore(raw, { keys })
  for (const call of [() => get(earlier), () => store.list('databases', signal), () => put(store, Buffer.from('x'))])
    await expect(call()).rejects.toMatchObject({
      code: 'BACKUP_STORE_FAILED',
      message: expect.stringContaining(message),
    })
})

const REFUSED = { code: 'BACKUP_DAMAGED', message: expect.stringContaining('is not encrypted') }
const earlier = { onAllowed: async () => undefined }

test('a new encrypted store refuses an unencrypted entry, and encryptAll does not make it genuine', async () => {
  const { raw, store, stored } = await storeWith(Buffer.from('{}'))
  await put(raw, Buffer.from('forged'))
  for (const allowance of [Buffer.from(JSON.stringify({ key: ALLOWANCE })), stored]) {
    raw.entries.set(ALLOWANCE, allowance)
    await expect(get(store)).rejects.toMatchObject(REFUSED)
  }
  expect(await encryptAll(raw, oldKeys, { signal })).toMatchObject({ rewritten: 0, damaged: ['databases/a'] })
  expect(String(await get(new EncryptedStore(raw, { keys: oldKeys, isStrict: false })))).toBe('forged')
})

test('all nodes read the entries from before the key until encryptAll, unless they are strict', async () => {
  const raw = new MemoryStore()
  await put(raw, Buffer.from('plain'))
  await put(new EncryptedStore(raw, { keys: oldKeys, earlier }), Buffer.from('secret'), 'databases/b')
  expect(String(await get(new EncryptedStore(raw, { keys: oldKeys })))).toBe('plain')
  await expect(get(new EncryptedStore(raw, { keys: oldKeys, isStrict: true }))).rejects.toMatchObject(REFUSED)
  await encryptAll(raw, oldKeys, { signal })
  await put(raw, Buffer.from('forged'))
  await expect(get(new EncryptedStore(raw, { keys: oldKeys }))).rejects.toMatchObject(REFUSED)
})

test('a node allows earlier entries once, and only if it has used the store without its key', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'dbcluster-earlier-'))
  const start = (hasKey: boolean, isSameStore: boolean) => earlierEntriesOf(dataDir, { hasKey, isSameStore })
  expect([await start(true, false), await start(true, true), await start(false, true)]).toEqual(
    Array(3).fill(undefined),
  )
  const first = await start(true, true)
  expect(first).toBeDefined()
  await first?.onAllowed()
  expect(await start(true, true)).toBeUndefined()
  rmSync(dataDir, { recursive: true })
})

describe('a key file', () => {
  const { identity } = oldKeys[0]
  test.each([
    ['from age-keygen', `# created: 2027-01-01T00:00:00Z\n# public key: age1…\n${identity}\n`],
    ['from Windows', `\uFEFF# key\r\n${identity} \r\n\r\n`],
  ])('%s is read', async (_, text) => expect(await parseBackupKeys(text, 'backup.key')).toEqual(oldKeys))

  test.each([
    ['# nothing', 'backup.key has no key'],
    [`\n${identity.slice(0, -1)}`, 'line 2 of backup.key is no whole key of the form AGE-SECRET-KEY-1…'],
    [
      identity.replace(/.$/, (last) => (last === 'Q' ? 'P' : 'Q')),
      'line 1 of backup.key is no whole key of the form AGE-SECRET-KEY-1…',
    ],
    [oldFile.text.repeat(17), 'backup.key has more than 16 keys'],
  ])('that is wrong is refused without being quoted (%#)', (text, message) =>
    expect(parseBackupKeys(text, 'backup.key')).rejects.toMatchObject({ code: 'KEY_INVALID', message }),
  )
})

test('encryptAll leaves a store alone in which no node has used a key', async () => {
  const raw = new MemoryStore()
  await put(raw, Buffer.from('plain'))
  await expect(encryptAll(raw, oldKeys, { signal })).rejects.toThrow('no node has used a key')
  expect(String(await get(raw))).toBe('plain')
})

test('encryptAll does not bring back what a purge deletes meanwhile', async () => {
  const raw = new MemoryStore()
  const net = new HistoryNetwork(raw)
  for (const waitMs of [2_000, HOUR_MS, HOUR_MS]) {
    net.write()
    await net.tick(waitMs)
  }
  net.store = new EncryptedStore(raw, { keys: oldKeys, earlier })
  for (const id of [0, 1, 2]) net.start(id)
  await put(net.store, Buffer.from('marks the store'))
  const upload = raw.put.bind(raw)
  raw.put = async (key, content) => {
    const chunks = []
    for await (const chunk of content) chunks.push(chunk)
    if (key.startsWith('history/')) {
      raw.put = upload
      await net.node().purge(DATABASE, { signal })
    }
    raw.entries.set(key, Buffer.concat(chunks))
  }
  await encryptAll(raw, oldKeys, { signal })
  expect([raw.keys('.purged').length, await raw.list('history')]).toEqual([1, []])
  rmSync(net.folder, { recursive: true })
})

test('after encryptAll, the new key alone restores each moment from before any key, and from the old one', async () => {
  const raw = new MemoryStore()
  let current: BackupStore = raw
  const net = new HistoryNetwork({
    place: raw.place,
    put: (...given) => current.put(...given),
    get: (...given) => current.get(...given),
    list: (...given) => current.list(...given),
    delete: (...given) => current.delete(...given),
  })
  const moments = []
  for (const keys of [undefined, oldKeys, bothKeys]) {
    current = new EncryptedStore(raw, { keys, earlier })
    for (const waitMs of [2_000, HOUR_MS, 2_000]) {
      moments.push({ content: net.write(), atMs: net.nowMs })
      await net.tick(waitMs)
    }
  }
  raw.entries.set('history/broken', Buffer.from('age-encryption.org/v1\nbroken'))
  const first = await encryptAll(raw, bothKeys, { signal })
  expect([first.rewritten > 4, first.damaged]).toEqual([true, ['history/broken']])
  expect(await encryptAll(raw, bothKeys, { signal })).toMatchObject({ rewritten: 0 })
  current = new EncryptedStore(raw, { keys: newKeys, isStrict: true })
  net.start(0)
  for (const { atMs, content } of moments) expect(await net.restore(atMs)).toMatchObject({ content })
  expect(await net.node().catalog().latest({ database: DATABASE, generation: 1 }, signal)).toBeDefined()
  expect([...raw.entries].filter(([, bytes]) => !String(bytes).startsWith('age-')).map(([key]) => key)).toEqual([
    keyMarkOf(newFile.id),
  ])
  rmSync(net.folder, { recursive: true })
})
