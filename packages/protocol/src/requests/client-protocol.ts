import type { ErrorBody } from '../errors.js'
import type { Consistency } from '../operations/consistency.js'
import type { Operation } from '../operations/declaration.js'

/** libp2p protocol on which applications and gateways speak to nodes. */
export const CLIENT_PROTOCOL = '/dbcluster/client/1'

/** One request of an application, a frame on {@link CLIENT_PROTOCOL}. `ClientRequestSchema` checks it. */
export interface ClientRequest {
  /** API key or JWT; the app comes from it, never from the request. */
  readonly credential?: string
  readonly requestId: string
  /** What is left of the caller's patience; relative, never a wall-clock time. */
  readonly timeoutMs: number
  readonly operation: Operation
  /** The HTTP body that the operation was made from. It is never encoded beside the operation. @internal */
  readonly raw?: RawRequest | undefined
}

/**
 * The HTTP body of a single statement, as its client has sent it. From level 6 on, it can take the place of the operation in a request to a
 * node. That node responds with a `RawResult` if it can read at once, or if the result of a write is small. Otherwise it sends the usual result.
 */
export interface RawRequest {
  readonly form: 'libsql' | 'plain' | 'tagged'
  readonly body: string
}

/** How a request was served. */
export interface ResultMeta {
  /** Peer id of the node whose replica answered. */
  readonly servedBy: string
  /** Time inside the nodes. */
  readonly durationMs: number
  readonly consistency?: Consistency
  readonly attempts?: number
  /** Present when the database had to be woken first. */
  readonly wokeMs?: number
  /** Present where the node limits the credential's rate. */
  readonly rate?: RateState
}

/** How much of its rate a credential has left on the node that it spoke to. */
export interface RateState {
  /** Requests in a burst. */
  readonly limit: number
  readonly remaining: number
  /** Seconds, rounded up, until all of them are there again. */
  readonly resetSeconds: number
}

/** The answer to one request. */
export type ClientResponse =
  | { readonly ok: true; readonly result: unknown; readonly meta: ResultMeta }
  | { readonly ok: false; readonly error: ErrorBody }
