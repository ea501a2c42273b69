import type { ErrorBody } from '@dbcluster/protocol'
import type { BodyOptions } from './body.js'
import type { HttpRequest, HttpResponse } from './request.js'

/** The data that a {@link Guard} passes to the route's handler after it has accepted a request. */
export interface Admission extends BodyOptions {
  readonly credential: string
}

/** Runs before a handler, and calls `next` to admit the request. @throws DbClusterError if the guard refuses the request */
export type Guard = (
  request: HttpRequest,
  next: (admission: Admission) => Promise<HttpResponse>,
) => Promise<HttpResponse>

interface RouteBase {
  readonly method: string
  /** The path, which also names the route in metrics and logs. It may have placeholders: `/v1/keys/{id}` or `/db/:database/v2`. */
  readonly path: string
  /** Serializes an error. @default the error format of the API */
  writeError?(error: ErrorBody): string
}

/** A route that needs no credential. */
export interface PublicRoute extends RouteBase {
  readonly guard?: undefined
  /** Responds to a request. @throws DbClusterError */
  handle(request: HttpRequest): Promise<HttpResponse>
}

/** A route that needs a credential. */
export interface GuardedRoute extends RouteBase {
  readonly guard: Guard
  /** Responds to a request that the guard has accepted. @throws DbClusterError */
  handle(request: HttpRequest, admission: Admission): Promise<HttpResponse>
}

/** A method and path that the gateway serves. */
export type Route = PublicRoute | GuardedRoute

/** Returns the path of a route in Hono's syntax. */
export const honoPath = ({ path }: Route): string => path.replaceAll(/\{(\w+)\}/g, ':$1')
