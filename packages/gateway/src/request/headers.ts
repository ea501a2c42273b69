import { DbClusterError } from '@dbcluster/protocol'
import type { RequestHeaders } from './request.js'

const REQUEST_ID = /^[\w.:-]{1,128}$/

/** Returns the client's request id if it is safe for logs and headers, and a random id otherwise. */
export const readRequestId = (headers: RequestHeaders): string => {
  const header = headers.get('x-request-id')
  return header !== null && REQUEST_ID.test(header) ? header : crypto.randomUUID()
}

/** Returns the client's `X-Timeout-Ms`, capped at `maxMs`. @throws DbClusterError `INVALID_REQUEST` */
export const readTimeoutMs = (headers: RequestHeaders, maxMs: number): number => {
  const header = headers.get('x-timeout-ms')
  if (header === null) return maxMs
  if (/^[1-9]\d{0,8}$/.test(header)) return Math.min(Number(header), maxMs)
  throw new DbClusterError('INVALID_REQUEST', `X-Timeout-Ms is ${JSON.stringify(header.slice(0, 40))}`, {
    hint: `send whole milliseconds from 1 to ${maxMs}`,
  })
}
