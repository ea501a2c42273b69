import { pause } from '@dbcluster/base'
import type { OperationOf } from '@dbcluster/client'
import {
  answerCursor,
  answerPipeline,
  answerV1,
  LIBSQL_VALUES,
  readBaton,
  readCursor,
  readPipeline,
  readV1,
  SqlStream,
  singleStatementOf,
  writeError,
  writeInSlices,
  writeSingleAnswer,
  writeSingleError,
  writeSingleRead,
} from '@dbcluster/libsql'
import {
  DbClusterError,
  type ErrorBody,
  fromErrorBody,
  isRawResult,
  type RowsResult,
  valuesOf,
} from '@dbcluster/protocol'
import { createSqlPlanner, isRead, type SqlPlanner, type StatementPlan } from '@dbcluster/sql'
import { type CallComponents, callNodes } from '../call-nodes.js'
import { jobLineOf, sendExport } from '../endpoints/files.js'
import { createBufferedGuard, createStreamingGuard, type GuardComponents } from '../guards/guards.js'
import { readJsonText } from '../read-json-text.js'
import { refusingKeyedWrites } from '../request/idempotency-key.js'
import { parseLibsqlJson } from '../request/json.js'
import type { GuardedRoute, PublicRoute, Route } from '../request/route.js'
import { databaseOfHost } from './database-of-host.js'
import { type DatabaseCaller, NodeExecutor } from './executor.js'
import { createSyncRoutes } from './sync-routes.js'

/** The prefix that selects a database, for a credential that allows several. */
const DATABASE_PREFIX = '/db/:database'

/** Where requests arrive if the URL of a database lacks its last slash. */
const WITHOUT_SLASH = ['/db/v1/execute', '/db/v1/batch', '/db/v2/pipeline', '/db/v3/pipeline']

/** A quick filter, so that a write does not count as a read that has left the short way. */
const MAY_READ = /^\s*(?:select|with|values)\b/i

/** What a request works on. */
interface Target extends CallComponents {
  readonly caller: DatabaseCaller
  /** The body as it came. */
  readonly text: string
  readonly planner: SqlPlanner
}

/** Runs the body of a request, and returns the body of the response. */
type Perform = (target: Target, body: unknown) => string | Promise<string>

/** Opens the stream of a baton. */
const open = (target: Target, baton: string | null | undefined): SqlStream =>
  new SqlStream({ executor: new NodeExecutor(target, target.caller), planner: target.planner }, readBaton(baton))

/** Runs a list of requests. A single statement needs no stream. */
const pipeline: Perform = (target, body) => {
  const { transport, caller, planner } = target
  const given = readPipeline(body)
  const statement = singleStatementOf(given)
  const onStream = (): Promise<string> => answerPipeline(open(target, given.baton), given.requests).then(writeInSlices)
  if (statement !== undefined) {
    const { database, credential } = caller
    const query = { op: 'query', database, statement, json: 'arrays' } as const
    const read = MAY_READ.test(statement.sql) ? transport.readNow?.(query, credential, LIBSQL_VALUES) : undefined
    if (read !== undefined) return writeSingleRead(read.result, read.meta.durationMs)
    const run = (): Promise<string> => {
      const plan = planOf(planner, statement.sql)
      return plan ? runAtNodes(target, isRead(plan) ? query : { op: 'execute', database, statement }) : onStream()
    }
    return planner.planAhead?.(statement.sql, pause)?.then(run) ?? run()
  }
  return onStream()
}

const runAtNodes = (target: Target, operation: OperationOf<'query' | 'execute'>): Promise<string> =>
  callNodes<'query' | 'execute'>(target, operation, {
    raw: { form: 'libsql', body: target.text },
    ...target.caller,
  }).then(
    ({ result, meta }) =>
      isRawResult(result) ? result.body : writeSingleAnswer(valuesOf(result as RowsResult), meta.durationMs),
    writeSingleError,
  )

/** The stream explains a refusal. */
const planOf = (planner: SqlPlanner, sql: string): StatementPlan | undefined => {
  try {
    return planner.plan(sql)
  } catch {
    return undefined
  }
}

