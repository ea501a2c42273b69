import {
  answerCursor,
  answerPipeline,
  answerV1,
  readBaton,
  readCursor,
  readPipeline,
  readV1,
  SqlStream,
  writeError,
  writeMessage,
} from '@dbcluster/libsql'
import { LIBSQL_VALUES, singleReadOf, writeSingleRead } from '@dbcluster/libsql/internal'
import { DbClusterError, type ErrorBody, fromErrorBody } from '@dbcluster/protocol'
import { createSqlPlanner } from '@dbcluster/sql'
import type { CallComponents } from '../call-nodes.js'
import { createBufferedGuard, type GuardComponents } from '../guards/guards.js'
import { readJsonText } from '../read-json-text.js'
import { refusingKeyedWrites } from '../request/idempotency-key.js'
import { parseJson } from '../request/json.js'
import type { GuardedRoute, PublicRoute, Route } from '../request/route.js'
import { databaseOfHost } from './database-of-host.js'
import { type DatabaseCaller, NodeExecutor } from './executor.js'
import { createSyncRoutes } from './sync-routes.js'

/** The prefix that selects a database, for a credential that allows several. */
const DATABASE_PREFIX = '/db/:database'

/** Where requests arrive if the URL of a database lacks its last slash. */
const WITHOUT_SLASH = ['/db/v1/execute', '/db/v1/batch', '/db/v2/pipeline', '/db/v3/pipeline']

/** What a request works on. */
interface Target extends Pick<DatabaseCaller, 'credential' | 'database'> {
  readonly transport: CallComponents['transport']
  /** Opens the stream of a baton. */
  open(baton: string | null | undefined, takesLongWay?: boolean): SqlStream
}

/** Runs the body of a request, and returns the body of the response. */
type Perform = (target: Target, body: unknown) => string | Promise<string>

/** Runs a list of requests. A single read needs no stream if this process can answer it. */
const pipeline: Perform = ({ transport, credential, database, open }, body) => {
  const given = readPipeline(body)
  const statement = transport.readNow && singleReadOf(given)
  const read = statement && transport.readNow?.({ op: 'query', database, statement }, credential, LIBSQL_VALUES)
  if (read !== undefined) return writeSingleRead(read.result, read.meta.durationMs)
  return answerPipeline(open(given.baton, statement !== undefined), given.requests).then(writeMessage)
}

/** Runs a batch, and returns its rows as lines of JSON. */
const cursor: Perform = async ({ open }, body) => {
  const { baton, batch } = readCursor(body)
  return answerCursor(open(baton), batch)
}

/** Runs one statement or one batch on a new stream. */
const single =
  (type: 'execute' | 'batch'): Perform =>
  async ({ open }, body) =>
    writeMessage(await answerV1(open(null), readV1(type, body)))

/** Creates the routes for libSQL clients: https://github.com/tursodatabase/turso/blob/main/serverless/PROTOCOL.md */
export const createLibsqlRoutes = (components: GuardComponents & CallComponents): readonly Route[] => {
  const { config, transport } = components
  const planner = createSqlPlanner()
  const onStream = (perform: Perform): Pick<GuardedRoute, 'method' | 'guard' | 'handle'> => ({
    method: 'POST',
    guard: createBufferedGuard(components, false),
    handle: async (request, admission) => {
      const { headers, pathValues, requestId, onDisconnect } = request
      const text = await readJsonText(components, request, admission)
      const database = pathValues.database ?? databaseOfHost(headers.get('host'), config)
      const { credential } = admission
      const open: Target['open'] = (baton, takesLongWay = false) => {
        const executor = new NodeExecutor(components, { credential, requestId, onDisconnect, database, takesLongWay })
        return new SqlStream({ executor, planner: refusingKeyedWrites(planner, headers) }, readBaton(baton))
      }
      const body = await perform({ transport, credential, database, open }, readJson(text))
      return { status: 200, headers: { 'content-type': 'application/json' }, body }
    },
  })
  const plainText = (body: string): Pick<PublicRoute, 'method' | 'handle'> => ({
    method: 'GET',
    handle: async () => ({ status: 200, headers: { 'content-type': 'text/plain; charset=utf-8' }, body }),
  })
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
    ...createSyncRoutes(components).flatMap((route) => [route, { ...route, path: `/${route.path}` }]),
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

/** libSQL sends integers as strings, so `JSON.parse` loses nothing. `parseJson` only explains a syntax error. */
const readJson = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return parseJson(text)
  }
}
