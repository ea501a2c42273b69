import { closeSync, openSync, readSync } from 'node:fs'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { BOLT, type BoltEntry, damaged, entriesOf, LEVELS_MAX, META_BYTES, type Meta, metaIn } from './bolt-file.js'

/*
 * Reads one bucket of a BoltDB file that another process writes, without a lock. BoltDB overwrites no page of the newest
 * transaction before it has committed another one. So what was read is valid if the meta pages are the same before and after. A busy log commits
 * every millisecond, so each step is short and synchronous: it goes down to one leaf.
 */

/** Each attempt takes microseconds. So many fail only if the writer never pauses. */
const ATTEMPTS_MAX = 1_000

/** The file changed during each attempt to read it. */
export class BoltBusyError extends Error {}

/** Where a leaf is. */
interface Leaf {
  /** Reads a part of it; by default all. */
  readonly read: (at?: number, length?: number) => Buffer
  readonly page: number
  /** The first key of the next leaf; undefined for the last one. */
  readonly next: Buffer | undefined
}

/** The entries of a leaf, and the key at which the next leaf begins. */
export interface LeafEntries extends Pick<Leaf, 'next'> {
  readonly entries: readonly BoltEntry[]
}

/** One bucket of an open file. Its methods throw `BoltBusyError`, or another error if the file is damaged. */
export class LiveBucket {
  readonly #fd: number
  readonly #name: Buffer

  constructor(path: string, name: string) {
    this.#fd = openSync(path, 'r')
    this.#name = Buffer.from(name, 'latin1')
  }

  close(): void {
    closeSync(this.#fd)
  }

  /** The first (0) or the last (-1) key; undefined if there is none. It reads no value, however large. */
  keyAt(end: 0 | -1): Promise<Buffer | undefined> {
    return this.#retry(() =>
      this.#unchanged((meta) => {
        const leaf = this.#descend(meta, (branch) => (end === 0 ? 0 : branch.readUInt16LE(10) - 1))
        const count = leaf?.read(0, BOLT.head).readUInt16LE(10) ?? 0
        if (leaf === undefined || count === 0) return undefined
        const at = BOLT.head + (end === 0 ? 0 : count - 1) * BOLT.entry
        const entry = leaf.read(at, BOLT.entry)
        return leaf.read(at + entry.readUInt32LE(4), entry.readUInt32LE(8))
      }),
    )
  }

  /** The leaf in which a key is, or would be. */
  leafOf(key: Buffer): Promise<LeafEntries> {
    const find = (meta: Meta): Leaf | undefined => this.#descend(meta, (branch) => childWith(key, branch))
    return this.#retry(() => {
      const found = this.#unchanged((meta) => ({ leaf: find(meta), transaction: meta.transaction }))
      if (found === undefined) return undefined
      const { leaf, transaction } = found.value ?? {}
      if (leaf === undefined) return { value: { entries: [], next: undefined } }
      const bytes = leaf.read()
      // A leaf of megabytes takes longer than a commit. But appends change only the last leaf, so another one is valid while it stays in its page.
      const isValid =
        this.#meta()?.transaction === transaction ||
        (leaf.next !== undefined && isSame(leaf, this.#unchanged(find)?.value))
      return isValid ? { value: { entries: entriesOf(bytes), next: leaf.next } } : undefined
    })
  }

  async #retry<T>(attempt: () => { readonly value: T } | undefined): Promise<T> {
    for (let count = 0; count < ATTEMPTS_MAX; count += 1) {
      const result = attempt()
      if (result !== undefined) return result.value
      await nextTurn()
    }
    throw new BoltBusyError(`raft.db changed during each of ${ATTEMPTS_MAX} reads`)
  }

  /** @returns undefined if a transaction was committed meanwhile. An error then means nothing either */
  #unchanged<T>(read: (meta: Meta) => T): { readonly value: T | undefined } | undefined {
    const meta = this.#meta()
    if (meta === undefined) return { value: undefined }
    const isUnchanged = (): boolean => this.#meta()?.transaction === meta.transaction
    try {
      const value = read(meta)
      return isUnchanged() ? { value } : undefined
    } catch (error) {
      if (isUnchanged()) throw error
      return undefined
    }
  }

  /** @returns undefined without the bucket */
  #descend(meta: Meta, choose: (branch: Buffer) => number): Leaf | undefined {
    // Raft has two buckets, so the root is one leaf.
    const bucket = entriesOf(this.#page(meta, meta.root)()).find(({ key }) => key.equals(this.#name))?.value
    if (bucket === undefined) return undefined
    let page = Number(bucket.readBigUInt64LE(0))
    let next: Buffer | undefined
    // A small bucket lies in its entry.
    const inline = bucket.subarray(BOLT.bucket)
    if (page === 0) return { page, next, read: (at = 0, length = inline.length) => inline.subarray(at, at + length) }
    for (let level = 0; level < LEVELS_MAX; level += 1) {
      const read = this.#page(meta, page)
      const kind = read(0, BOLT.head).readUInt16LE(8)
      if (kind === BOLT.leaf) return { page, next, read }
      if (kind !== BOLT.branch) break
      const branch = read()
      const child = choose(branch)
      if (child + 1 < branch.readUInt16LE(10)) next = branchKey(branch, child + 1)
      page = Number(branch.readBigUInt64LE(BOLT.head + child * BOLT.entry + 8))
    }
    throw damaged()
  }

  /** Reads the first page at once, and its overflow pages when they are needed. */
  #page({ pageBytes, pages }: Meta, page: number): Leaf['read'] {
    const first = this.#read(page * pageBytes, pageBytes)
    const size = (1 + first.readUInt32LE(12)) * pageBytes
    if (page + size / pageBytes > pages) throw damaged()
    return (at = 0, length = size) => {
      if (at + length > size) throw damaged()
      return at + length <= pageBytes ? first.subarray(at, at + length) : this.#read(page * pageBytes + at, length)
    }
  }

  /** Undefined while the file is empty. */
  #meta(): Meta | undefined {
    const bytes = Buffer.allocUnsafe(META_BYTES)
    if (readSync(this.#fd, bytes, 0, META_BYTES, 0) < META_BYTES) return undefined
    const first = metaIn(bytes)
    const second = metaIn(this.#read(first.pageBytes, META_BYTES))
    return first.transaction > second.transaction ? first : second
  }

  #read(at: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length)
    if (readSync(this.#fd, bytes, 0, length, at) < length) throw damaged()
    return bytes
  }
}

const isSame = (before: Leaf, after: Leaf | undefined): boolean =>
  after?.page === before.page && before.next !== undefined && after.next?.equals(before.next) === true

const branchKey = (branch: Buffer, child: number): Buffer => {
  const at = BOLT.head + child * BOLT.entry
  const start = at + branch.readUInt32LE(at)
  return branch.subarray(start, start + branch.readUInt32LE(at + 4))
}

/** The last child whose first key is not after this one, or else the first child. */
const childWith = (key: Buffer, branch: Buffer): number => {
  let [low, high] = [0, branch.readUInt16LE(10) - 1]
  while (low < high) {
    const middle = Math.ceil((low + high) / 2)
    if (branchKey(branch, middle).compare(key) <= 0) low = middle
    else high = middle - 1
  }
  return low
}
