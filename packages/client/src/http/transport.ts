import {
  Cancellation,
  DbClusterError,
  isDbClusterError,
  mayChange,
  mayRepeat,
  type OperationName,
} from '@dbcluster/protocol/client'
import { checkOptions, type OptionNames } from '../check-options.js'
import { abortControllerOf, type Deadline, pause, startDeadline } from '../deadline.js'
import { ATTEMPTS_MAX, Attempts, backoffMs, isWorthWaiting } from '../retry.js'
import type { OperationOf, Transport, TransportAnswer, TransportCallOptions, TransportStatus } from '../transport.js'
import { requestOf } from './endpoints.js'
import { fetchEvents, readEvent } from './events.js'
import { certainlyNotSent, unreadableAnswer } from './faults.js'
import { readError, readMeta, resultOf } from './read.js'
import type { Server } from './server.js'
import { Servers } from './servers.js'
import { checkUrls, type Urls } from './urls.js'

/** Settings of the HTTP transport. */
export interface HttpTransportInit {
  /** Where the nodes or gateways are, at most 64. A request goes to its leader's node, or to the first that is up. A path is kept as a prefix. */
  readonly url: Urls
  /** @default the global `fetch` */
  readonly fetch?: typeof fetch
  /** For the jitter of retries. @default Math.random */
  readonly random?: () => number
}

const HTTP_OPTIONS: OptionNames<HttpTransportInit> = { url: '', fetch: '', random: '' }

/** JSON with rows as arrays, and with tags for integers that a JavaScript number cannot hold. */
const MEDIA_TYPE = 'application/vnd.dbcluster+json'
/** An answer that is bytes and nothing else. */
const BYTES_TYPE = 'application/octet-stream'

/** One attempt of a call. */
interface Attempt {
  readonly server: Server
  readonly deadline: Deadline
  /** Counted from 1. */
  readonly attempt: number
}

/** Speaks to nodes or gateways with `fetch` alone. @throws DbClusterError `CONFIG_INVALID` for a URL that isn't http(s) */
export const createHttpTransport = (init: HttpTransportInit): Transport => {
  checkOptions('createHttpTransport', init, HTTP_OPTIONS, 'CONFIG_INVALID')
  return new HttpTransport(init)
}

class HttpTransport implements Transport {
  readonly #servers: Servers
  readonly #fetch: typeof fetch
  readonly #random: () => number
  readonly #closing = new Cancellation()
  #status: TransportStatus = { ready: false, reason: 'no answer of the gateway yet' }

  constructor({ url, fetch: given, random = Math.random }: HttpTransportInit) {
    this.#fetch = given ?? ((...args) => fetch(...args))
    this.#servers = new Servers(checkUrls(url), this.#fetch, this.#closing)
    this.#random = random
  }

  /** Asks a server whether it is ready, so that a wrong URL fails here. */
  async connect(): Promise<void> {
    const deadline = startDeadline({ timeoutMs: 10_000, closing: this.#closing })
    const server = await this.#servers.choose({ signal: deadline.signal, failed: new Set(), needsProof: true })
    try {
      const response = await this.#fetch(`${server.url}/readyz`, { signal: abortControllerOf(deadline).signal })
      const text = await response.text()
      if (!response.ok) throw readError(response, text) ?? unreadableAnswer('connect', response, false)
      this.#status = { ready: true }
    } catch (error) {
      const fault = deadline.signal.aborted ? deadline.error('connect', false) : this.#unreachable(server, error)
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
    const failed = new Set<Server>()
    const database = this.#servers.databaseOf(operation, options.credential)
    const sending = { signal: deadline.signal, failed, needsProof: !mayRepeat(operation), database }
    try {
      // A round asks each server that is up. Only rounds have a pause between them.
      for (let attempt = 1, round = 1; ; attempt++) {
        const server = await this.#servers.choose(sending)
        if (deadline.signal.aborted) throw deadline.error(operation.op, false)
        try {
          const answer = await this.#attempt<O>(attempts.next(operation), options, { server, deadline, attempt })
          this.#servers.learn(server, sending, { operation, meta: answer.meta })
          return answer
        } catch (error) {
          if (!isDbClusterError(error)) throw error
          // An error in the SQL is the same at every node.
          if (!error.code.startsWith('SQL')) this.#servers.forget(sending)
          if (error.code === 'SHUTTING_DOWN') server.isDown = true
          else if (error.status >= 499 && error.code !== 'DATABASE_WAKING') this.#servers.suspect(server)
          if (!attempts.failed(error)) throw error
          if (this.#servers.hasAnother(failed.add(server))) continue
          if (!attempts.isPatient && (round >= ATTEMPTS_MAX || !isWorthWaiting(error.code))) throw error
          const waitMs = Math.max(backoffMs(round++, this.#random), retryAfterMs(error))
          if (waitMs >= deadline.remainingMs()) throw error
          await pause(waitMs, deadline.signal)
          failed.clear()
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
    { server, deadline, attempt }: Attempt,
  ): Promise<TransportAnswer<O>> {
    const write = mayChange(operation)
    const { method, path, body: sent } = requestOf(operation)
    let response: Response
    let body: string | Uint8Array
    const controller = abortControllerOf(deadline)
    const stopWatching = this.#servers.watch(server, operation, controller)
    try {
      const init = {
        method,
        signal: controller.signal,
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
        `${server.url}${path}`,
        init,
      )
    } catch (error) {
      if (deadline.signal.aborted) throw deadline.error(operation.op, write)
      server.isDown = true
      if (!write || certainlyNotSent(error)) throw this.#unreachable(server, error)
      throw new DbClusterError('OUTCOME_UNKNOWN', `the connection to ${server.url} ended before the answer came`, {
        hint: 'the write may have been applied: read the data before you repeat it',
        requestId,
        cause: error,
      })
    } finally {
      stopWatching()
    }
    this.#status = { ready: true }
    if (response.ok) server.heard(response)
    if (typeof body !== 'string') {
      return { result: { bytes: body } as TransportAnswer<O>['result'], meta: readMeta({}, attempt) }
    }
    if (!response.ok) throw readError(response, body) ?? unreadableAnswer(operation.op, response, write)
    if (response.headers.get('content-type')?.startsWith('text/event-stream'))
      return readEvent(body, attempt) as TransportAnswer<O>
    const answer = parse(body) ?? unreadableAnswer(operation.op, response, write)
    if (answer instanceof Error) throw answer
    return { result: resultOf(operation, answer) as TransportAnswer<O>['result'], meta: readMeta(answer, attempt) }
  }

  #unreachable(server: Server, error: unknown): DbClusterError {
    if (isDbClusterError(error)) return error
    const fault = new DbClusterError(
      'NODE_UNREACHABLE',
      `no answer from the gateway at ${this.#servers.describe(server)}`,
      {
        hint: 'check the url and that a node or gateway serves it; in a browser also cors_origins in its configuration',
        cause: error,
      },
    )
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
