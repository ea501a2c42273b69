import type { OperationOf } from '@dbcluster/client'
import {
  checkDatabaseName,
  OPERATIONS,
  type Operation,
  type OperationResults,
  type OperationsWith,
} from '@dbcluster/protocol'
import { type Static, type TObject, type TProperties, type TSchema, Type } from '@sinclair/typebox'
import { createInputChecker } from '../request/input-checker.js'
import type { Fields, Format } from '../response/body.js'

/** The description of an endpoint in `/openapi.json` and `/docs`. */
export interface EndpointSpec {
  readonly method: string
  /** In OpenAPI syntax: `/v1/database/{name}`. */
  readonly path: string
  readonly operationId: string
  readonly summary: string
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

/** The definition of an endpoint. Its method and path come from `OPERATIONS`. */
interface EndpointInit<F extends TProperties, O extends OperationsWith<'http'>> {
  readonly summary: string
  /** Fields of the request. @default none */
  readonly input?: F
  readonly output: TSchema
  /** Returns the fields of the operation. `database` is already validated. @default the fields of the request */
  operation?(input: Static<TObject<F>>, format: Format): Omit<OperationOf<O>, 'op'>
  /** @default the fields of the result */
  respond?(result: OperationResults[O], format: Format): Fields | Uint8Array
}

/** Creates the endpoint of an operation. */
export const defineEndpoint = <F extends TProperties, O extends OperationsWith<'http'>>(
  op: O,
  { summary, input: fields, output, operation, respond }: EndpointInit<F, O>,
): Endpoint => {
  const [method = '', path = ''] = OPERATIONS[op].http?.split(' ') ?? []
  const takesBody = method === 'POST'
  const hasPathValues = path.includes('{')
  const input: TObject = Type.Object(fields ?? {}, { additionalProperties: false })
  const check = createInputChecker(input)
  const isAllInPath = Object.keys(input.properties).every((name) => path.includes(`{${name}}`))
  return {
    op,
    method,
    path,
    operationId: op,
    summary,
    source: hasPathValues && (takesBody || isAllInPath) ? 'path' : takesBody ? 'body' : 'query',
    takesFile: hasPathValues && takesBody,
    input,
    output,
    responseTypes: output.format === 'binary' ? [BYTES_TYPE] : [JSON_TYPE, TAGGED_TYPE],
    operation: (raw, format) => {
      const checked = check(raw)
      if ('database' in checked) checkDatabaseName(checked.database)
      return Object.assign(operation?.(checked as Static<TObject<F>>, format) ?? checked, { op }) as Operation
    },
    respond: (result, format) => respond?.(result as OperationResults[O], format) ?? (result as Fields),
  }
}
