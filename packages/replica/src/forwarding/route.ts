import type { DataRequest, Operations } from '../operations.js'
import type { RequestContext } from './request-context.js'

/** The result of a request, and the node that produced it. */
export interface Routed {
  readonly result: unknown
  readonly servedBy: string
  readonly attempts: number
  /** How long the request waited for the database to wake; 0 if it was awake. */
  readonly wokeMs: number
}

/** The functions that use this node's own replica to serve a request. */
export type LocalWork = Pick<Operations, 'readFile' | 'run'>

/** A request for the rows or the schema of a database. */
export interface Route extends DataRequest {
  readonly context: RequestContext
  readonly local: LocalWork
}

/** Routes each request to a replica that may serve it. */
export interface Routing {
  /** Runs a request on a replica. @throws DbClusterError the replica's error; `NO_LEADER` or `DATABASE_UNAVAILABLE` if no replica could serve it */
  route(route: Route): Promise<Routed>
  /** Returns the remote node that last served this database. That node is usually the leader. */
  rememberedLeader(name: string): string | undefined
}
