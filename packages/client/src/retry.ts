import { backoffMs as fullDelayMs, withJitter } from '@dbcluster/base/portable'
import {
  DbClusterError,
  isDbClusterError,
  isJobFailure,
  isKeyed,
  mayChange,
  mayRepeat,
  type Operation,
} from '@dbcluster/protocol/client'

/** Most attempts of one call. The pauses between them add up to about 3 s, which is longer than an election. */
export const ATTEMPTS_MAX = 10

const BACKOFF = { firstMs: 25, maxMs: 500 }

/** The pause before the next attempt. It doubles, and half of it is random, so that clients do not retry all at once. */
export const backoffMs = (attempt: number, random: () => number): number =>
  withJitter(fullDelayMs(attempt - 1, BACKOFF), random())

/**
 * Errors after which the client tries again by itself: nothing was applied, and another node, or the same node a moment
 * later, may succeed. After other retryable errors (too few nodes, a rate limit, a database that did not wake) an
 * immediate retry would fail too, so the caller gets the error at once.
 */
const TRANSIENT: ReadonlySet<string> = new Set([
  'NODE_UNREACHABLE',
  'NOT_REPLICA',
  'NOT_ADMITTED',
  'NO_LEADER',
  'DATABASE_UNAVAILABLE',
  'OVERLOADED',
  'CONCURRENCY_LIMITED',
  'SHUTTING_DOWN',
  // A server also ends a connection that has sent nothing yet, and `fetch` may use it at that moment.
  'REQUEST_TOO_SLOW',
])

/**
 * Whether the same node may succeed a moment later. A node that answers `DATABASE_UNAVAILABLE` has already tried for
 * seconds, or knows that the majority is gone. Another node may still reach more of the replicas.
 */
export const isWorthWaiting = (code: string): boolean => code !== 'DATABASE_UNAVAILABLE'

/** Whether the client tries again after `code`. After an unknown outcome, it repeats no write. */
export const worthAnotherAttempt = (code: string, write: boolean): boolean =>
  TRANSIENT.has(code) || (code === 'OUTCOME_UNKNOWN' && !write)

/** Whether an error speaks for all attempts: it is the outcome of their job, or what the database knows about their key. */
const endsDoubt = (error: DbClusterError): boolean =>
  isJobFailure(error) || error.details?.idempotency_key !== undefined

/** Whether an error says what has become of an open transaction. */
const hasFate = (error: DbClusterError): boolean => error.details?.fate !== undefined

/** The failed attempts of one call. */
export class Attempts {
  readonly #operation: Operation
  /** The error of an attempt that may have changed something. */
  #doubt: DbClusterError | undefined

  constructor(operation: Operation) {
    this.#operation = operation
  }

  /** The operation for the next attempt. The node has to know that an earlier one may have begun its job. */
  next<O extends object>(operation: O): O {
    return this.#doubt !== undefined && 'job' in operation ? { ...operation, repeated: true } : operation
  }

  /** Whether a write with an idempotency key may have been applied. Its attempts then go on until the call's deadline. */
  get isPatient(): boolean {
    return this.#doubt !== undefined && isKeyed(this.#operation)
  }

  /** Notes a failed attempt. @returns whether another one may succeed */
  failed(error: DbClusterError): boolean {
    if (error.code === 'OUTCOME_UNKNOWN' && mayChange(this.#operation)) this.#doubt = error
    if (this.isPatient && error.retryable) return true
    return !isJobFailure(error) && !hasFate(error) && worthAnotherAttempt(error.code, !mayRepeat(this.#operation))
  }

  /** The error of the whole call. A last attempt that changed nothing does not speak for an earlier one. */
  outcome(last: unknown): unknown {
    const doubt = this.#doubt
    if (this.#operation.op === 'interact' && !mayChange(this.#operation)) return withoutDoubt(last)
    if (doubt === undefined || doubt === last || (isDbClusterError(last) && endsDoubt(last))) return last
    return new DbClusterError(doubt.code, doubt.message, { ...doubt, cause: last })
  }
}

/** Only a commit applies an open transaction. A lost connection reports an unknown outcome for other requests too. */
const withoutDoubt = (error: unknown): unknown =>
  isDbClusterError(error) && error.code === 'OUTCOME_UNKNOWN' && !hasFate(error)
    ? new DbClusterError('TIMEOUT', 'a request of the transaction got no answer', {
        hint: 'nothing of the transaction was applied: begin it again',
        requestId: error.requestId,
        cause: error,
      })
    : error
