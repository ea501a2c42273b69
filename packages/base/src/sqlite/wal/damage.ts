import { statSync } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { FRAME_HEADER, parseFrame, WAL_HEADER } from './frames.js'

const FRAMES_PER_READ = 64
const MEMORY_PAGE_BYTES = 4_096

/** A frame that is being written looks damaged for a moment. */
const CONFIRM_MS = 100

type Sum = readonly [number, number]

/**
 * Whether a log has a damaged frame that SQLite would use. SQLite verifies frames only after a crash, so it reads such a frame as it
 * is, and a snapshot takes it over. The log may grow meanwhile, but it must not start over.
 */
export const hasDamagedFrame = async (path: string): Promise<boolean> => {
  const offset = await findDamage(path)
  if (offset === undefined) return false
  await pause(CONFIRM_MS)
  return (await findDamage(path)) === offset
}

const findDamage = async (path: string): Promise<number | undefined> => {
  if ((statSync(path, { throwIfNoEntry: false })?.size ?? 0) <= WAL_HEADER.bytes) return undefined
  const file = await open(path, 'r')
  return findIn(file).finally(() => file.close())
}

/** @returns the offset of the first damaged part */
const findIn = async (file: FileHandle): Promise<number | undefined> => {
  const { size } = await file.stat()
  const { buffer: header } = await file.read(Buffer.alloc(WAL_HEADER.bytes), 0, WAL_HEADER.bytes, 0)
  const isLittleEndian = (header.readUInt32BE() & 1) === 0
  const add = (sum: Sum, bytes: Buffer): Sum => extend(sum, bytes, isLittleEndian)
  const frameBytes = FRAME_HEADER.bytes + header.readUInt32BE(WAL_HEADER.pageSizeAt)
  let previous = sumAt(header, WAL_HEADER.sumAt)
  if (frameBytes === FRAME_HEADER.bytes || !isSame(add([0, 0], header.subarray(0, WAL_HEADER.sumAt)), previous))
    return 0
  const salts = header.toString('hex', WAL_HEADER.saltsAt, WAL_HEADER.sumAt)
  const piece = Buffer.allocUnsafe(Math.min(size, FRAMES_PER_READ * frameBytes))
  let firstWrong: number | undefined
  for (let start: number = WAL_HEADER.bytes; start < size; start += piece.length) {
    const { bytesRead } = await file.read(piece, 0, Math.min(piece.length, size - start), start)
    for (let at = 0; at < bytesRead; at += frameBytes) {
      const frame = piece.subarray(at, at + frameBytes)
      if (at + frameBytes > bytesRead) return isBetweenWrites(size, bytesRead - at) ? undefined : start + at
      const { page, pagesAfterCommit, isLeftOver } = parseFrame({ salts }, frame)
      if (page === 0) return start + at
      const computed = add(add(previous, frame.subarray(0, FRAME_HEADER.saltsAt)), frame.subarray(FRAME_HEADER.bytes))
      previous = sumAt(frame, FRAME_HEADER.sumAt)
      if (isLeftOver || !isSame(computed, previous)) firstWrong ??= start + at
      // After the last commit, a transaction that was rolled back may have left wrong frames.
      if (firstWrong !== undefined && !isLeftOver && pagesAfterCommit > 0) return firstWrong
    }
  }
  return undefined
}

/** A log ends within a frame after SQLite has written its header, or the kernel has written one page of memory. */
const isBetweenWrites = (size: number, lastFrameBytes: number): boolean =>
  lastFrameBytes === FRAME_HEADER.bytes || size % MEMORY_PAGE_BYTES === 0

const extend = ([first, second]: Sum, bytes: Buffer, isLittleEndian: boolean): Sum => {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  let [a, b] = [first | 0, second | 0]
  for (let at = 0; at < bytes.length; at += 8) {
    a = (a + words.getInt32(at, isLittleEndian) + b) | 0
    b = (b + words.getInt32(at + 4, isLittleEndian) + a) | 0
  }
  return [a, b]
}

const sumAt = (bytes: Buffer, at: number): Sum => [bytes.readInt32BE(at), bytes.readInt32BE(at + 4)]

const isSame = (a: Sum, b: Sum): boolean => a[0] === b[0] && a[1] === b[1]
