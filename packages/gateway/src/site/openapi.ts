import { CONSISTENCIES, ERROR_CODES } from '@dbcluster/protocol'
import { ENDPOINTS } from '../endpoints/all.js'
import { BYTES_TYPE, type EndpointSpec, JSON_TYPE } from '../endpoints/endpoint.js'
import { FILE_ENDPOINTS } from '../endpoints/files.js'
import { ErrorOutput } from '../endpoints/statements.js'
import { BytesOutput } from '../endpoints/transfers.js'
import { LIBSQL_SPECS } from '../libsql/specs.js'

type Json = Readonly<Record<string, unknown>>

/** Error statuses that any endpoint may return. */
const FAILURES: Readonly<Record<string, string>> = {
  '400': 'Bad input or SQL error',
  '401': 'No credential, or not a valid one',
  '403': 'The credential does not allow it',
  '404': 'No such database or table',
  '409': 'An assertion failed, or a conflict',
  '413': 'Request or result too large',
  '415': 'The body is not JSON',
  '429': 'Too many requests; see Retry-After',
  '500': 'It failed inside',
  '503': 'Nothing was done and it may be tried again; see Retry-After',
  '504': 'No answer in time; a write may have been applied',
  '507': 'The disk of the node is full',
}

const IDEMPOTENCY_KEY = {
  name: 'Idempotency-Key',
  in: 'header',
  description: 'the same as idempotency_key, in printable ASCII',
  schema: { type: 'string' },
}

const LAST_EVENT_ID = {
  name: 'Last-Event-ID',
  in: 'header',
  description: 'the id of the last event that the client has; the stream goes on from there',
  schema: { type: 'string' },
}

/** The API as an OpenAPI 3.1 document (https://spec.openapis.org/oas/v3.1.0). */
export const createOpenApi = (version: string): Json => {
  const paths: Record<string, Record<string, Json>> = {}
  for (const endpoint of [...ENDPOINTS, ...FILE_ENDPOINTS, ...LIBSQL_SPECS]) {
    const { path, method } = endpoint
    paths[path] = { ...paths[path], [method.toLowerCase()]: describe(endpoint) }
  }
  return {
    openapi: '3.1.0',
    info: {
      title: 'dbcluster gateway',
      version,
      description: `Replicated SQLite databases on demand. Consistency of reads: ${CONSISTENCIES.join(', ')}. Error codes: ${Object.keys(ERROR_CODES).join(', ')}, and SQLite's own.`,
      license: { name: 'MIT', identifier: 'MIT' },
    },
    servers: [{ url: '/' }],
    security: [{ bearer: [] }, { apiKey: [] }],
    paths,
    components: {
      securitySchemes: {
        bearer: { type: 'http', scheme: 'bearer', description: 'a JWT or an API key' },
        apiKey: { type: 'apiKey', in: 'header', name: 'X-API-Key' },
      },
      parameters: {
        timeout: {
          name: 'X-Timeout-Ms',
          in: 'header',
          description: 'how long the caller waits, when that is less than the limit',
          schema: { type: 'integer', minimum: 1 },
        },
        requestId: { name: 'X-Request-Id', in: 'header', schema: { type: 'string', maxLength: 128 } },
      },
      schemas: { Error: plainSchema(ErrorOutput) },
      responses: Object.fromEntries(
        Object.entries(FAILURES).map(([status, description]) => [
          `E${status}`,
          { description, content: { [JSON_TYPE]: { schema: { $ref: '#/components/schemas/Error' } } } },
        ]),
      ),
    },
  }
}

const describe = (endpoint: EndpointSpec): Json => {
  const { operationId, summary, source, takesFile, input, output, errorOutput, responseTypes } = endpoint
  const bodyType = takesFile ? BYTES_TYPE : source === 'body' ? JSON_TYPE : undefined
  const bodySchema = takesFile ? BytesOutput : input
  return {
    operationId,
    summary,
    parameters: [
      ...(source === 'body' ? [] : parametersOf(endpoint)),
      // File transfers have no time limit.
      ...('op' in endpoint ? [{ $ref: '#/components/parameters/timeout' }] : []),
      { $ref: '#/components/parameters/requestId' },
      ...(operationId === 'watch' ? [LAST_EVENT_ID] : []),
      ...('idempotency_key' in input.properties ? [IDEMPOTENCY_KEY] : []),
    ],
    ...(bodyType && { requestBody: { required: true, content: { [bodyType]: { schema: plainSchema(bodySchema) } } } }),
    responses: {
      '200': {
        description: 'Done',
        content: Object.fromEntries(responseTypes.map((type) => [type, { schema: plainSchema(output) }])),
      },
      ...Object.fromEntries(
        Object.entries(FAILURES).map(([status, description]) => [
          status,
          errorOutput === undefined
            ? { $ref: `#/components/responses/E${status}` }
            : { description, content: { [JSON_TYPE]: { schema: plainSchema(errorOutput) } } },
        ]),
      ),
    },
  }
}

const parametersOf = ({ path, input }: EndpointSpec): readonly Json[] =>
  Object.entries(input.properties)
    .filter(([name]) => name !== 'bytes')
    .map(([name, schema]) => ({
      name,
      in: path.includes(`{${name}}`) ? 'path' : 'query',
      required: (input.required ?? []).includes(name),
      schema: plainSchema(schema),
    }))

/** Removes the symbols that TypeBox adds to a schema. */
const plainSchema = (schema: unknown): unknown => JSON.parse(JSON.stringify(schema))
