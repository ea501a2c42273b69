import { fitsJson } from '@dbcluster/base'
import { encodeMessage, RAW_MAX_CHARS } from '@dbcluster/protocol'

/**
 * Encodes a message for another node. A small one becomes one line of JSON, if that keeps all its values. V8 does that in a
 * fraction of the time of CBOR, whose code is rarely in the processor's cache.
 */
export const encodeSmall = (message: object): Uint8Array =>
  fitsJson(message, { chars: RAW_MAX_CHARS }) ? Buffer.from(JSON.stringify(message)) : encodeMessage(message)
