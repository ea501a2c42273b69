import { DATABASE_HEADER, journalModeBytes } from '@dbcluster/base'
import { SYNC_PAGE_BYTES as PAGE_BYTES } from '@dbcluster/protocol'
import type { PrivateFile } from '../private-file.js'

/** The length of a b-tree page's header, by its first byte. In a file below 128 GiB, an overflow page begins with 0 or 1. */
const TREE_HEADER_BYTES: Readonly<Record<number, number>> = { 2: 12, 5: 12, 10: 8, 13: 8 }
const LEAVES_MAX = PAGE_BYTES / 4 - 2
/** SQLite leaves this page to the file locks. */
const LOCK_PAGE = 2 ** 30 / PAGE_BYTES + 1

/** What the header of a client's file has in place of the replica's values. */
export interface ClientHeader {
  readonly schemaCookie: number
  readonly applicationId: number
}

/** The pages of a view as an embedded replica gets them. Free space is zero, because it holds deleted rows. */
export class ClientPages {
  readonly count: number
  readonly #file: PrivateFile
  readonly #header: ClientHeader
  /** The free pages that each trunk of the free list names. */
  readonly #trunks = new Map<number, readonly number[]>()
  readonly #isFree: Uint8Array
  /** The distance between the pointer maps of `auto_vacuum`; 0 without them. */
  readonly #mapDistance: number

  constructor(file: PrivateFile, header: ClientHeader) {
    this.#file = file
    this.#header = header
    this.count = Math.floor(file.bytes / PAGE_BYTES)
    this.#isFree = new Uint8Array(this.count + 1)
    const page = Buffer.alloc(PAGE_BYTES)
    file.read(page, 0)
    const usableBytes = PAGE_BYTES - page.readUInt8(DATABASE_HEADER.reservedAt)
    this.#mapDistance = page.readUInt32BE(DATABASE_HEADER.largestRootAt) === 0 ? 0 : Math.floor(usableBytes / 5) + 1
    for (let trunk = page.readUInt32BE(DATABASE_HEADER.firstTrunkAt); trunk > 0 && !this.#trunks.has(trunk); ) {
      file.read(page, (trunk - 1) * PAGE_BYTES)
      const length = Math.min(page.readUInt32BE(4), LEAVES_MAX)
      const leaves = Array.from({ length }, (_, at) => page.readUInt32BE(8 + 4 * at))
      for (const leaf of leaves) this.#isFree[leaf] = 1
      this.#trunks.set(trunk, leaves)
      trunk = page.readUInt32BE(0)
    }
  }

  /** The pages that a write to this one may have freed. SQLite does not write those themselves. */
  freedBy(number: number): readonly number[] {
    return this.#trunks.get(number) ?? []
  }

  /** Fills `page`. @returns false for a free page, which has only zeros */
  read(number: number, page: Buffer): boolean {
    if (this.#isFree[number] === 1) {
      page.fill(0)
      return false
    }
    this.#file.read(page, (number - 1) * PAGE_BYTES)
    const leaves = this.#trunks.get(number)
    if (leaves !== undefined) page.fill(0, 8 + 4 * leaves.length)
    else if (!this.#isPointerMap(number)) clearGaps(page, number === 1 ? DATABASE_HEADER.bytes : 0)
    if (number === 1) this.#writeHeader(page)
    return true
  }

  #isPointerMap(number: number): boolean {
    if (this.#mapDistance === 0 || number === 1) return false
    const map = number - ((number - 2) % this.#mapDistance)
    return number === (map === LOCK_PAGE ? map + 1 : map)
  }

  /** Nothing in it changes with each write, so the first page is seldom sent. */
  #writeHeader(page: Buffer): void {
    page.set(journalModeBytes('wal'), DATABASE_HEADER.journalModeAt)
    page.writeUInt32BE(1, DATABASE_HEADER.changeCounterAt)
    page.writeUInt32BE(1, DATABASE_HEADER.validForAt)
    page.writeUInt32BE(this.count, DATABASE_HEADER.pagesAt)
    page.writeInt32BE(this.#header.schemaCookie, DATABASE_HEADER.schemaVersionAt)
    page.writeInt32BE(this.#header.applicationId, DATABASE_HEADER.applicationIdAt)
  }
}

/** Clears the unallocated space and the free blocks of a b-tree page, whose header begins at `at`. */
const clearGaps = (page: Buffer, at: number): void => {
  const headerBytes = TREE_HEADER_BYTES[page.readUInt8(at)]
  if (headerBytes === undefined) return
  const clear = (from: number, end: number): void => void page.subarray(from, end).fill(0)
  clear(at + headerBytes + 2 * page.readUInt16BE(at + 3), page.readUInt16BE(at + 5))
  for (let last = 0, block = page.readUInt16BE(at + 1); block > last && block + 4 <= PAGE_BYTES; ) {
    clear(block + 4, block + page.readUInt16BE(block + 2))
    last = block
    block = page.readUInt16BE(block)
  }
}
