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

/** What this node does with a request if its own replica can serve it. */
export type LocalWork = Pick<Operations, 'readFile' | 'run'>

/** A request for the rows or the schema of a database. */
export interface Route extends DataRequest {
  readonly context: RequestContext
  readonly local: LocalWork
}

/** Brings requests to a replica that may serve them. */
export interface Routing {
  /** @throws DbClusterError the replica's error; `NO_LEADER` or `DATABASE_UNAVAILABLE` if no replica could serve */
  route(route: Route): Promise<Routed>
  /** The other node that last served this database. It is usually the leader's. */
  rememberedLeader(name: string): string | undefined
}
