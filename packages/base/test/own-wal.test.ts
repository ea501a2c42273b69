import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import {
  appendCommit,
  emptyFrameIndex,
  type FrameIndex,
  hasDamagedFrame,
  indexFrames,
  readOwnWal,
  walBytes,
} from '../src/index.js'

const PAGE_BYTES = 512
const NOTE = Buffer.alloc(700, 'note')
const pageOf = (page: number) => ({ page, content: Buffer.alloc(PAGE_BYTES, page) })

let path: string
let file: number
let written: FrameIndex
beforeEach(() => {
  path = join(mkdtempSync(join(tmpdir(), 'dbcluster-own-wal-')), 'wal')
  file = openSync(path, 'w+')
  written = emptyFrameIndex(PAGE_BYTES, '0123456789abcdef')
  appendCommit(file, written, { pages: 2, changed: [pageOf(1), pageOf(2)] })
  appendCommit(file, written, { pages: 3, changed: [pageOf(2), pageOf(3)], note: NOTE })
})
afterEach(() => {
  closeSync(file)
  rmSync(join(path, '..'), { recursive: true })
})

test('an index grows commit by commit, and ends as that of the writer', async () => {
  const [index, notes] = [readOwnWal(file) as FrameIndex, [] as Buffer[]]
  expect(indexFrames(file, index, { frames: 3 })).toBe(false)
  expect(index).toMatchObject({ frames: 2, pages: 2 })
  indexFrames(file, index, { frames: Number.POSITIVE_INFINITY, onNote: (note) => notes.push(note) })
  expect(index).toEqual(written)
  expect(Object.fromEntries(index.newest)).toEqual({ 1: 0, 2: 4, 3: 5 })
  expect(notes).toEqual([NOTE])
  expect(await hasDamagedFrame(path)).toBe(false)
})

test('a flipped bit in any byte ends the index before its commit', () => {
  const sound = readFileSync(path)
  for (let at = 0; at < sound.length; at += at % (PAGE_BYTES + 24) < 60 ? 1 : 17) {
    writeFileSync(path, Buffer.from(sound).fill((sound[at] as number) ^ 4, at, at + 1), { flag: 'r+' })
    const index = readOwnWal(file)
    if (index) indexFrames(file, index, { frames: written.frames })
    expect(index?.frames).toBe(at < walBytes(written, 0) ? undefined : at < walBytes(written, 2) ? 0 : 2)
  }
})
