import type { JsonRows, ValueFormat } from '../encoding/json-rows.js'
import type { Operation } from '../operations/declaration.js'
import type { WriteResult } from '../operations/sql.js'
import type { ClientResponse, RawRequest, ResultMeta } from './client-protocol.js'
import type { RawHead } from './client-protocol-schema.js'

/** A longer body is forwarded as an operation, so that it is parsed only where it has arrived. */
export const RAW_MAX_CHARS = 8 * 1024

/** The HTTP body of the response to a {@link RawRequest}. */
export interface RawResult {
  readonly body: string
  /** The number of rows. */
  readonly count: number
  readonly rowsAffected?: number
}

/** How the HTTP API reads and writes the bodies of each form. */
export type RawForms = {
  readonly [F in RawRequest['form']]: {
    /** @throws DbClusterError if the body is not a single statement */
    read(body: string, head: Pick<RawHead, 'op' | 'database'>): Operation
    /** How `write` needs the values. @default JSON */
    readonly values?: ValueFormat
    /** The response to a read. */
    write(rows: JsonRows, meta: ResultMeta): string
    /** The response to a write. */
    written(result: WriteResult, meta: ResultMeta): string
  }
}

export const isRawResult = (result: unknown): result is RawResult =>
  typeof (result as Partial<RawResult> | undefined)?.body === 'string'

const DECODER = new TextDecoder()

/** Node.js takes a small `Buffer` from a pool, which is several times as fast as `TextEncoder`. Only it sends such messages. */
declare const Buffer: { from(text: string): Uint8Array }

/** A message in JSON is one line, and then an HTTP body if it has one. No message in CBOR begins with a brace. */
export const isJsonMessage = (message: Uint8Array): boolean => message[0] === 0x7b

export const encodeWithBody = (head: object, body: string): Uint8Array =>
  Buffer.from(`${JSON.stringify(head)}\n${body}`)

/** The head is not checked. @throws SyntaxError */
export const decodeWithBody = (message: Uint8Array): { readonly head: unknown; readonly body?: string } => {
  const text = DECODER.decode(message)
  const end = text.indexOf('\n')
  return end < 0 ? { head: JSON.parse(text) } : { head: JSON.parse(text.slice(0, end)), body: text.slice(end + 1) }
}

/** Decodes a response in JSON. Its head is the response without the `body` of its result. */
export const decodeRawResponse = (message: Uint8Array): ClientResponse => {
  const { head, body } = decodeWithBody(message)
  const response = head as ClientResponse & { readonly result: object }
  if (body !== undefined) Object.assign(response.result, { body })
  return response
}
