import { Shares } from '@dbcluster/base'
import type { TransportAnswer } from '@dbcluster/client'
import {
  DbClusterError,
  LIMITS,
  type Logger,
  streamStopped,
  toDbClusterError,
  toErrorBody,
  tooManyStreams,
  type WatchOperation,
} from '@dbcluster/protocol'
import { type CallComponents, type CallContext, callNodes } from '../call-nodes.js'
import { createStreamingGuard, type GuardComponents } from '../guards/guards.js'
import { ResourceLimiter } from '../guards/resource-limiter.js'
import { onAbortOf } from '../http/hono-exchange.js'
import { readTimeoutMs } from '../request/headers.js'
import type { HttpRequest } from '../request/request.js'
import type { GuardedRoute } from '../request/route.js'
import { SharedInterval } from '../request/shared-interval.js'
import { type Format, writeBody } from '../response/body.js'
import { hideInternalCause } from '../response/error-response.js'
import { EVENTS_TYPE, EventStream, eventOf } from '../response/event-stream.js'
import { metaFields, queryFields } from '../response/results.js'
import type { Endpoint } from './endpoint.js'
import { formatOf, readInput } from './serve-endpoint.js'

/** Streams of this process. That leaves a fifth of the default number of connections to other requests. An app gets half, and a database half of that. */
const STREAMS_MAX = 8_000

const HEADERS = {
  'content-type': EVENTS_TYPE,
  vary: 'Accept',
  // Proxies must neither compress nor collect the events. The second header is that of nginx.
  'cache-control': 'no-store, no-transform',
  'x-accel-buffering': 'no',
}

type Components = GuardComponents & CallComponents & { readonly logger: Logger }

/** One open stream. */
interface Following {
  readonly operation: WatchOperation
  readonly caller: CallContext
  readonly format: Format
  readonly events: EventStream
}

/**
 * Creates the route of live queries. The first call of the nodes does not wait, so that a bad request gets its HTTP status. Later
 * errors are events.
 */
export const serveWatch = (endpoint: Endpoint, given: Components): GuardedRoute => {
  // Streams have a budget of their own, so that they cannot use up that of other requests.
  const limiter = new ResourceLimiter({ keyConcurrency: STREAMS_MAX, bufferedMaxBytes: given.config.bufferedMaxBytes })
  const components = { ...given, limiter }
  const streams = new Shares(STREAMS_MAX)
  const keepAlive = new SharedInterval(LIMITS.streamKeepAliveMs)
  return {
    method: endpoint.method,
    path: endpoint.path,
    guard: createStreamingGuard(components),
    handle: async (request, admission) => {
      const { headers, requestId, onDisconnect } = request
      const format = formatOf(headers)
      const timeoutMs = readTimeoutMs(headers, components.config.queryTimeoutMs)
      const input = endpoint.operation((await readInput(endpoint, request, admission, components)).input, format)
      const operation = { ...input, ...lastEventIdOf(request) } as WatchOperation
      const caller = { credential: admission.credential, requestId, onDisconnect }
      const first = await callNodes<'watch'>(components, { ...operation, waitMs: 0 }, { timeoutMs, ...caller })
      const holder = { app: first.result.app ?? '', part: first.result.part }
      const leave = streams.take(holder)
      if (leave === undefined) {
        const { of, held } = streams.usedUp(holder)
        throw tooManyStreams(held, of)
      }

      const ended = new AbortController()
      const end = (last?: Uint8Array): void => {
        events.end(last)
        ended.abort()
        keepAlive.delete(keptAlive)
        leave()
      }
      const fail = (thrown: unknown): void => {
        if (!ended.signal.aborted) end(errorEvent(toDbClusterError(thrown), requestId, components.logger))
      }
      const events = new EventStream(() => end())
      const keptAlive = keepAlive.add(events.keepAlive)
      onDisconnect(() => end())
      request.onStop?.(() => fail(streamStopped()))
      const following = { operation, format, events, caller: { ...caller, onDisconnect: onAbortOf(ended.signal) } }
      follow(components, following, first).then(() => end(), fail)
      return { status: 200, headers: { 'x-served-by': first.meta.servedBy, ...HEADERS }, body: events.body }
    },
  }
}

/** Asks for the next result only when the connection has taken the last one. So a slow client gets the newest. */
const follow = async (components: Components, following: Following, first: TransportAnswer<'watch'>): Promise<void> => {
  const { caller, events } = following
  const { waitMs: limitMs, ...rest } = following.operation
  const waitMs = limitMs ?? LIMITS.streamWaitMs
  const waiting = { timeoutMs: waitMs + LIMITS.queryTimeoutMs, ...caller }
  let operation: WatchOperation = { waitMs, ...rest }
  // The headers leave with the first bytes of the body.
  if (first.result.change === undefined) await events.send()
  for (let answer = first; ; answer = await callNodes<'watch'>(components, operation, waiting)) {
    const { change } = answer.result
    if (change !== undefined) {
      await sendResult(components, following, answer)
      operation = { ...operation, lastEventId: change.id }
    }
    if (events.hasEnded || (limitMs !== undefined && (change !== undefined || limitMs === 0 || answer !== first)))
      return
  }
}

const sendResult = async (
  { limiter }: Components,
  { caller, events, format }: Following,
  { result: { change }, meta }: TransportAnswer<'watch'>,
): Promise<void> => {
  if (change === undefined) return
  const fields = { ...queryFields(change.result, format), meta: format === 'tagged' ? metaFields(meta) : undefined }
  const event = eventOf('id', change.id, writeBody(fields, format))
  const reservation = limiter.reserve(caller.credential)
  try {
    const free = reservation.reserveResponse(event.length)
    await events.send(event).finally(free)
  } finally {
    reservation.release()
  }
}

/** @throws DbClusterError `INVALID_REQUEST` */
const lastEventIdOf = ({ headers }: HttpRequest): Pick<WatchOperation, 'lastEventId'> => {
  const lastEventId = headers.get('last-event-id') ?? ''
  if (lastEventId.length <= LIMITS.eventIdChars) return lastEventId === '' ? {} : { lastEventId }
  throw new DbClusterError('INVALID_REQUEST', `Last-Event-ID has more than ${LIMITS.eventIdChars} characters`, {
    hint: 'send the id of the last event unchanged',
  })
}

const errorEvent = (error: DbClusterError, requestId: string, logger: Logger): Uint8Array => {
  if (error.status === 500) logger.error('Request failed', { request_id: requestId, error: error.cause ?? error })
  const body = { ...toErrorBody(hideInternalCause(error)), request_id: requestId }
  return eventOf('event', 'error', writeBody({ error: body }, 'plain'))
}
