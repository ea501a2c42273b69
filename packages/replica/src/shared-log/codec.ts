import { crc32 } from 'node:zlib'
import type { FileChanges } from '@dbcluster/base'
import { decodeMessage, encodeMessage } from '@dbcluster/protocol'
import type { Entry } from '@dbcluster/shared-log'

/** What a delta carries beside its positions. */
export interface DeltaContent {
  readonly changes: FileChanges
  /** What rqlited would have in its log. */
  readonly command: Uint8Array
  /** By the clock of the writer's machine. */
  readonly appendedAtMs: number
}

const CHECKSUM_BYTES = 4

export const encodeContent = (content: DeltaContent): Uint8Array => encodeMessage(content)

export const decodeContent = (bytes: Uint8Array): DeltaContent => decodeMessage(bytes) as DeltaContent

/** The stored form of an entry: a CRC-32 and the entry as CBOR, in base64. A blob would reach rqlited as twice as many digits. */
export const encodeEntry = (entry: Entry): string => {
  const [checksum, body] = [Buffer.alloc(CHECKSUM_BYTES), encodeMessage(entry)]
  checksum.writeUInt32BE(crc32(body))
  return Buffer.concat([checksum, body]).toString('base64')
}

/** @returns undefined if the text is damaged */
export const decodeEntry = (text: string): Entry | undefined => {
  const bytes = Buffer.from(text, 'base64')
  const body = bytes.subarray(CHECKSUM_BYTES)
  return body.length > 0 && bytes.readUInt32BE() === crc32(body) ? (decodeMessage(body) as Entry) : undefined
}
