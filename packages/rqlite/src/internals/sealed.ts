import { crc32 } from 'node:zlib'
import { decode, encode } from '@msgpack/msgpack'

/** The length of the content, and its CRC-32. */
const HEAD_BYTES = 8

/** A value in MessagePack, with a checksum. */
export const sealed = (value: object): Buffer => {
  const content = encode(value, { ignoreUndefined: true })
  const head = Buffer.alloc(HEAD_BYTES)
  head.writeUInt32BE(crc32(content), head.writeUInt32BE(content.length))
  return Buffer.concat([head, content])
}

/** The value at the beginning of these bytes; undefined if it is damaged. */
export const unsealed = (bytes: Buffer): unknown => {
  if (bytes.length <= HEAD_BYTES) return undefined
  const content = bytes.subarray(HEAD_BYTES, HEAD_BYTES + bytes.readUInt32BE(0))
  return content.length > 0 && crc32(content) === bytes.readUInt32BE(4) ? decode(content) : undefined
}
