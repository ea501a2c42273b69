import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { readWal } from '@dbcluster/base'
import { writeAll } from '../write-all.js'

const BLOCK_BYTES = 1024 * 1024

/**
 * Copies a write-ahead log up to its current length, or `lengthOf` bytes of it. SQLite ignores a last transaction
 * that is cut off.
 * @returns false if SQLite restarted the log meanwhile, so that the copy mixes two logs
 */
export const copyLog = (from: string, to: string, lengthOf?: (log: number) => number): boolean => {
  const log = openSync(from, 'r')
  const copy = openSync(to, 'wx', 0o600)
  const { salts } = readWal(log)
  const block = Buffer.allocUnsafe(BLOCK_BYTES)
  const size = lengthOf?.(log) ?? fstatSync(log).size
  for (let at = 0; at < size; ) {
    const length = readSync(log, block, 0, Math.min(BLOCK_BYTES, size - at), at)
    if (length === 0) break
    writeAll(copy, block.subarray(0, length))
    at += length
  }
  const isSame = readWal(log).salts === salts
  closeSync(copy)
  closeSync(log)
  return isSame
}
