import { DbClusterError } from '@dbcluster/protocol'
import { Pool } from 'undici'
import { connectionError, notLeaderError, type RequestKind, unknownOutcome } from './request-error.js'
import type { CallOptions } from './types.js'

export interface HttpRequest extends RequestKind {
  readonly method: 'GET' | 'POST' | 'DELETE'
  readonly path: string
  readonly body?: string | Uint8Array
}

export interface HttpReply {
  readonly status: number
  readonly text: string
}

/** What a request is for. A `poll` requests rqlited's own state. */
export type Purpose = 'write' | 'read' | 'poll' | 'other'

export interface HttpChannelInit {
  readonly httpPort: number
  /** Header that comes with each request. */
  readonly authorization: string | undefined
  readonly connections: number
  readonly responseMaxBytes: number
  readonly timeoutMs: number
  readonly onRequest: ((purpose: Purpose) => void) | undefined
}

/** Keep-alive HTTP to one rqlited on loopback. Redirects are not followed: they mean "not the leader". */
export interface HttpChannel {
  send(request: HttpRequest, options?: CallOptions): Promise<HttpReply>
  close(): Promise<void>
}

export const createHttpChannel = (init: HttpChannelInit): HttpChannel => {
  const pool = new Pool(`http://127.0.0.1:${init.httpPort}`, {
    connections: init.connections,
    pipelining: 1,
    keepAliveTimeout: 60_000,
    // The call's own deadline bounds these.
    headersTimeout: 0,
    bodyTimeout: 0,
    connect: { timeout: 5_000 },
  })

  const headersOf = (request: HttpRequest): Record<string, string> => ({
    ...(init.authorization === undefined ? {} : { authorization: init.authorization }),
    ...(request.body === undefined ? {} : { 'content-type': 'application/json' }),
  })

  /** By undici's lowest interface: its streams and signals would take longer than rqlited does for a read. */
  const send = (request: HttpRequest, options: CallOptions = {}): Promise<HttpReply> => {
    const { signal, timeoutMs = init.timeoutMs } = options
    if (signal?.aborted === true) return Promise.reject(cancelled(request, 'notSent'))
    return new Promise((resolve, reject) => {
      const chunks: Uint8Array[] = []
      let [bytes, status, location] = [0, 0, '']
      let abort: ((reason: Error) => void) | undefined
      let givenUp: DbClusterError | undefined
      const end = (settle: () => void): void => {
        clearTimeout(timer)
        signal?.removeEventListener('abort', onAbort)
        settle()
      }
      const giveUp = (error: DbClusterError): void => {
        givenUp = error
        end(() => reject(error))
        abort?.(error)
      }
      const timer = setTimeout(() => giveUp(timedOut(request, timeoutMs)), timeoutMs)
      const onAbort = (): void => giveUp(cancelled(request, 'unknown'))
      signal?.addEventListener('abort', onAbort, { once: true })
      const { method, path, body = null } = request
      init.onRequest?.(purposeOf(path))
      pool.dispatch(
        { method, path, body, headers: headersOf(request) },
        {
          onRequestStart: (controller) => {
            abort = (reason) => controller.abort(reason)
            if (givenUp !== undefined) controller.abort(givenUp)
          },
          onResponseStart: (_, statusCode, headers) => {
            status = statusCode
            location = String(headers.location ?? '')
          },
          onResponseData: (_, chunk) => {
            bytes += chunk.length
            if (bytes > init.responseMaxBytes) giveUp(tooLarge(request, init.responseMaxBytes))
            else chunks.push(chunk)
          },
          onResponseEnd: () => {
            if (isRedirect(status)) return end(() => reject(notLeader(request, location)))
            end(() => resolve({ status, text: Buffer.concat(chunks, bytes).toString() }))
          },
          onResponseError: (_, cause) => end(() => reject(givenUp ?? connectionError(request, cause))),
        },
      )
    })
  }

  return { send, close: () => pool.destroy() }
}

const purposeOf = (path: string): Purpose => {
  if (/^\/db\/(?:execute|request)/.test(path)) return 'write'
  if (path.startsWith('/db/query')) return 'read'
  return /^\/(?:status|readyz|debug)/.test(path) ? 'poll' : 'other'
}

const isRedirect = (status: number): boolean => status >= 300 && status < 400

const notLeader = (request: HttpRequest, location: string): DbClusterError =>
  notLeaderError(request, location === '' ? undefined : location.split('?')[0])

const timedOut = (request: HttpRequest, timeoutMs: number): DbClusterError =>
  request.writes
    ? unknownOutcome(request, `no answer within ${timeoutMs} ms`)
    : new DbClusterError('TIMEOUT', `${request.what}: no answer within ${timeoutMs} ms`, {
        hint: 'allow it more time, or ask for less',
        details: { outcome: 'unknown', timeoutMs },
      })

const cancelled = (request: HttpRequest, outcome: 'notSent' | 'unknown'): DbClusterError =>
  new DbClusterError('CANCELLED', `${request.what}: cancelled by the caller`, { details: { outcome } })

const tooLarge = (request: HttpRequest, limit: number): DbClusterError =>
  new DbClusterError('RESULT_TOO_LARGE', `${request.what}: the answer exceeds ${limit} bytes`, {
    hint: 'ask for fewer rows or columns (LIMIT)',
    details: { outcome: request.writes ? 'unknown' : 'notApplied', responseMaxBytes: limit },
  })
