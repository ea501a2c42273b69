import type { OperationOf } from '@dbcluster/client'
import {
  OPERATION_FIELDS,
  OPERATIONS,
  type Operation,
  type OperationResults,
  type OperationsWith,
} from '@dbcluster/protocol'
import type { TObject, TProperties, TSchema } from '@sinclair/typebox'
import { DECLARED } from '../../generated/operations.js'
import { createInputChecker } from '../request/input-checker.js'
import type { Fields, Format } from '../response/body.js'
import { closedObject, toHttpInput } from './http-input.js'

/** The description of an endpoint in `/openapi.json` and `/docs`. */
export interface EndpointSpec {
  readonly method: string
  /** In OpenAPI syntax: `/v1/database/{name}`. */
  readonly path: string
  readonly operationId: string
  readonly summary: string
  readonly description?: string | undefined
  /** The part of the request that carries the input fields. With `query`, the path may carry some too. */
  readonly source: 'body' | 'query' | 'path'
  /** Whether the body is a file or a part of a file. The input has it in the field `bytes`. */
  readonly takesFile: boolean
  readonly input: TObject
  readonly output: TSchema
  /** The body of an error. @default the error format of the API */
  readonly errorOutput?: TSchema
  /** Possible media types of the response. */
  readonly responseTypes: readonly string[]
}

/** Converts an HTTP request to an operation, and the operation's result to a response. */
export interface Endpoint extends EndpointSpec {
  readonly op: OperationsWith<'http'>
  /** @throws DbClusterError when the input is invalid */
  operation(input: unknown, format: Format): Operation
  /** Returns the fields of a JSON response, or the bytes of a binary response. */
  respond(result: unknown, format: Format): Fields | Uint8Array
}

export const JSON_TYPE = 'application/json'
/** JSON in the format `tagged`. */
export const TAGGED_TYPE = 'application/vnd.dbcluster+json'
export const BYTES_TYPE = 'application/octet-stream'

/** The parts of an endpoint that do not follow from the declaration of its operation. */
export interface EndpointInit<O extends OperationsWith<'http'>> {
  /** Fields that only the HTTP request has. */
  readonly moreFields?: TProperties
  /** Returns the operation to send. @throws DbClusterError */
  adjust?(operation: OperationOf<O>, request: Fields, format: Format): Operation
  /** @default the declared output */
  readonly output?: TSchema
  /** @default both formats of JSON */
  readonly responseTypes?: readonly string[]
  /** @default the fields of the result */
  respond?(result: OperationResults[O], format: Format): Fields | Uint8Array
}

/** Creates the endpoint of an operation from its declaration. */
export const createEndpoint = <O extends OperationsWith<'http'>>(op: O, init: EndpointInit<O> = {}): Endpoint => {
  const declared = DECLARED[op]
  const { moreFields, adjust, output = declared.output as TSchema, respond } = init
  const { schema, read } = toHttpInput(declared.input, OPERATION_FIELDS[op])
  const input = closedObject({ ...schema.properties, ...moreFields })
  const check = createInputChecker(input)
  const [method = '', path = ''] = OPERATIONS[op].http?.split(' ') ?? []
  const takesBody = method === 'POST'
  const hasPathValues = path.includes('{')
  const isAllInPath = Object.keys(input.properties).every((name) => path.includes(`{${name}}`))
  return {
    op,
    method,
    path,
    operationId: op,
    summary: declared.summary,
    description: declared.description,
    source: hasPathValues && (takesBody || isAllInPath) ? 'path' : takesBody ? 'body' : 'query',
    takesFile: hasPathValues && takesBody,
    input,
    output,
    responseTypes: init.responseTypes ?? [JSON_TYPE, TAGGED_TYPE],
    operation: (raw, format) => {
      const request = check(raw)
      const fields = read(request)
      fields.op = op
      return adjust?.(fields as OperationOf<O>, request, format) ?? (fields as Operation)
    },
    respond: (result, format) => respond?.(result as OperationResults[O], format) ?? (result as Fields),
  }
}
