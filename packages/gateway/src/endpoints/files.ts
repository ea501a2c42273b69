import type { Readable } from 'node:stream'
import type { OperationOf } from '@dbcluster/client'
import { type AskNodes, openExport, sendImport } from '@dbcluster/client/internal'
import { DbClusterError, type ExportFormat } from '@dbcluster/protocol'
import { Type } from '@sinclair/typebox'
import { DECLARED } from '../../generated/operations.js'
import type { CallComponents } from '../call-nodes.js'
import { createStreamingGuard, type GuardComponents } from '../guards/guards.js'
import { interrupted } from '../request/body.js'
import { createInputChecker } from '../request/input-checker.js'
import { queryInput } from '../request/query-input.js'
import type { HttpRequest, HttpResponse } from '../request/request.js'
import type { GuardedRoute } from '../request/route.js'
import { writeBody } from '../response/body.js'
import { createEndpoint, type EndpointSpec, JSON_TYPE } from './endpoint.js'
import { closedObject } from './http-input.js'
import { BytesOutput } from './irregular.js'

/** An endpoint that uploads or downloads a file of any size. Its input is in the query string. */
export interface FileEndpoint extends EndpointSpec {
  serve(input: unknown, nodes: JobLine, request: HttpRequest): Promise<HttpResponse>
}

/** `call` sends each step of a job, and `signal` aborts when the client disconnects. */
interface JobLine {
  readonly call: AskNodes
  readonly signal: AbortSignal
}

/** An upload fails when the client sends nothing for this long. */
const STALL_TIMEOUT_MS = 60_000

const MEDIA_TYPES: Readonly<Record<ExportFormat, string>> = {
  sqlite: 'application/vnd.sqlite3',
  sql: 'application/sql',
  csv: 'text/csv; charset=utf-8',
}

const beginExport = createEndpoint('export')
const beginImport = createEndpoint('import')

// The header Content-Length replaces `bytes`.
const { repeated: _, bytes: __, ...importFields } = beginImport.input.properties
const importInput = closedObject({
  ...importFields,
  replace: Type.Optional(
    Type.Union([Type.Literal('true'), Type.Literal('false')], {
      description: 'the file takes the place of the database of this name, if there is one',
    }),
  ),
})
const { tables, rows, left_out, orphans, notes, is_behind } = DECLARED.import.output.properties
const IMPORT_FIELDS = { tables, rows, left_out, orphans, notes, is_behind }
const ImportOutput = Type.Unsafe({ type: 'object', properties: IMPORT_FIELDS, required: ['tables', 'rows'] })
const checkImport = createInputChecker(importInput)

/** All endpoints that upload or download a file. */
export const FILE_ENDPOINTS: readonly FileEndpoint[] = [
  {
    method: 'GET',
    path: '/v1/database/export',
    operationId: 'exportFile',
    summary: 'Downloads a database, as it is at one moment',
    source: 'query',
    takesFile: false,
    input: beginExport.input,
    output: BytesOutput,
    responseTypes: Object.values(MEDIA_TYPES),
    serve: async (input, nodes) => {
      const operation = beginExport.operation(input, 'plain') as OperationOf<'export'>
      const { headers, ...response } = await sendExport(operation, nodes)
      const disposition = `attachment; filename="${fileName(operation, new Date())}"`
      return { ...response, headers: { ...headers, 'content-disposition': disposition } }
    },
  },
  {
    method: 'POST',
    path: '/v1/database/import',
    operationId: 'importFile',
    summary: 'Makes a database from a SQLite file, SQL text or CSV',
    source: 'query',
    takesFile: true,
    input: importInput,
    output: ImportOutput,
    responseTypes: [JSON_TYPE],
    serve: async (input, { call, signal }, { headers, openBody }) => {
      const { replace, ...fields } = checkImport(input)
      const operation = beginImport.operation(
        { replace: replace === 'true', ...fields },
        'plain',
      ) as OperationOf<'import'>
      const length = headers.get('content-length')
      const bytes = length === null ? undefined : Number(length)
      const imported = await sendImport(call, operation, { source: chunksOf(openBody()), bytes, signal })
      return { status: 200, headers: { 'content-type': JSON_TYPE }, body: writeBody(imported, 'plain') }
    },
  },
]

/** Creates the route of an endpoint for files. */
export const serveFile = (endpoint: FileEndpoint, components: GuardComponents & CallComponents): GuardedRoute => ({
  method: endpoint.method,
  path: endpoint.path,
  guard: createStreamingGuard(components),
  handle: async (request, { credential }) =>
    endpoint.serve(queryInput(request.search, endpoint.input), jobLineOf(components, request, credential), request),
})

/** The way to the nodes for the job of a request. */
export const jobLineOf = (
  { transport, config }: CallComponents,
  { requestId, onDisconnect }: HttpRequest,
  credential: string,
): JobLine => {
  const disconnect = new AbortController()
  onDisconnect(() => disconnect.abort())
  const options = { credential, requestId, timeoutMs: config.transactionTimeoutMs }
  const call: AskNodes = async (operation, signal) => (await transport.call(operation, { ...options, signal })).result
  return { call, signal: disconnect.signal }
}

/** Runs an export, and responds with its file. */
export const sendExport = async (
  operation: OperationOf<'export'>,
  { call, signal }: JobLine,
): Promise<HttpResponse> => {
  const { bytes, stream } = await openExport(call, operation, { signal })
  const headers = { 'content-type': MEDIA_TYPES[operation.format], 'content-length': String(bytes) }
  return { status: 200, headers, body: stream }
}

/** Returns a name like `users-20260102T030405Z.sqlite`, so that exports sort by the time they were taken. */
const fileName = ({ database, table, format }: OperationOf<'export'>, now: Date): string => {
  const time = now.toISOString().replaceAll(/[-:]|\.\d+/g, '')
  // A table name may contain any character.
  const content = table === undefined ? database : `${database}-${table.replaceAll(/[^\w-]+/g, '_')}`
  return `${content}-${time}.${format}`
}

/** Yields the chunks of a request body. @throws DbClusterError `REQUEST_TOO_SLOW` when the client stalls */
async function* chunksOf(body: Readable): AsyncGenerator<Uint8Array, void, undefined> {
  // Leaving the loop must not close the connection, because the response still has to be sent.
  const chunks = body.iterator({ destroyOnReturn: false })
  for (;;) {
    let timer: NodeJS.Timeout | undefined
    const stalled = new Promise<never>((_, reject) => {
      const error = new DbClusterError(
        'REQUEST_TOO_SLOW',
        `the client has sent nothing for ${STALL_TIMEOUT_MS / 1_000} s`,
      )
      timer = setTimeout(() => reject(error), STALL_TIMEOUT_MS)
    })
    const next = chunks.next().catch((cause: unknown) => {
      throw interrupted(cause)
    })
    try {
      const { done, value } = await Promise.race([next, stalled])
      if (done === true) return
      yield value
    } finally {
      clearTimeout(timer)
    }
  }
}
