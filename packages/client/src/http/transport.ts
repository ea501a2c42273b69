import {
  Cancellation,
  DbClusterError,
  isDbClusterError,
  mayChange,
  type OperationName,
} from '@dbcluster/protocol/client'
import { type Deadline, pause, startDeadline } from '../deadline.js'
import { ATTEMPTS_MAX, Attempts, backoffMs, isWorthWaiting } from '../retry.js'
import type { OperationOf, Transport, TransportAnswer, TransportCallOptions, TransportStatus } from '../transport.js'
import { requestOf, resultOf } from './endpoints.js'
import { fetchEvents, readEvent } from './events.js'
import { certainlyNotSent, orTooOld, unreadableAnswer } from './faults.js'
import { readError, readMeta } from './read.js'

/** Settings of the HTTP transport. */
export interface HttpTransportInit {
  /** Where the gateway is; a path in it is kept as a prefix. */
  readonly url: string | URL
  /** @default the global `fetch` */
  readonly fetch?: typeof fetch
  /** For the jitter of retries. @default Math.random */
  readonly random?: () => number
}

/** JSON with rows as arrays, and with tags for integers that a JavaScript number cannot hold. */
const MEDIA_TYPE = 'application/vnd.dbcluster+json'
/** An answer that is bytes and nothing else. */
const BYTES_TYPE = 'application/octet-stream'

/** Speaks to a gateway with `fetch` alone. @throws DbClusterError `CONFIG_INVALID` for a URL that isn't http(s) */
export const createHttpTransport = (init: HttpTransportInit): Transport => new HttpTransport(init)

class HttpTransport implements Transport {
  readonly #base: string
  readonly #fetch: typeof fetch
  readonly #random: () => number
  readonly #closing = new Cancellation()
  #status: TransportStatus = { ready: false, reason: 'no answer of the gateway yet' }

  constructor({ url, fetch: given, random = Math.random }: HttpTransportInit) {
    this.#base = checkUrl(url)
    this.#fetch = given ?? ((...args) => fetch(...args))
    this.#random = random
  }