/** Runs a batch, and returns its rows as lines of JSON. */
const cursor: Perform = async (target, body) => {
  const { baton, batch } = readCursor(body)
  return answerCursor(open(target, baton), batch)
}

/** Runs one statement or one batch on a new stream. */
const single =
  (type: 'execute' | 'batch'): Perform =>
  async (target, body) =>
    writeInSlices(await answerV1(open(target, null), readV1(type, body)))

/** Creates the routes for libSQL clients: https://github.com/tursodatabase/turso/blob/main/serverless/PROTOCOL.md */
export const createLibsqlRoutes = (components: GuardComponents & CallComponents): readonly Route[] => {
  const { config, transport } = components
  const planner = createSqlPlanner()
  const onStream = (perform: Perform): Pick<GuardedRoute, 'method' | 'guard' | 'handle'> => ({
    method: 'POST',
    guard: createBufferedGuard(components, false),
    handle: async (request, admission) => {
      const { headers, pathValues, requestId, onDisconnect } = request
      const { text, isDense } = await readJsonText(components, request, { admission, protocol: 'libsql' })
      const database = pathValues.database ?? databaseOfHost(headers.get('host'), config)
      const caller = { credential: admission.credential, requestId, onDisconnect, database }
      const target = { transport, config, caller, text, planner: refusingKeyedWrites(planner, headers) }
      const given = parseLibsqlJson(text)
      if (isDense) await pause()
      const body = await perform(target, given)
      return { status: 200, headers: { 'content-type': 'application/json' }, body }
    },
  })
  const plainText = (body: string): Pick<PublicRoute, 'method' | 'handle'> => ({
    method: 'GET',
    handle: async () => ({ status: 200, headers: { 'content-type': 'text/plain; charset=utf-8' }, body }),
  })
  // The command `.dump` of Turso's shell prints this response.
  const dump: GuardedRoute = {
    method: 'GET',
    path: '/dump',
    guard: createStreamingGuard(components),
    handle: (request, { credential }) => {
      const database = request.pathValues.database ?? databaseOfHost(request.headers.get('host'), config)
      return sendExport({ op: 'export', database, format: 'sql' }, jobLineOf(components, request, credential))
    },
  }
  const routes: readonly Route[] = [
    { path: '/v1', ...plainText('The protocol of libSQL clients, version 1\n') },
    { path: '/v1/execute', ...onStream(single('execute')) },
    { path: '/v1/batch', ...onStream(single('batch')) },
    { path: '/v2', ...plainText('The protocol of libSQL clients, version 2\n') },
    { path: '/v2/pipeline', ...onStream(pipeline) },
    { path: '/v3', ...plainText('The protocol of libSQL clients, version 3\n') },
    { path: '/v3/pipeline', ...onStream(pipeline) },
    { path: '/v3/cursor', ...onStream(cursor) },
    { path: '/health', ...plainText('ok\n') },
    { path: '/version', ...plainText(`dbcluster ${config.version}\n`) },
    // These clients append their paths to the URL as it is, so its last slash is doubled.
    ...[dump, ...createSyncRoutes(components)].flatMap((route) => [route, { ...route, path: `/${route.path}` }]),
  ]
  return [
    ...WITHOUT_SLASH.map((path) => ({ method: 'POST', path, handle: refuseWithoutSlash })),
    ...routes.flatMap((route) => [route, { ...route, path: `${DATABASE_PREFIX}${route.path}` }]),
  ].map((route) => ({ ...route, writeError: writeLibsqlError }))
}

/** Clients resolve paths as browsers resolve links. Without a trailing slash, the URL loses the name of the database. */
const refuseWithoutSlash = async (): Promise<never> => {
  throw new DbClusterError('INVALID_REQUEST', 'the URL of a database must end with a slash, as in /db/users/', {
    hint: 'add the slash to the URL that the client is created with',
  })
}

/** Serializes an error in the format of libSQL. */
const writeLibsqlError = (error: ErrorBody): string => {
  const written = writeError(fromErrorBody(error))
  return JSON.stringify({ error: written.message, ...written })
}
