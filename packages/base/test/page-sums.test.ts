import { createHash } from 'node:crypto'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { afterAll, describe, expect, it } from '@jest/globals'
import {
  checksumOfPages,
  DATABASE_HEADER,
  type PageSums,
  pageSumsPath,
  readPageSums,
  sumPages,
  sumPagesNow,
  withCommonHeader,
  writePageSums,
} from '../src/index.js'

const folder = mkdtempSync(join(tmpdir(), 'dbcluster-sums-'))
afterAll(() => rmSync(folder, { recursive: true }))

const fileOf = (pages: number, pageBytes = 4_096) => {
  const content = createHash('shake128', { outputLength: pages * pageBytes }).digest()
  content.writeUInt16BE(pageBytes === 65_536 ? 1 : pageBytes, DATABASE_HEADER.pageSizeAt)
  const path = join(mkdtempSync(join(folder, 'file-')), 'db.sqlite')
  writeFileSync(path, content)
  return { path, content, checksum: crc32(withCommonHeader(Buffer.from(content))) }
}

describe.each([
  [1, 512],
  [700, 4_096],
  [40, 65_536],
])('a file of %d pages of %d bytes', (pages, pageBytes) => {
  it('has page sums that give its checksum', async () => {
    const { path, checksum } = fileOf(pages, pageBytes)
    const found = (await sumPages(path)) as PageSums
    expect([found.sums.length, found.pageBytes, checksumOfPages(found)]).toEqual([pages, pageBytes, checksum])
    expect(sumPagesNow(path)).toEqual(found)
  })

  it('has none if it is cut, empty or missing', async () => {
    const { path, content } = fileOf(pages, pageBytes)
    for (const bytes of [content.length - 1, 50, 0]) {
      writeFileSync(path, content.subarray(0, bytes))
      expect([await sumPages(path), sumPagesNow(path)]).toEqual([undefined, undefined])
    }
    rmSync(path)
    expect([await sumPages(path), sumPagesNow(path)]).toEqual([undefined, undefined])
  })
})

describe('the list of page sums', () => {
  it('is not stored for a small file', () => {
    const { path } = fileOf(64)
    writePageSums(path, sumPagesNow(path) as PageSums)
    expect(existsSync(pageSumsPath(path))).toBe(false)
  })

  it('counts only while it is whole, and gives the checksum of the file', () => {
    const { path, checksum } = fileOf(65)
    const found = sumPagesNow(path) as PageSums
    expect(readPageSums(path, checksum)).toBeUndefined()
    writePageSums(path, found)
    expect([readPageSums(path, checksum), readPageSums(path, checksum + 1)]).toEqual([found, undefined])
    const stored = readFileSync(pageSumsPath(path))
    for (let at = 0; at < stored.length; at += 1)
      for (const damaged of [stored.subarray(0, at), stored.with(at, (stored[at] ?? 0) ^ (1 << (at % 8)))]) {
        writeFileSync(pageSumsPath(path), damaged)
        expect(readPageSums(path, checksum)).toBeUndefined()
      }
  })
})
