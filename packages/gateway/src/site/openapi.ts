import { CONSISTENCIES, ERROR_CODES } from '@dbcluster/protocol'
import { type TSchema, Type } from '@sinclair/typebox'
import { ENDPOINTS } from '../endpoints/all.js'
import { BYTES_TYPE, type EndpointSpec, JSON_TYPE, TAGGED_TYPE } from '../endpoints/endpoint.js'
import { FILE_ENDPOINTS } from '../endpoints/files.js'
import { BytesOutput, ErrorOutput } from '../endpoints/irregular.js'
import { LIBSQL_SPECS } from '../libsql/specs.js'
import { type Json, refTo, toJsonSchema, toTagged } from './json-schemas.js'

/** Converts a schema for the document. */
type Convert = (schema: TSchema) => Json

/** Error statuses that any endpoint may return. */
const FAILURES: Readonly<Record<string, string>> = {
  '400': 'Bad input or SQL error',
  '401': 'No credential, or not a valid one',
  '403': 'The credential does not allow it',
  '404': 'No such database or table',
  '405': 'The path does not support the method',
  '408': 'The request did not arrive in time',
  '409': 'An assertion failed, or a conflict',
  '413': 'Request or result too large',
  '415': 'The body is not JSON',
  '429': 'Too many requests; see Retry-After',
  '431': 'The headers are too large',
  '499': 'The caller has disconnected, or the work was cancelled',
  '500': 'It failed inside',
  '503': 'Nothing was done. If the code is retryable, send the request again after Retry-After',
  '504': 'No answer in time; a write may have been applied',
  '507': 'The disk of the node is full',
}

const IDEMPOTENCY_KEY = {
  name: 'Idempotency-Key',
  in: 'header',
  description: 'the same as idempotency_key, in printable ASCII',
  schema: { type: 'string' },
}

/** The server sends these before it knows the route, so they may have the error format of the API on any path. */
const BEFORE_ROUTING: readonly string[] = ['400', '408', '431']

/** What the format `tagged` adds. */
const TAGGED_SCHEMAS = {
  Meta: Type.Object({
    served_by: Type.String({ description: 'peer id of the node' }),
    duration_ms: Type.Number(),
    consistency: Type.Optional(Type.String({ enum: CONSISTENCIES })),
    attempts: Type.Optional(Type.Integer()),
    woke_ms: Type.Optional(Type.Number({ description: 'how long the database took to wake' })),
  }),
  TaggedInteger: Type.Object({ $int: Type.String({ pattern: '^-?\\d+$' }) }),
}

const LAST_EVENT_ID = {
  name: 'Last-Event-ID',
  in: 'header',
  description: 'the id of the last event that the client has; the stream goes on from there',
  schema: { type: 'string' },
}

/** The API as an OpenAPI 3.1 document (https://spec.openapis.org/oas/v3.1.0). */
export const createOpenApi = (version: string): Json => {
  const schemas: Record<string, Json> = {}
  const convert: Convert = (schema) => toJsonSchema(schema, schemas)
  for (const [name, schema] of Object.entries({ Error: ErrorOutput, ...TAGGED_SCHEMAS }))
    schemas[name] = convert(schema)
  const paths: Record<string, Record<string, Json>> = {}
  for (const endpoint of [...ENDPOINTS, ...FILE_ENDPOINTS, ...LIBSQL_SPECS]) {
    const { path, method } = endpoint
    paths[path] = { ...paths[path], [method.toLowerCase()]: describe(endpoint, convert) }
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
      schemas,
      responses: Object.fromEntries(
        Object.entries(FAILURES).map(([status, description]) => [
          `E${status}`,
          { description, content: { [JSON_TYPE]: { schema: refTo('Error') } } },
        ]),
      ),
    },
  }
}

const describe = (endpoint: EndpointSpec, convert: Convert): Json => {
  const { operationId, summary, source, takesFile, input, errorOutput } = endpoint
  const bodyType = takesFile ? BYTES_TYPE : source === 'body' ? JSON_TYPE : undefined
  const bodySchema = takesFile ? BytesOutput : input
  return {
    operationId,
    summary,
    description: endpoint.description,
    parameters: [
      ...(source === 'body' ? [] : parametersOf(endpoint, convert)),
      // File transfers have no time limit.
      ...('op' in endpoint ? [{ $ref: '#/components/parameters/timeout' }] : []),
      { $ref: '#/components/parameters/requestId' },
      ...(operationId === 'watch' ? [LAST_EVENT_ID] : []),
      ...('idempotency_key' in input.properties ? [IDEMPOTENCY_KEY] : []),
    ],
    ...(bodyType && { requestBody: { required: true, content: { [bodyType]: { schema: convert(bodySchema) } } } }),
    responses: {
      '200': { description: 'Done', content: contentOf(endpoint, convert) },
      ...Object.fromEntries(
        Object.entries(FAILURES).map(([status, description]) => {
          if (errorOutput === undefined) return [status, { $ref: `#/components/responses/E${status}` }]
          const own = convert(errorOutput)
          const schema = BEFORE_ROUTING.includes(status) ? { anyOf: [own, refTo('Error')] } : own
          return [status, { description, content: { [JSON_TYPE]: { schema } } }]
        }),
      ),
    },
  }
}

const contentOf = ({ output, responseTypes }: EndpointSpec, convert: Convert): Json =>
  Object.fromEntries(
    responseTypes.map((type) => [type, { schema: type === TAGGED_TYPE ? toTagged(convert(output)) : convert(output) }]),
  )

const parametersOf = ({ path, input }: EndpointSpec, convert: Convert): readonly Json[] =>
  Object.entries(input.properties)
    .filter(([name]) => name !== 'bytes')
    .map(([name, schema]) => ({
      name,
      in: path.includes(`{${name}}`) ? 'path' : 'query',
      required: (input.required ?? []).includes(name),
      schema: convert(schema),
    }))
