import { createHash } from 'node:crypto'
import { crc32 } from 'node:zlib'
import { describe, expect, it } from '@jest/globals'
import { diffPage, fileChecksum, type PageChange, pageChecksum, patchPage, withCommonHeader } from '../src/index.js'

const bytesOf = (seed: unknown, length: number) =>
  createHash('shake128', { outputLength: length }).update(String(seed)).digest()

const changeOf = (page: number, before: Uint8Array, after: Uint8Array) => diffPage(page, before, after) as PageChange

/** The page with some short runs of other bytes. */
const edited = (page: Buffer, seed: number) => {
  const [after, random] = [Buffer.from(page), bytesOf(`edit ${seed}`, 64)]
  for (let at = 0; at < 4 * (1 + (seed % 16)); at += 4)
    bytesOf(`${seed} ${at}`, 1 + (random.readUInt8(at) % 20)).copy(after, random.readUInt16BE(at + 1) % page.length)
  return after
}

describe('the checksums of pages', () => {
  it.each([512, 4_096, 65_536])('give that of the whole file, with pages of %d bytes', (pageBytes) => {
    for (const pages of [1, 2, 37]) {
      const file = bytesOf(pages, pages * pageBytes)
      const sums = Uint32Array.from({ length: pages }, (_, at) =>
        pageChecksum(at + 1, file.subarray(at * pageBytes, (at + 1) * pageBytes)),
      )
      expect(fileChecksum(sums, pageBytes)).toBe(crc32(withCommonHeader(file)))
    }
  })

  it('leave out only the counters of the header and the version of SQLite', () => {
    const page = bytesOf('first', 512)
    const flipped = (at: number) => page.map((byte, index) => (index === at ? byte ^ 1 : byte))
    const ignored = (number: number) =>
      [...page.keys()].filter((at) => pageChecksum(number, flipped(at)) === pageChecksum(number, page))
    expect(ignored(1)).toEqual([24, 25, 26, 27, 92, 93, 94, 95, 96, 97, 98, 99])
    expect(ignored(2)).toEqual([])
  })
})

describe('the change of a page', () => {
  it('turns the old page into the new one', () => {
    for (let seed = 0; seed < 200; seed += 1) {
      const page = bytesOf(seed, 512)
      const after = edited(page, seed)
      expect(patchPage(page, changeOf(2, page, after))).toBe(true)
      expect(page.equals(after)).toBe(true)
    }
  })

  it('has only the bytes that differ, and short gaps between them', () => {
    const after = new Uint8Array(4_096)
    for (const at of [10, 19, 29, 4_095]) after[at] = 1
    const { ranges } = changeOf(2, new Uint8Array(4_096), after)
    expect(ranges.map(([at, bytes]) => [at, bytes.length])).toEqual([
      [10, 10],
      [29, 1],
      [4_095, 1],
    ])
    expect(diffPage(2, after, after)).toBeUndefined()
  })

  it("keeps a replica's own counters, also inside a range", () => {
    const before = bytesOf('header', 512)
    const after = Buffer.from(before).fill(7, 20, 104)
    const own = Buffer.from(before).fill(9, 24, 28).fill(9, 92, 100)
    expect(patchPage(own, changeOf(1, before, after))).toBe(true)
    expect(own.equals(after.fill(9, 24, 28).fill(9, 92, 100))).toBe(true)
  })

  it('is refused by a page with other bytes, or of another size', () => {
    const change = changeOf(2, new Uint8Array(1_024), new Uint8Array(1_024).fill(1, 600, 610))
    expect(patchPage(new Uint8Array(1_024).fill(1, 0, 1), change)).toBe(false)
    expect(patchPage(new Uint8Array(512), change)).toBe(false)
  })
})
