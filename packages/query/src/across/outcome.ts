import { DbClusterError, type ErrorBody, type JsonRows, type RowsResult, toErrorBody } from '@dbcluster/protocol'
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

/** The outcome of a database that has used up its own time. */
export const timedOut = (timeoutMs: number): Outcome => ({
  error: toErrorBody(
    new DbClusterError('TIMEOUT', `the database gave no result within ${timeoutMs} ms`, {
      hint: 'check its status, or give each database more time, up to about a minute: --timeout, in the SDK timeoutMs, over HTTP database_timeout_ms',
      details: { timeoutMs },
    }),
  ),
})

/** Whether a read may have timed out only because it waited for other reads. The page then ends, and the next one begins with it. */
export const needsOwnTurn = (outcome: Outcome | undefined, mayWait: boolean): boolean =>
  mayWait && outcome !== undefined && 'error' in outcome && outcome.error.code === 'TIMEOUT'
