import { existsSync, mkdtempSync, readFileSync, rmSync, truncateSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { checksumOfPages, type PageSums, sumPagesNow } from '@dbcluster/base'
import { afterAll, expect, test } from '@jest/globals'
import { copySmallFile } from '../src/backups/copy-small-file.js'

const folder = mkdtempSync(join(tmpdir(), 'dbcluster-small-'))
afterAll(() => rmSync(folder, { recursive: true }))

const CONTENT = Buffer.concat([Buffer.from('SQLite format 3\0'), Buffer.alloc(4_080, 2)])
// Four pages of 1 KiB.
CONTENT.writeUInt16BE(1_024, 16)
CONTENT.writeUInt32BE(4, 28)

const newFile = () => {
  const path = join(mkdtempSync(join(folder, 'replica-')), 'db.sqlite')
  writeFileSync(path, CONTENT)
  return { path, to: `${path}.copy` }
}

test.each([
  [true, CONTENT],
  [false, Buffer.from(CONTENT).fill(1, 18, 20).fill(0, 68, 72)],
])('only an image keeps the WAL mode and the data version (image: %s)', async (asImage, wanted) => {
  const { path, to } = newFile()
  expect(await copySmallFile({ path }, { to, asImage })).toBe(true)
  expect([readFileSync(to).equals(wanted), readFileSync(path).equals(CONTENT)]).toEqual([true, true])
})

test.each<[string, (path: string) => void]>([
  ['has a log', (path) => writeFileSync(`${path}-wal`, 'frames')],
  ['is large', (path) => truncateSync(path, 17 * 1024 * 1024)],
  ['has no header', (path) => truncateSync(path, 0)],
  ['lacks its last page', (path) => truncateSync(path, 3_072)],
  ['changes meanwhile', (path) => queueMicrotask(() => utimesSync(path, 1, 1))],
])('a file that %s leaves no copy', async (_, change) => {
  const { path, to } = newFile()
  change(path)
  expect([await copySmallFile({ path }, { to }), existsSync(to)]).toEqual([false, false])
})

test("a sleeper's file leaves a copy only if it matches its checksum", async () => {
  const { path, to } = newFile()
  const checksum = checksumOfPages(sumPagesNow(path) as PageSums)
  expect(await copySmallFile({ path, checksum }, { to })).toBe(true)
  writeFileSync(path, CONTENT.with(3_000, 3))
  expect([await copySmallFile({ path, checksum }, { to }), existsSync(to)]).toEqual([false, false])
})
