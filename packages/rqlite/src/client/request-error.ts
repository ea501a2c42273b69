import { DbClusterError, type ErrorCode } from '@dbcluster/protocol'
import { isInfiniteResult, knownFailure } from '../internals/error-texts.js'

/**
 * What is certain about a request that failed: it never reached rqlited; it reached it and nothing was applied; or
 * nothing is certain. In `details.outcome` of the error.
 */
export type Outcome = 'notSent' | 'notApplied' | 'unknown'

/** What was asked: whether it could change anything decides how an uncertain failure is reported. */
export interface RequestKind {
  readonly what: string
  readonly writes: boolean
}

const RETRY = 'send it again'

/** The error for a failure that rqlited reported for a request as a whole. */
export const requestError = (kind: RequestKind, status: number, text: string): DbClusterError => {
  const said = text.trim().slice(0, 500)
  const rule = knownFailure(said)
  if (rule !== undefined) {
    return rule.outcome === 'unknown'
      ? unknownOutcome(kind, said)
      : certain(kind, rule.code, rule.outcome, said, rule.hint)
  }
  if (status === 400) return certain(kind, 'INVALID_REQUEST', 'notApplied', said, 'correct the request')
  if (status === 401 || status === 403 || status === 404 || status === 405) {
    return certain(
      kind,
      'INTERNAL',
      'notApplied',
      `status ${status} ${said}`,
      'check which rqlited answers on this port',
    )
  }
  if (isInfiniteResult(said) && !kind.writes) {
    return certain(kind, 'SQL_ERROR', 'notApplied', 'a result is infinite, which JSON cannot carry', 'CAST it AS TEXT')
  }
  return unknownOutcome(kind, `status ${status} ${said}`)
}

/** A follower's redirect: it did nothing and names the leader. */
export const notLeaderError = (kind: RequestKind, location: string | undefined): DbClusterError =>
  new DbClusterError('NOT_LEADER', `${kind.what}: this rqlited is not the leader`, {
    hint: 'ask the leader',
    details: { outcome: 'notApplied' satisfies Outcome, location },
  })

/** Nothing is certain: for a read it can be asked again, for a write only the caller can tell. */
export const unknownOutcome = (kind: RequestKind, said: string, cause?: unknown): DbClusterError => {
  const details = { outcome: 'unknown' satisfies Outcome }
  return kind.writes
    ? new DbClusterError('OUTCOME_UNKNOWN', `${kind.what}: ${said}; it may or may not have been applied`, {
        hint: 'read the data before you repeat the write',
        details,
        cause,
      })
    : new DbClusterError('DATABASE_UNAVAILABLE', `${kind.what}: ${said}`, { hint: RETRY, details, cause })
}

const certain = (kind: RequestKind, code: ErrorCode, outcome: Outcome, said: string, hint: string): DbClusterError =>
  // Programs compare the text of a failed constraint with SQLite's.
  new DbClusterError(code, code.startsWith('SQLITE_CONSTRAINT') ? said : `${kind.what}: ${said}`, {
    hint,
    details: { outcome },
  })

/** Undici's and the system's codes that mean: no connection was made, so nothing was sent. */
const NOT_SENT: ReadonlySet<unknown> = new Set([
  'ECONNREFUSED',
  'EHOSTUNREACH',
  'ENETUNREACH',
  'UND_ERR_CONNECT_TIMEOUT',
])

/** The error for a failure of the connection. */
export const connectionError = (kind: RequestKind, cause: unknown): DbClusterError => {
  const { code, message } = errorParts(cause)
  const said = message ?? String(cause)
  if (!NOT_SENT.has(code)) return unknownOutcome(kind, said, cause)
  return new DbClusterError('DATABASE_UNAVAILABLE', `${kind.what}: rqlited cannot be reached: ${said}`, {
    hint: 'its process is down or starting; send it again',
    details: { outcome: 'notSent' satisfies Outcome },
    cause,
  })
}

/** By shape and not `instanceof`: errors of Node.js itself may come from another realm. */
const errorParts = (
  cause: unknown,
): { readonly code?: unknown; readonly message?: string; readonly details?: unknown } =>
  typeof cause === 'object' && cause !== null ? cause : {}

/** What is certain about a failed call, from its error; an error from elsewhere says nothing. */
export const outcomeOf = (error: unknown): Outcome => {
  const { details } = errorParts(error)
  const outcome = typeof details === 'object' && details !== null && 'outcome' in details ? details.outcome : undefined
  return outcome === 'notSent' || outcome === 'notApplied' ? outcome : 'unknown'
}
