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

/** What the description of the API tells of an endpoint. */
export interface EndpointSpec {
  readonly method: string
  /** As OpenAPI writes it: `/v1/database/{name}`. */
  readonly path: string
  readonly operationId: string
  readonly summary: string
  /** Where the input's fields come from. */
  readonly source: 'body' | 'query' | 'path'
  /** Whether the body is a file, or a part of one: the field `bytes`. */
  readonly takesFile: boolean
  readonly input: TObject
  readonly output: TSchema
  /** Media types that the answer may have. */
  readonly responseTypes: readonly string[]
}

/** One row of the API: from an HTTP request to an operation, and from its result to a response. */
export interface Endpoint extends EndpointSpec {
  readonly op: OperationsWith<'http'>
  /** @throws DbClusterError when the input is not right */
  operation(input: unknown, format: Format): Operation
  /** Fields of a JSON answer, or bytes that are the whole answer. */
  respond(result: unknown, format: Format): Fields | Uint8Array
}

export const JSON_TYPE = 'application/json'
export const BYTES_TYPE = 'application/octet-stream'

/** What an endpoint adds to its line in the table of operations, which has its method and path. */
interface EndpointInit<F extends TProperties, O extends OperationsWith<'http'>> {
  readonly summary: string
  /** Fields of the request. @default none */
  readonly input?: F
  readonly output: TSchema
  /** Fields of the operation. The name in `database` was checked. @default those of the request */
  operation?(input: Static<TObject<F>>, format: Format): Omit<OperationOf<O>, 'op'>
  /** @default the fields of the result */
  respond?(result: OperationResults[O], format: Format): Fields | Uint8Array
}

/** Makes the endpoint of an operation. */
export const defineEndpoint = <F extends TProperties, O extends OperationsWith<'http'>>(
  op: O,
  { summary, input: fields, output, operation, respond }: EndpointInit<F, O>,
): Endpoint => {
  const [method = '', path = ''] = OPERATIONS[op].http?.split(' ') ?? []
  const takesBody = method === 'POST'
  const hasPathValues = path.includes('{')
  const input: TObject = Type.Object(fields ?? {}, { additionalProperties: false })
  const check = createInputChecker(input)
  return {
    op,
    method,
    path,
    operationId: op,
    summary,
    source: hasPathValues ? 'path' : takesBody ? 'body' : 'query',
    takesFile: hasPathValues && takesBody,
    input,
    output,
    responseTypes: [output.format === 'binary' ? BYTES_TYPE : JSON_TYPE],
    operation: (raw, format) => {
      const checked = check(raw)
      if ('database' in checked) checkDatabaseName(checked.database)
      return Object.assign(operation?.(checked as Static<TObject<F>>, format) ?? checked, { op }) as Operation
    },
    respond: (result, format) => respond?.(result as OperationResults[O], format) ?? (result as Fields),
  }
}
