import { setTimeout as pause } from 'node:timers/promises'
import { DbClusterError, ERROR_CODES, type ErrorBody, errorTraits, toErrorBody } from '@dbcluster/protocol'
import { RefusalThrottle } from '../guards/refusal-throttle.js'
import type { HttpRequest, HttpResponse } from '../request/request.js'
import type { Route } from '../request/route.js'
import { writeBody } from './body.js'
import { errorRateHeaders } from './rate-headers.js'

/** The value of `Retry-After` when the node gave none. */
const RETRY_AFTER_SECONDS = 1
const RETRY_AFTER_MAX_SECONDS = 3_600

/** These statuses depend on the caller and not on the request. */
const THROTTLED_STATUSES: readonly number[] = [401, 403, 429]

/** Creates a function that converts errors to responses. It delays refusals for clients that ignore them. */
export const createErrorResponder = () => {
  const throttle = new RefusalThrottle(() => performance.now())
  return async (
    error: DbClusterError,
    { headers, requestId, onDisconnect }: HttpRequest,
    { writeError = writeApiError }: Route,
  ): Promise<HttpResponse> => {
    const { status } = errorTraits(error.code)
    const credential = headers.get('authorization') ?? headers.get('x-api-key') ?? undefined
    const isThrottled = credential !== undefined && THROTTLED_STATUSES.includes(status)
    const { delayMs, closesConnection } = isThrottled
      ? throttle.next(credential)
      : { delayMs: 0, closesConnection: false }
    if (delayMs > 0) {
      const waiting = new AbortController()
      onDisconnect(() => waiting.abort())
      await pause(delayMs, undefined, { signal: waiting.signal }).catch(() => undefined)
    }
    // A 413 keeps the connection open: closing it with unread data would reset it, and the client would lose the
    // response.
    const closes = error.code === 'CANCELLED' || status === 408 || closesConnection
    return {
      status,
      headers: {
        'content-type': 'application/json',
        ...(status === 401 && { 'www-authenticate': challenge(credential) }),
        ...((status === 503 || status === 429) && { 'retry-after': String(retryAfterSeconds(error)) }),
        ...(status === 429 && errorRateHeaders(error)),
        ...(status === 405 && { allow: String(error.details?.allow) }),
        ...(closes && { connection: 'close' }),
      },
      body: writeError({ ...toErrorBody(hideInternalCause(error)), request_id: requestId }),
    }
  }
}

const writeApiError = (error: ErrorBody): string => writeBody({ error }, 'plain')

const challenge = (credential: string | undefined): string =>
  `Bearer realm="dbcluster"${credential === undefined ? '' : ', error="invalid_token"'}`

/** The text of an internal error may contain paths, so only the log gets it. */
export const hideInternalCause = (error: DbClusterError): DbClusterError =>
  errorTraits(error.code) === ERROR_CODES.INTERNAL
    ? new DbClusterError('INTERNAL', 'the request failed inside dbcluster', {
        hint: 'look for this request_id in the logs of the gateway and the nodes: they have the cause. Please report it',
      })
    : error

const retryAfterSeconds = (error: DbClusterError): number => {
  const seconds = error.details?.retry_after
  const known = typeof seconds === 'number' && seconds >= 0 && seconds <= RETRY_AFTER_MAX_SECONDS
  return known ? Math.ceil(seconds) : RETRY_AFTER_SECONDS
}
