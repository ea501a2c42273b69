import {
  answerCursor,
  answerPipeline,
  readBaton,
  readCursor,
  readPipeline,
  SqlStream,
  writeError,
} from '@dbcluster/libsql'
import { DbClusterError, type ErrorBody, fromErrorBody } from '@dbcluster/protocol'
import { createSqlPlanner } from '@dbcluster/sql'
import type { CallComponents } from '../call-nodes.js'
import { type AdmitComponents, admit } from '../guards/admit.js'
import type { HttpRequest, HttpResponse } from '../http/request.js'
import type { Route } from '../http/router.js'
import { readBody } from '../request/body.js'
import { parseJson } from '../request/json.js'
import { databaseOfHost } from './database-of-host.js'
import { NodeExecutor } from './executor.js'

/** Before the path of a route, where the credential does not tell the database. */
const DATABASE_PREFIX = '/db/:database'

/** What to do with the body of a request: opens the stream of its baton, and gives the text of the answer. */
type Perform = (open: (baton: string | null | undefined) => SqlStream, body: unknown) => Promise<string>

/** Requests on one stream. */
const pipeline: Perform = async (open, body) => {
  const { baton, requests } = readPipeline(body)
  return JSON.stringify(await answerPipeline(open(baton), requests))
}

/** A batch whose rows come line by line. */
const cursor: Perform = async (open, body) => {
  const { baton, batch } = readCursor(body)
  return answerCursor(open(baton), batch)
}

/** What libSQL clients ask: https://github.com/tursodatabase/turso/blob/main/serverless/PROTOCOL.md */
export const createLibsqlRoutes = (components: AdmitComponents & CallComponents): readonly Route[] => {
  const { config } = components
  const planner = createSqlPlanner()
  const onStream = (perform: Perform) => (request: HttpRequest) =>
    admit(components, request, async ({ credential, body: options }) => {
      const { headers, pathValues, requestId, onDisconnect } = request
      const text = await readBody(request, options)
      const database = pathValues.database ?? databaseOfHost(headers.get('host'), config)
      const executor = new NodeExecutor(components, { credential, requestId, onDisconnect, database })
      const body = await perform((baton) => new SqlStream({ executor, planner }, readBaton(baton)), readJson(text))
      return { status: 200, headers: { 'content-type': 'application/json' }, body, isRepeatable: false }
    })
  const plain = (body: string) => async (): Promise<HttpResponse> => ({
    status: 200,
    headers: { 'content-type': 'text/plain; charset=utf-8' },
    body,
  })
  const handlers = [
    ['GET', '/v2', plain('The protocol of libSQL clients, version 2\n')],
    ['POST', '/v2/pipeline', onStream(pipeline)],
    ['GET', '/v3', plain('The protocol of libSQL clients, version 3\n')],
    ['POST', '/v3/pipeline', onStream(pipeline)],
    ['POST', '/v3/cursor', onStream(cursor)],
    ['GET', '/health', plain('ok\n')],
    ['GET', '/version', plain(`dbcluster ${config.version}\n`)],
  ] as const
  return [
    ...['/db/v2/pipeline', '/db/v3/pipeline'].map((path) => ({ method: 'POST', path, handle: refuseWithoutSlash })),
    ...handlers.flatMap(([method, path, handle]) =>
      ['', DATABASE_PREFIX].map((prefix) => ({ method, path: `${prefix}${path}`, handle })),
    ),
  ].map((route) => ({ ...route, writeError: writeLibsqlError }))
}

/** A client takes the last part of its URL away, as browsers do with links: the name of the database, if no slash follows. */
const refuseWithoutSlash = async (): Promise<never> => {
  throw new DbClusterError('INVALID_REQUEST', 'the URL of a database must end with a slash, as in /db/users/', {
    hint: 'add the slash to the URL that the client is created with',
  })
}

/** An error as libSQL clients understand it. */
const writeLibsqlError = (error: ErrorBody): string => {
  const written = writeError(fromErrorBody(error))
  return JSON.stringify({ error: written.message, ...written })
}

/** Integers are texts here, and all numbers are doubles. */
const readJson = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return parseJson(text)
  }
}
