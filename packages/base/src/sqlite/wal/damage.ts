import { statSync } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { setTimeout as pause } from 'node:timers/promises'
import { hasLittleEndianSums, isSameSum, sumAt, sumOfFrame, sumOfHeader } from './checksum.js'
import { FRAME_HEADER, parseFrame, WAL_HEADER } from './frames.js'

const FRAMES_PER_READ = 64
const MEMORY_PAGE_BYTES = 4_096

/** A frame that is being written looks damaged for a moment. */
const CONFIRM_MS = 100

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
  const isLittleEndian = hasLittleEndianSums(header)
  const frameBytes = FRAME_HEADER.bytes + header.readUInt32BE(WAL_HEADER.pageSizeAt)
  let previous = sumAt(header, WAL_HEADER.sumAt)
  if (frameBytes === FRAME_HEADER.bytes || !isSameSum(sumOfHeader(header), previous)) return 0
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
      const computed = sumOfFrame(previous, frame, isLittleEndian)
      previous = sumAt(frame, FRAME_HEADER.sumAt)
      if (isLeftOver || !isSameSum(computed, previous)) firstWrong ??= start + at
      // After the last commit, a transaction that was rolled back may have left wrong frames.
      if (firstWrong !== undefined && !isLeftOver && pagesAfterCommit > 0) return firstWrong
    }
  }
  return undefined
}

/** A log ends within a frame after SQLite has written its header, or the kernel has written one page of memory. */
const isBetweenWrites = (size: number, lastFrameBytes: number): boolean =>
  lastFrameBytes === FRAME_HEADER.bytes || size % MEMORY_PAGE_BYTES === 0
