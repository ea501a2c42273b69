import type { ErrorBody, JsonRows, RowsResult } from '@dbcluster/protocol'
import type { ReadSince } from '@dbcluster/replica'

/** What the read of one database has found. */
export type Outcome = ReadSince<JsonRows | RowsResult> | { readonly error: ErrorBody }

/** What a value counts beside its own bytes. */
const VALUE_BYTES = 9

/** The approximate size of an outcome in a message. */
export const bytesOf = (outcome: Outcome): number => {
  if ('error' in outcome) return 3 * outcome.error.message.length
  const { columns = [], rows = [], types = [], reals = [] } = outcome.result ?? {}
  const texts = [...columns, ...types, ...(typeof rows === 'string' ? [rows] : rows.flat())]
  let bytes = VALUE_BYTES * (texts.length + reals.length)
  for (const text of texts)
    bytes += typeof text === 'string' ? Buffer.byteLength(text) : text instanceof Uint8Array ? text.length : 0
  return bytes
}
