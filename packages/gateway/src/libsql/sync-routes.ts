import type { OperationOf } from '@dbcluster/client'
import { DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import { type CallComponents, callNodes } from '../call-nodes.js'
import { createStreamingGuard, type GuardComponents } from '../guards/guards.js'
import type { HttpRequest, HttpResponse } from '../request/request.js'
import type { GuardedRoute, PublicRoute, Route } from '../request/route.js'
import { databaseOfHost } from './database-of-host.js'
import { type AskSync, download } from './sync-download.js'

/** No log has this generation. */
const NO_GENERATION = 1
const INFO = { step: 'info', generation: 0, from: 0 } as const

type Serve = (ask: AskSync, values: HttpRequest['pathValues']) => Promise<HttpResponse>

/** After any other failure than a 401, a client would try gRPC and hide the reason. So its next request gets the error instead. */
const info: Serve = async (ask) => {
  const { generation } = await ask(INFO).catch((error: unknown) => {
    if (toDbClusterError(error).status === 401) throw error
    return { generation: NO_GENERATION }
  })
  return json(200, { current_generation: generation })
}

const exportFile: Serve = async (ask, values) => {
  const request = { step: 'export', generation: numberOf(values.generation), from: 0 } as const
  if (request.generation === NO_GENERATION) await ask(INFO)
  return download(ask, request, await ask(request))
}

/** Sends all frames that the generation has, whatever the client's limit. The status 400 means that there are no more. */
const frames: Serve = async (ask, values) => {
  const request = { step: 'frames', generation: numberOf(values.generation), from: numberOf(values.start) - 1 } as const
  // Clients that ask for single frames would store the end mark, and never get another change.
  if (numberOf(values.end) - numberOf(values.start) < 2)
    throw refusal(
      'this libSQL client is too old for an embedded replica',
      'upgrade it to one with libSQL 0.9.16 or newer',
    )
  const first = await ask(request)
  return first.end > request.from ? download(ask, request, first) : json(400, { generation: first.generation })
}

/**
 * A client syncs after each of its writes, also after one that has failed, and then reports only the error of the sync.
 * So that error must not say what has become of the write, nor advise to repeat it (I15).
 */
const throwAsSyncFailure = (cause: unknown): never => {
  const { code, message, hint, details } = toDbClusterError(cause)
  const outcome = 'If it followed a write, that write may or may not be applied: read the data before you repeat it'
  throw new DbClusterError(code, `the sync failed: ${message}. ${outcome}`, {
    hint: hint?.replace(/^nothing was applied\W*/, '').replace(/\b(?:send it|try) again/, 'sync again') || undefined,
    details,
    cause,
  })
}

/** Creates the routes of libSQL's HTTP sync, and the refusals of other protocols. packages/query/src/sync/SPEC.md describes it. */
export const createSyncRoutes = (components: GuardComponents & CallComponents): readonly Route[] => {
  const guard = createStreamingGuard(components)
  const served = (path: string, serve: Serve): GuardedRoute => ({
    method: 'GET',
    path,
    guard,
    handle: ({ headers, pathValues, requestId, onDisconnect }, { credential }) => {
      const database = pathValues.database ?? databaseOfHost(headers.get('host'), components.config)
      const ask: AskSync = async (fields) => {
        const operation: OperationOf<'sync'> = { op: 'sync', database, ...fields }
        return (await callNodes<'sync'>(components, operation, { credential, requestId, onDisconnect })).result
      }
      return serve(ask, pathValues)
    },
  })
  return [
    served('/info', info),
    served('/export/:generation', exportFile),
    {
      ...served('/sync/:generation/:start/:end', frames),
      guard: (request, next) => guard(request, next).catch(throwAsSyncFailure),
    },
    { ...refused('/sync/*', 'this path', 'request /sync/GENERATION/START/END'), method: 'GET' },
    refused(
      '/sync/*',
      'offline writes, because pages cannot go through Raft',
      'leave out the option offline, and use a new local file',
    ),
    refused('/pull-updates', 'the protocol of @tursodatabase/sync', 'use @libsql/client with syncUrl'),
    refused('/wal_log.ReplicationLog/*', 'replication over gRPC', 'upgrade the client, and let it choose the protocol'),
  ]
}

const refused = (path: string, what: string, hint: string): PublicRoute => ({
  method: 'POST',
  path,
  handle: () => Promise.reject(refusal(`dbcluster does not support ${what}`, hint)),
})

/** Not `INVALID_REQUEST`, because its status has a meaning in this protocol. */
const refusal = (message: string, hint: string): DbClusterError => new DbClusterError('CONFLICT', message, { hint })

const numberOf = (text = ''): number => {
  if (/^[1-9]\d{0,9}$/.test(text)) return Number(text)
  throw refusal(`${JSON.stringify(text.slice(0, 40))} is no number of a generation or a frame`, 'both count from 1')
}

const json = (status: number, body: object): HttpResponse => ({
  status,
  headers: { 'content-type': 'application/json', 'cache-control': 'no-store' },
  body: JSON.stringify(body),
})
