import { expect, test } from '@jest/globals'
import { type BackupStore, deleteAllIn, foldersIn } from '../../src/store/backup-store.js'

const signal = new AbortController().signal

const pieces = async function* (...chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks
}

const contentOf = async (store: BackupStore, key: string): Promise<Buffer> => {
  const chunks: Uint8Array[] = []
  for await (const chunk of store.get(key, signal)) chunks.push(chunk)
  return Buffer.concat(chunks)
}

/** What every store must do. @param openStore an empty one for each test */
export const behavesLikeABackupStore = (openStore: () => Promise<BackupStore>): void => {
  test('what was put comes back as it was, and is replaced by what is put next', async () => {
    const store = await openStore()
    await store.put('databases/a/1.json', pieces(Buffer.from('{"a"'), Buffer.from(':1}')), signal)
    expect(String(await contentOf(store, 'databases/a/1.json'))).toBe('{"a":1}')
    await store.put('databases/a/1.json', pieces(Buffer.from('{}')), signal)
    expect(String(await contentOf(store, 'databases/a/1.json'))).toBe('{}')
  })

  test('an entry may be larger than one request, whatever the sizes of its pieces', async () => {
    const store = await openStore()
    // 20 MiB and a bit: three parts.
    const chunks = Array.from({ length: 21 }, (_, at) => Buffer.alloc(1_000_003, at + 1))
    await store.put('large', pieces(...chunks), signal)
    const found = await contentOf(store, 'large')
    expect(found.equals(Buffer.concat(chunks))).toBe(true)
    expect(await store.list('', signal)).toEqual([{ key: 'large', bytes: 21_000_063 }])
  })

  test('a folder lists what is below it, sorted, and nothing of folders with longer names', async () => {
    const store = await openStore()
    for (const key of ['databases/b/2', 'databases/b/1', 'databases/b2/1', 'databases/a/1', 'network/1'])
      await store.put(key, pieces(Buffer.from(key)), signal)
    const keysIn = async (folder: string) => (await store.list(folder, signal)).map(({ key }) => key)
    expect(await keysIn('databases/b')).toEqual(['databases/b/1', 'databases/b/2'])
    expect(await keysIn('databases')).toEqual(['databases/a/1', 'databases/b/1', 'databases/b/2', 'databases/b2/1'])
    expect(await keysIn('nothing')).toEqual([])
    expect([...(await foldersIn(store, 'databases', signal))].sort()).toEqual(['a', 'b', 'b2'])
    for (const folder of ['nothing', 'databases/b']) expect(await foldersIn(store, folder, signal)).toEqual([])
    expect(await keysIn('')).toHaveLength(5)
  })

  test('more entries are listed than fit into one answer (10, where a server lets tests choose)', async () => {
    const store = await openStore()
    const keys = Array.from({ length: 25 }, (_, at) => `many/${at + 10}`)
    for (const key of keys) await store.put(key, pieces(Buffer.from('x')), signal)
    expect((await store.list('many', signal)).map(({ key }) => key)).toEqual(keys)
  })

  test('what was deleted is gone, and deleting it again is no error', async () => {
    const store = await openStore()
    await store.put('one', pieces(Buffer.from('1')), signal)
    await store.delete('one', signal)
    await store.delete('one', signal)
    expect(await store.list('', signal)).toEqual([])
    await expect(contentOf(store, 'one')).rejects.toMatchObject({ code: 'BACKUP_NOT_FOUND' })
  })

  test('many entries are deleted at once, also missing ones, and no others', async () => {
    const store = await openStore()
    for (const key of ['a/1', 'a/2', 'a/3']) await store.put(key, pieces(Buffer.from('1')), signal)
    await deleteAllIn(store, ['a/1', 'a/3', 'a/4'], signal)
    expect(await store.list('', signal)).toEqual([{ key: 'a/2', bytes: 1 }])
  })

  test('content that fails on its way leaves nothing, and keeps what was there', async () => {
    const store = await openStore()
    const broken = async function* (): AsyncGenerator<Uint8Array> {
      yield Buffer.alloc(9 * 1024 * 1024)
      throw new Error('the disk of the node failed')
    }
    await store.put('kept', pieces(Buffer.from('old')), signal)
    for (const key of ['kept', 'new']) await expect(store.put(key, broken(), signal)).rejects.toThrow('the disk of the')
    expect(await store.list('', signal)).toEqual([{ key: 'kept', bytes: 3 }])
  })

  test('who gives up gets his own reason', async () => {
    const store = await openStore()
    const caller = new AbortController()
    const endless = async function* (): AsyncGenerator<Uint8Array> {
      yield Buffer.alloc(1_000)
      caller.abort(new Error('the node stops'))
      for (;;) yield Buffer.alloc(1_000_000)
    }
    await expect(store.put('endless', endless(), caller.signal)).rejects.toThrow('the node stops')
    expect(await store.list('', signal)).toEqual([])
  })
}
