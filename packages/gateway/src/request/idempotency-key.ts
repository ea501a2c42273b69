import { DbClusterError, hasLoneSurrogate, LIMITS, type Operation } from '@dbcluster/protocol'
import { isRead, planStatement, type SqlPlanner } from '@dbcluster/sql'
import type { RequestHeaders } from './request.js'

const HEADER = 'idempotency-key'
/** The IETF draft defines the key as a quoted string (RFC 8941). Most clients leave the quotes out. */
const QUOTED = /^"((?:[^"\\]|\\["\\])*)"$/
/** Only printable ASCII. Other bytes in a header have no known encoding, so the key might not match the same key in a body. */
const PRINTABLE = /^[\x20-\x7e]+$/

/**
 * Adds the key from the header `Idempotency-Key` to a write. Operations that run none of the caller's SQL writes ignore the header.
 * @throws DbClusterError `INVALID_REQUEST` for a key that would not protect the write
 */
export const withIdempotencyKey = (operation: Operation, headers: RequestHeaders): Operation => {
  const isUnprotected = (operation.op === 'batch' || operation.op === 'interact') && headers.get(HEADER) !== null
  if (isUnprotected && !operation.statements.every(({ sql }) => onlyReads(sql))) throw takesNoKey(operation.op)
  if (operation.op !== 'execute' && operation.op !== 'transaction') return operation
  const { idempotencyKey: inBody } = operation
  // UTF-8 encoding replaces a lone surrogate with U+FFFD, so different keys could become equal.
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

/** The planner for a libSQL request. If the request has an `Idempotency-Key`, the planner refuses each write. */
export const refusingKeyedWrites = (planner: SqlPlanner, headers: RequestHeaders): SqlPlanner => {
  if (headers.get(HEADER) === null) return planner
  return {
    ...planner,
    plan: (sql) => {
      const plan = planner.plan(sql)
      if (isRead(plan)) return plan
      throw takesNoKey('the protocol of libSQL')
    },
  }
}

const onlyReads = (sql: string): boolean => {
  try {
    return isRead(planStatement(sql))
  } catch {
    return false
  }
}

/** A caller must not rely on a key that has no effect. */
const takesNoKey = (what: string): DbClusterError =>
  invalid(
    `${what} takes no Idempotency-Key for a write`,
    'leave the header out, or send the statements to POST /v1/database/exec or /v1/database/transaction',
  )

const invalid = (message: string, hint: string): DbClusterError =>
  new DbClusterError('INVALID_REQUEST', message, { hint })
