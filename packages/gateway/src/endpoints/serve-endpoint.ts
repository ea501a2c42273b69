import { pause } from '@dbcluster/base'
import { DbClusterError, isRawResult, mayChange, type OperationName, type ResultMeta } from '@dbcluster/protocol'
import { type CallComponents, callNodes, timeLimitOf } from '../call-nodes.js'
import { createBufferedGuard, type GuardComponents } from '../guards/guards.js'
import { readJsonText } from '../read-json-text.js'
import { checkContentType, readChunks } from '../request/body.js'
import { tagExactArguments, tagInSlices } from '../request/exact-arguments.js'
import { readTimeoutMs } from '../request/headers.js'
import { withIdempotencyKey } from '../request/idempotency-key.js'
import { parseJson } from '../request/json.js'
import { queryInput } from '../request/query-input.js'
import type { HttpRequest, HttpResponse } from '../request/request.js'
import type { Admission, GuardedRoute } from '../request/route.js'
import type { Fields, Format } from '../response/body.js'
import { writeLongRows } from '../response/long-rows.js'
import { rateHeaders } from '../response/rate-headers.js'
import { writeAnswer } from '../response/results.js'
import { BYTES_TYPE, type Endpoint, JSON_TYPE, TAGGED_TYPE } from './endpoint.js'

const WITH_ROWS: ReadonlySet<OperationName> = new Set([
  'query',
  'queryAll',
  'execute',
  'batch',
  'transaction',
  'interact',
])

/** Creates the route of an endpoint. It reads the input, sends the operation to the nodes, and serializes the result. */
export const serveEndpoint = (endpoint: Endpoint, components: GuardComponents & CallComponents): GuardedRoute => ({
  method: endpoint.method,
  path: endpoint.path,
  guard: createBufferedGuard(components, !mayChange(endpoint.op)),
  handle: async (request, admission) => {
    const { headers, requestId, onDisconnect } = request
    const timeoutMs = readTimeoutMs(headers, timeLimitOf(endpoint.op, components.config))
    const format = formatOf(headers)
    const { input, body, isDense } = await readInput(endpoint, request, admission, components)
    const given = endpoint.operation(input, format)
    if (isDense) await pause()
    const operation = withIdempotencyKey(given, headers)
    // The body lacks a key from the header.
    const isSingle = operation === given && (operation.op === 'query' || operation.op === 'execute')
    const raw = isSingle && body !== undefined ? { form: format, body } : undefined
    const caller = { credential: admission.credential, requestId, timeoutMs, onDisconnect, raw }
    const read = operation.op === 'query' ? components.transport.readNow?.(operation, caller.credential) : undefined
    const { result, meta } = read ?? (await callNodes<OperationName>(components, operation, caller))
    const writing = WITH_ROWS.has(operation.op) ? writeLongRows(result, format) : undefined
    const shown = writing === undefined ? result : ((await writing) as typeof result)
    const response = toResponse(isRawResult(shown) ? shown.body : endpoint.respond(shown, format), meta, format)
    return operation.op === 'interact' ? { isRepeatable: !mayChange(operation), ...response } : response
  },
})

/** The format that a request accepts. */
export const formatOf = (headers: HttpRequest['headers']): Format =>
  headers.get('accept')?.includes(TAGGED_TYPE) === true ? 'tagged' : 'plain'

const toResponse = (output: Fields | Uint8Array | string, meta: ResultMeta, format: Format): HttpResponse => {
  const isBytes = output instanceof Uint8Array
  const isTagged = format === 'tagged'
  return {
    status: 200,
    headers: {
      'content-type': isBytes ? BYTES_TYPE : isTagged ? TAGGED_TYPE : JSON_TYPE,
      vary: 'Accept',
      'server-timing': serverTiming(meta),
      'x-served-by': meta.servedBy,
      ...rateHeaders(meta.rate),
    },
    body: isBytes || typeof output === 'string' ? output : writeAnswer(output, meta, format),
  }
}

/** Formats the `Server-Timing` header. Durations are rounded to 0.1 ms, because finer digits are noise. */
const serverTiming = ({ durationMs, wokeMs }: ResultMeta): string => {
  const part = (name: string, ms: number): string => `${name};dur=${Math.round(ms * 10) / 10}`
  return wokeMs === undefined ? part('nodes', durationMs) : `${part('nodes', durationMs)}, ${part('wake', wokeMs)}`
}

/** Reads the unchecked input of an endpoint from the query string, the path or the body. */
export const readInput = async (
  endpoint: Endpoint,
  request: HttpRequest,
  options: Admission,
  components: CallComponents,
): Promise<{ readonly input: unknown; readonly body?: string; readonly isDense?: boolean }> => {
  const { headers, search, pathValues } = request
  if (endpoint.source === 'query') return { input: queryInput(search, endpoint.input, pathValues) }
  const [stray] = search === '' ? [] : new URLSearchParams(search).keys()
  if (stray !== undefined) {
    throw new DbClusterError('INVALID_REQUEST', `unknown query parameter ${JSON.stringify(stray.slice(0, 60))}`, {
      hint: endpoint.source === 'body' ? 'send it in the JSON body' : 'this endpoint takes none',
    })
  }
  if (endpoint.takesFile) return { input: { ...pathValues, bytes: Buffer.concat(await readChunks(request, options)) } }
  if (endpoint.source === 'path') return { input: pathValues }
  checkContentType(headers)
  const { text, isDense } = await readJsonText(components, request, { admission: options, protocol: 'api' })
  // The body may be forwarded to a node of release 0.6.0, which takes 4.0 for an integer unless it has a tag.
  const body = isDense ? await tagInSlices(text) : tagExactArguments(text)
  if (isDense) await pause()
  const input = parseJson(text, body)
  if (isDense) await pause()
  return { input, body, isDense }
}
