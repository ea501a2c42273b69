import { FRAME_HEADER, WAL_HEADER } from './frames.js'

/** SQLite's checksum of a log up to some frame. Each frame continues the sum of the one before it. */
export type WalSum = readonly [number, number]

/** Whether the sums of a log take its bytes as little-endian words. */
export const hasLittleEndianSums = (header: Buffer): boolean => (header.readUInt32BE() & 1) === 0

/** The sum that the header of a log must state. */
export const sumOfHeader = (header: Buffer): WalSum =>
  extend([0, 0], header.subarray(0, WAL_HEADER.sumAt), hasLittleEndianSums(header))

/** The sum that a frame must state. @param frame its header and its page */
export const sumOfFrame = (previous: WalSum, frame: Buffer, isLittleEndian: boolean): WalSum =>
  extend(
    extend(previous, frame.subarray(0, FRAME_HEADER.saltsAt), isLittleEndian),
    frame.subarray(FRAME_HEADER.bytes),
    isLittleEndian,
  )

export const sumAt = (bytes: Buffer, at: number): WalSum => [bytes.readInt32BE(at), bytes.readInt32BE(at + 4)]

export const isSameSum = (a: WalSum, b: WalSum): boolean => a[0] === b[0] && a[1] === b[1]

const extend = ([first, second]: WalSum, bytes: Buffer, isLittleEndian: boolean): WalSum => {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  let [a, b] = [first | 0, second | 0]
  for (let at = 0; at < bytes.length; at += 8) {
    a = (a + words.getInt32(at, isLittleEndian) + b) | 0
    b = (b + words.getInt32(at + 4, isLittleEndian) + a) | 0
  }
  return [a, b]
}
