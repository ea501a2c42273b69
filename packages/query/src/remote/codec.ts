import { fitsJson } from '@dbcluster/base'
import { decodeMessage, encodeMessage } from '@dbcluster/protocol'

/** The first byte of a list in JSON. No list begins with it in CBOR. */
const JSON_START = 0x5b

/** Encodes a list as JSON, which V8 does natively. Values that JSON would change, such as blobs, need CBOR. */
export const encodeList = (list: readonly unknown[]): Uint8Array =>
  fitsJson(list) ? Buffer.from(JSON.stringify(list)) : encodeMessage(list)

/** Decodes either form, without a check of its shape. @throws if it is neither */
export const decodeList = (bytes: Uint8Array): unknown =>
  bytes[0] === JSON_START
    ? JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString())
    : decodeMessage(bytes)
