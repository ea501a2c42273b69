import { type FileHandle, open } from 'node:fs/promises'

/*
 * Reads a BoltDB file (https://github.com/etcd-io/bbolt, page.go). It is a tree of pages. The root has named buckets, and each bucket
 * is a tree of keys in order.
 */

/** Numbers of the format: kinds of pages, and sizes in bytes. */
export const BOLT = {
  /** The first four bytes of the content of a meta page. */
  magic: 0xed0cdaed,
  branch: 1,
  leaf: 2,
  meta: 4,
  freelist: 16,
  /** The head of a page, an entry of a branch or a leaf, and the head of a bucket. */
  head: 16,
  entry: 16,
  bucket: 16,
} as const

/** Deeper than any log: a file that leads further is damaged. */
export const LEVELS_MAX = 16

/** A leaf without entries. */
const EMPTY = Buffer.alloc(BOLT.head)
EMPTY.writeUInt16LE(BOLT.leaf, 8)

/** A key with its value in a leaf, or with the page of its child in a branch. */
export interface BoltEntry {
  readonly key: Buffer
  readonly value: Buffer
  readonly child: number
}

/** What a meta page says about its transaction. */
export interface Meta {
  readonly transaction: number
  readonly pageBytes: number
  readonly root: number
  readonly freelist: number
  /** Pages that were ever used. */
  readonly pages: number
}

/** An open file, as of its last transaction. All methods throw if it is damaged. */
export class BoltFile {
  readonly #file: FileHandle
  readonly #meta: Meta | undefined

  private constructor(file: FileHandle, meta: Meta | undefined) {
    this.#file = file
    this.#meta = meta
  }

  /** Opens a file for one piece of work. An empty file has no buckets. */
  static async read<T>(path: string, work: (file: BoltFile) => Promise<T>): Promise<T> {
    const file = await open(path, 'r')
    try {
      return await work(new BoltFile(file, (await file.stat()).size === 0 ? undefined : await newestMeta(file)))
    } finally {
      await file.close()
    }
  }

  /** The first page of each bucket, by name and in order. */
  async buckets(): Promise<ReadonlyMap<string, Buffer>> {
    const buckets = new Map<string, Buffer>()
    for await (const { key, value } of this.entries(this.#meta && (await this.#page(this.#meta.root)))) {
      const at = Number(value.readBigUInt64LE(0))
      // A small bucket lies in its entry.
      buckets.set(key.toString('latin1'), at === 0 ? value.subarray(BOLT.bucket) : await this.#page(at))
    }
    return buckets
  }

  /** The entries of a bucket in order, from a key on. */
  async *entries(page: Buffer = EMPTY, from: Buffer = Buffer.alloc(0)): AsyncGenerator<BoltEntry> {
    const entries = entriesOf(page)
    for (const [at, entry] of entries.entries()) {
      const next = entries[at + 1]
      if (entry.child === 0 && entry.key.compare(from) >= 0) yield entry
      // All of a child's keys come before the first one of the next.
      else if (entry.child !== 0 && (next === undefined || next.key.compare(from) > 0))
        yield* this.entries(await this.#page(entry.child), from)
    }
  }

  /** The first (0) or the last (-1) key of a bucket; undefined if it is empty. */
  async keyAt(end: 0 | -1, root: Buffer = EMPTY): Promise<Buffer | undefined> {
    let page = root
    for (let level = 0; level < LEVELS_MAX; level += 1) {
      const entry = entriesOf(page).at(end)
      if (entry === undefined || entry.child === 0) return entry?.key
      page = await this.#page(entry.child)
    }
    throw damaged()
  }

  /** Bytes in pages that are in use. The file also has free pages, and never gives them back. */
  async usedBytes(): Promise<number> {
    if (this.#meta === undefined) return 0
    const { pageBytes, freelist, pages } = this.#meta
    const page = await this.#page(freelist)
    if (page.readUInt16LE(8) !== BOLT.freelist) throw damaged()
    const count = page.readUInt16LE(10)
    // A count that does not fit into the head stands first in the list.
    return pageBytes * (pages - (count === 0xffff ? Number(page.readBigUInt64LE(BOLT.head)) : count))
  }

  async #page(page: number): Promise<Buffer> {
    const { pageBytes = 0, pages = 0 } = this.#meta ?? {}
    if (page >= pages) throw damaged()
    const head = await this.#file.read(Buffer.alloc(pageBytes), 0, pageBytes, page * pageBytes)
    const length = 1 + head.buffer.readUInt32LE(12)
    if (page + length > pages) throw damaged()
    if (length === 1) return head.buffer
    return (await this.#file.read(Buffer.alloc(length * pageBytes), 0, length * pageBytes, page * pageBytes)).buffer
  }
}

/** Of the two meta pages the one of the last transaction counts. */
const newestMeta = async (file: FileHandle): Promise<Meta> => {
  const read = async (at: number): Promise<Meta> => {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(META_BYTES), 0, META_BYTES, at)
    return metaIn(buffer.subarray(0, bytesRead))
  }
  const first = await read(0)
  const second = await read(first.pageBytes)
  return first.transaction > second.transaction ? first : second
}

/** The part of a meta page that is used. */
export const META_BYTES = 80

/** @throws Error when the bytes are no meta page */
export const metaIn = (page: Buffer): Meta => {
  if (page.length < META_BYTES || page.readUInt32LE(BOLT.head) !== BOLT.magic)
    throw new Error('raft.db has no format that is known here')
  const number = (offset: number): number => Number(page.readBigUInt64LE(offset))
  const pageBytes = page.readUInt32LE(24)
  return { pageBytes, root: number(32), freelist: number(48), pages: number(56), transaction: number(64) }
}

/** The entries of a leaf or a branch. */
export const entriesOf = (page: Buffer): readonly BoltEntry[] => {
  const isLeaf = (page.readUInt16LE(8) & BOLT.leaf) !== 0
  if (!isLeaf && (page.readUInt16LE(8) & BOLT.branch) === 0) throw damaged()
  return Array.from({ length: page.readUInt16LE(10) }, (_, index) => {
    const at = BOLT.head + index * BOLT.entry
    const start = at + page.readUInt32LE(isLeaf ? at + 4 : at)
    const end = start + page.readUInt32LE(isLeaf ? at + 8 : at + 4)
    const value = isLeaf ? page.subarray(end, end + page.readUInt32LE(at + 12)) : Buffer.alloc(0)
    return { key: page.subarray(start, end), value, child: isLeaf ? 0 : Number(page.readBigUInt64LE(at + 8)) }
  })
}

/** The error for pages that make no sense. */
export const damaged = (): Error => new Error('raft.db is damaged')
