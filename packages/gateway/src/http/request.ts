import type { IncomingMessage, ServerResponse } from 'node:http'

/** Reads a header by its name in lower case. */
export type RequestHeaders = Pick<Headers, 'get'>

/** Calls the listener when the client goes away before it has its answer. Returns a function that stops listening. */
export type OnDisconnect = (listener: () => void) => () => void

/** One request to the API. */
export interface HttpRequest {
  readonly requestId: string
  readonly headers: RequestHeaders
  /** The query string with its `?`, or an empty text. */
  readonly search: string
  /** Values of the placeholders in the path. */
  readonly pathValues: Readonly<Record<string, string>>
  readonly incoming: IncomingMessage
  /** For its event `close`, which comes when the client has the whole answer or has gone away. */
  readonly outgoing: ServerResponse
  readonly onDisconnect: OnDisconnect
}

/** The answer to a request, before the server writes it. */
export interface HttpResponse {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  /** A stream is sent while it is made. */
  readonly body: string | Uint8Array | ReadableStream<Uint8Array>
}
