import type { Readable } from 'node:stream'

/** Reads a header by its name in lower case. */
export type RequestHeaders = Pick<Headers, 'get'>

/** Registers a listener for a client that disconnects before receiving the response. Returns a function that removes the listener. */
export type OnDisconnect = (listener: () => void) => () => void

/** The request object that guards and handlers receive. It is independent of the web framework (Hono), because some requests bypass Hono. */
export interface HttpRequest {
  readonly requestId: string
  readonly method: string
  readonly path: string
  /** The query string with its `?`, or an empty string. */
  readonly search: string
  /** Values of the placeholders in the route's path. */
  readonly pathValues: Readonly<Record<string, string>>
  readonly headers: RequestHeaders
  /** Whether the request arrived over TLS. */
  readonly isEncrypted: boolean
  /** Returns the body. Call it once. */
  openBody(): Readable
  readonly onDisconnect: OnDisconnect
  /** Calls the listener once, when the response has been sent or the client has disconnected. */
  onClose(listener: () => void): void
  /** Registers a listener for the start of the server's shutdown, so that a handler can close an endless stream. Set only by `serveGateway`. */
  readonly onStop?: ((listener: () => void) => void) | undefined
}

/** The response of a handler. */
export interface HttpResponse {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  /** If the body is a stream, each chunk is sent as soon as it is produced. */
  readonly body: string | Uint8Array | ReadableStream<Uint8Array>
  /** Whether the request is safe to retry. This matters if the gateway drops the response for lack of memory. @default the setting of the route */
  readonly isRepeatable?: boolean
}

/** A response that is ready to be sent. */
export interface FinalResponse extends Pick<HttpResponse, 'status' | 'body'> {
  /** All headers, as alternating names and values. Node.js writes this form fastest. */
  readonly headers: string[]
}
