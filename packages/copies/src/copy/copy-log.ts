import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { writeAll } from '../write-all.js'

const BLOCK_BYTES = 1024 * 1024
/** Its checksum, and numbers that change when SQLite begins it anew (https://sqlite.org/fileformat2.html#walformat). */
const HEADER_BYTES = 32

/**
 * Copies a write-ahead log as long as it is now. Its last transaction may be cut off: SQLite finds out by checksums, and leaves it out.
 * @param lengthOf how many bytes of the open log to copy, if not all
 * @returns false when SQLite has begun the log anew: then the copy has the end of one and the beginning of another
 */
export const copyLog = (from: string, to: string, lengthOf?: (log: number) => number): boolean => {
  const log = openSync(from, 'r')
  const copy = openSync(to, 'wx', 0o600)
  const header = headerOf(log)
  const block = Buffer.allocUnsafe(BLOCK_BYTES)
  const size = lengthOf?.(log) ?? fstatSync(log).size
  for (let at = 0; at < size; ) {
    const length = readSync(log, block, 0, Math.min(BLOCK_BYTES, size - at), at)
    if (length === 0) break
    writeAll(copy, block.subarray(0, length))
    at += length
  }
  const isSame = headerOf(log).equals(header)
  closeSync(copy)
  closeSync(log)
  return isSame
}

const headerOf = (log: number): Buffer => {
  const header = Buffer.alloc(HEADER_BYTES)
  return header.subarray(0, readSync(log, header, 0, HEADER_BYTES, 0))
}
