import { hash } from 'node:crypto'
import { readSync, writeSync } from 'node:fs'

const HASH_BYTES = 16
/** The file is read and written in blocks of so many hashes. */
const BLOCK_HASHES = 256
const BLOCK_BYTES = BLOCK_HASHES * HASH_BYTES

/** Clients choose the content of pages, so the hash must resist collisions. */
export const hashOf = (page: Uint8Array): Buffer => hash('sha512', page, 'buffer').subarray(0, HASH_BYTES)

/** A file with a hash of each page, as the last capture saw it. The place of page 0 has the number of that capture. */
export class PageHashes {
  readonly #descriptor: number
  readonly #blocks = new Map<number, Buffer>()
  readonly #changed = new Set([0])

  constructor(descriptor: number) {
    this.#descriptor = descriptor
  }

  get sequence(): number {
    return this.#block(0).readUInt32BE()
  }

  /** Changes a hash in memory. @returns whether it differs from the one before */
  replace(page: number, given: Buffer): boolean {
    const [block, at] = [Math.floor(page / BLOCK_HASHES), (page % BLOCK_HASHES) * HASH_BYTES]
    if (given.compare(this.#block(block), at, at + HASH_BYTES) === 0) return false
    given.copy(this.#block(block), at)
    this.#changed.add(block)
    return true
  }

  /** Writes the number first, so that a file with any new hash has a new number. */
  store(sequence: number): void {
    this.#block(0).writeUInt32BE(sequence)
    for (const block of this.#changed) writeWhole(this.#descriptor, this.#block(block), block * BLOCK_BYTES)
  }

  #block(number: number): Buffer {
    let block = this.#blocks.get(number)
    if (block === undefined) {
      block = Buffer.alloc(BLOCK_BYTES)
      readSync(this.#descriptor, block, 0, BLOCK_BYTES, number * BLOCK_BYTES)
      this.#blocks.set(number, block)
    }
    return block
  }
}

/** A full disk first causes a short write, and only then an error. */
export const writeWhole = (descriptor: number, bytes: Uint8Array, at: number): void => {
  for (let done = 0; done < bytes.length; ) done += writeSync(descriptor, bytes, done, bytes.length - done, at + done)
}
