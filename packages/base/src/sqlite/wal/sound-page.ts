import { readSync } from 'node:fs'
import { isSameSum, sumAt, sumOfFrame } from './checksum.js'
import { FRAME_HEADER, WAL_HEADER, walBytes } from './frames.js'
import type { FrameIndex } from './own-wal.js'

/**
 * Fills `target` with the newest content of a page, or with its beginning. It verifies the frame again, which may have been indexed long ago.
 * @returns whether the frame is sound; undefined if the page has none
 */
export const readSoundPage = (
  descriptor: number,
  index: FrameIndex,
  { page, target }: { readonly page: number; readonly target: Uint8Array },
): boolean | undefined => {
  const at = index.newest.get(page)
  if (at === undefined) return undefined
  // One read, from the sum that this frame continues.
  const from = at === 0 ? WAL_HEADER.sumAt : walBytes(index, at - 1) + FRAME_HEADER.sumAt
  const bytes = Buffer.allocUnsafe(walBytes(index, at + 1) - from)
  if (readSync(descriptor, bytes, 0, bytes.length, from) < bytes.length) return false
  const frame = bytes.subarray(walBytes(index, at) - from)
  frame.copy(target, 0, FRAME_HEADER.bytes)
  const isSummed = isSameSum(sumOfFrame(sumAt(bytes, 0), frame, true), sumAt(frame, FRAME_HEADER.sumAt))
  // Zeros match their own sum.
  return isSummed && frame.readUInt32BE(FRAME_HEADER.pageAt) === page
}
