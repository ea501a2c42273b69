import { closeSync, fstatSync, ftruncateSync, openSync, readSync } from 'node:fs'
import { writeAll } from '../write-all.js'

const BLOCK_BYTES = 1024 * 1024

/** Writes only the blocks that differ from the original. That is faster than writing the whole file again. */
export const copyChangedBlocks = (original: number, path: string): void => {
  const copy = openSync(path, 'r+')
  const [wanted, found] = [Buffer.allocUnsafe(BLOCK_BYTES), Buffer.allocUnsafe(BLOCK_BYTES)]
  let at = 0
  for (;;) {
    const length = readSync(original, wanted, 0, BLOCK_BYTES, at)
    if (length === 0) break
    const known = readSync(copy, found, 0, length, at)
    const block = wanted.subarray(0, length)
    if (known < length || !block.equals(found.subarray(0, length))) writeAll(copy, block, at)
    at += length
  }
  if (fstatSync(copy).size > at) ftruncateSync(copy, at)
  closeSync(copy)
}