  /** Asks the gateway whether it is ready, so that a wrong URL fails here. */
  async connect(): Promise<void> {
    const deadline = startDeadline({ timeoutMs: 10_000, closing: this.#closing })
    try {
      const response = await this.#fetch(`${this.#base}/readyz`, { signal: abortSignalOf(deadline) })
      const text = await response.text()
      if (!response.ok) throw readError(response, text) ?? unreadableAnswer('connect', response, false)
      this.#status = { ready: true }
    } catch (error) {
      const fault = deadline.signal.aborted ? deadline.error('connect', false) : this.#unreachable(error)
      this.#status = { ready: false, reason: fault.message }
      throw fault
    } finally {
      deadline.release()
    }
  }

  status(): TransportStatus {
    return this.#closing.aborted ? { ready: false, reason: 'the client is closed' } : this.#status
  }

  async close(): Promise<void> {
    this.#closing.abort()
  }

  async call<O extends OperationName>(
    operation: OperationOf<O>,
    options: TransportCallOptions,
  ): Promise<TransportAnswer<O>> {
    const deadline = startDeadline({ closing: this.#closing, ...options })
    const attempts = new Attempts(operation)
    try {
      for (let attempt = 1; ; attempt++) {
        if (deadline.signal.aborted) throw deadline.error(operation.op, false)
        try {
          return await this.#attempt<O>(attempts.next(operation), options, { deadline, attempt })
        } catch (error) {
          if (!isDbClusterError(error)) throw error
          if (!attempts.failed(error)) throw error
          if (!attempts.isPatient && (attempt >= ATTEMPTS_MAX || !isWorthWaiting(error.code))) throw error
          const waitMs = Math.max(backoffMs(attempt, this.#random), retryAfterMs(error))
          if (waitMs >= deadline.remainingMs()) throw error
          await pause(waitMs, deadline.signal)
        }
      }
    } catch (error) {
      throw attempts.outcome(error)
    } finally {
      deadline.release()
    }
  }

  async #attempt<O extends OperationName>(
    operation: OperationOf<O>,
    { credential, requestId }: TransportCallOptions,
    { deadline, attempt }: { readonly deadline: Deadline; readonly attempt: number },
  ): Promise<TransportAnswer<O>> {
    const write = mayChange(operation.op)
    const { method, path, body: sent } = requestOf(operation)
    let response: Response
    let body: string | Uint8Array
    try {
      const init = {
        method,
        signal: abortSignalOf(deadline),
        headers: {
          accept: MEDIA_TYPE,
          'x-request-id': requestId,
          'x-timeout-ms': String(Math.max(1, deadline.remainingMs())),
          ...(sent === undefined ? {} : { 'content-type': typeof sent === 'string' ? 'application/json' : BYTES_TYPE }),
          ...(credential === undefined ? {} : { authorization: `Bearer ${credential}` }),
          ...('lastEventId' in operation && { 'last-event-id': String(operation.lastEventId) }),
        },
        ...(sent === undefined ? {} : { body: sent }),
      }
      ;[response, body] = await (operation.op === 'watch' ? fetchEvents : fetchBody)(
        this.#fetch,
        `${this.#base}${path}`,
        init,
      )
    } catch (error) {
      if (deadline.signal.aborted) throw deadline.error(operation.op, write)
      if (!write || certainlyNotSent(error)) throw this.#unreachable(error)
      throw new DbClusterError('OUTCOME_UNKNOWN', `the connection to ${this.#base} ended before the answer came`, {
        hint: 'the write may have been applied: read the data before you repeat it',
        requestId,
        cause: error,
      })
    }
    this.#status = { ready: true }
    if (typeof body !== 'string') {
      return { result: { bytes: body } as TransportAnswer<O>['result'], meta: readMeta({}, attempt) }
    }
    if (!response.ok)
      throw orTooOld(operation, readError(response, body) ?? unreadableAnswer(operation.op, response, write))
    if (response.headers.get('content-type')?.startsWith('text/event-stream'))
      return readEvent(body, attempt) as TransportAnswer<O>
    const answer = parse(body) ?? unreadableAnswer(operation.op, response, write)
    if (answer instanceof Error) throw answer
    return { result: resultOf(operation, answer) as TransportAnswer<O>['result'], meta: readMeta(answer, attempt) }
  }

  #unreachable(error: unknown): DbClusterError {
    if (isDbClusterError(error)) return error
    const fault = new DbClusterError('NODE_UNREACHABLE', `no answer from the gateway at ${this.#base}`, {
      hint: 'check the url and that a node or gateway serves it; in a browser also cors_origins in its configuration',
      cause: error,
    })
    this.#status = { ready: false, reason: fault.message }
    return fault
  }
}

const fetchBody = async (
  send: typeof fetch,
  url: string,
  init: RequestInit,
): Promise<readonly [Response, string | Uint8Array]> => {
  const response = await send(url, init)
  const isBytes = response.headers.get('content-type') === BYTES_TYPE
  return [response, isBytes ? new Uint8Array(await response.arrayBuffer()) : await response.text()]
}

/** `fetch` takes nothing else. */
const abortSignalOf = ({ signal }: Deadline): AbortSignal => {
  const controller = new AbortController()
  signal.addEventListener('abort', () => controller.abort(), { once: true })
  if (signal.aborted) controller.abort()
  return controller.signal
}

const checkUrl = (url: string | URL): string => {
  let parsed: URL | undefined
  try {
    parsed = new URL(url)
  } catch {}
  if (parsed === undefined || !/^https?:$/.test(parsed.protocol) || parsed.search !== '' || parsed.hash !== '') {
    throw new DbClusterError('CONFIG_INVALID', `${JSON.stringify(String(url))} is not the URL of a gateway`, {
      hint: "use one like 'http://gateway:8080'",
    })
  }
  return (parsed.origin + parsed.pathname).replace(/\/+$/, '')
}

const parse = (text: string): Record<string, unknown> | undefined => {
  try {
    const value: unknown = JSON.parse(text)
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : undefined
  } catch {
    return undefined
  }
}

const retryAfterMs = (error: DbClusterError): number => {
  const seconds = error.details?.retry_after
  return typeof seconds === 'number' ? Math.min(seconds, 5) * 1_000 : 0
}
