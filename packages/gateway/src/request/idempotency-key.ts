import { DbClusterError, hasLoneSurrogate, LIMITS, type Operation } from '@dbcluster/protocol'
import type { RequestHeaders } from '../http/request.js'

const HEADER = 'idempotency-key'
/** The draft of the IETF writes the key as a string of RFC 8941. Most clients leave the quotes out. */
const QUOTED = /^"((?:[^"\\]|\\["\\])*)"$/
/** Other bytes of a header have no known encoding, so the same key in a body would be another one. */
const PRINTABLE = /^[\x20-\x7e]+$/

/**
 * Gives a write the key of the header `Idempotency-Key`. Operations that run no statements of the caller, and queries, ignore it.
 * @throws DbClusterError `INVALID_REQUEST` for a key that would not protect the write
 */
export const withIdempotencyKey = (operation: Operation, headers: RequestHeaders): Operation => {
  if (operation.op === 'batch' || operation.op === 'interact') refuseIdempotencyKey(headers, operation.op)
  if (operation.op !== 'execute' && operation.op !== 'transaction') return operation
  const { idempotencyKey: inBody } = operation
  // On the way to a node it would become U+FFFD, and so equal other keys.
  if (inBody !== undefined && hasLoneSurrogate(inBody))
    throw invalid('idempotency_key contains half of a surrogate pair', 'send well-formed Unicode text')
  const header = headers.get(HEADER)
  if (header === null) return operation
  const key = QUOTED.exec(header)?.[1]?.replace(/\\(.)/g, '$1') ?? header
  if (!PRINTABLE.test(key) || key.length > LIMITS.idempotencyKeyChars) {
    throw invalid(
      `Idempotency-Key is ${JSON.stringify(header.slice(0, 40))}`,
      `send 1 to ${LIMITS.idempotencyKeyChars} printable ASCII characters, or idempotency_key in the body`,
    )
  }
  if (inBody !== undefined && inBody !== key)
    throw invalid('Idempotency-Key and idempotency_key differ', 'send only one of them')
  return { idempotencyKey: key, ...operation }
}

/** A caller must not rely on a key that has no effect. @throws DbClusterError `INVALID_REQUEST` */
export const refuseIdempotencyKey = (headers: RequestHeaders, what: string): void => {
  if (headers.get(HEADER) === null) return
  throw invalid(
    `${what} takes no Idempotency-Key`,
    'leave the header out, or send the statements to POST /v1/database/exec or /v1/database/transaction',
  )
}

const invalid = (message: string, hint: string): DbClusterError =>
  new DbClusterError('INVALID_REQUEST', message, { hint })
