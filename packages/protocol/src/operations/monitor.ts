import type { Count, NoInput, OfApp, OnDatabase, Real, ShortText } from './fields.js'
import type { CapacityResult } from './results/capacity.js'
import type { ListRequest, PageSize } from './results/lists.js'
import type { OverviewResult, ReplicaMap } from './results/overview.js'
import type { RequestedScrub, ScrubStatus } from './results/scrub.js'
import type {
  ActivityPeriod,
  ActivityResult,
  DatabaseFilter,
  DatabasePage,
  DatabaseSort,
  StatementSort,
  UsageResult,
} from './results/usage.js'

/** The operations that report usage, health and capacity, and those of the scrub. None of them wakes a database or keeps one awake. */
export interface MonitorOperations {
  /** Shows a database's usage counters and most expensive statements. */
  usage: {
    traits: { scope: 'read'; repeatable: true; http: 'GET /v1/database/usage' }
    input: OnDatabase & {
      /** Which statements are the top ones. @default 'own' @form ifSet */
      sort?: StatementSort
    }
    output: UsageResult
  }

  /** Lists this app's databases, and shows their health, size and usage. The response contains one page. */
  databases: {
    traits: { scope: 'read'; repeatable: true; http: 'GET /v1/databases' }
    input: DatabasePageRequest
    output: DatabasePage
  }

  /** Shows this app's activity in the last hour or day: requests, errors, latency and database wake-ups. */
  activity: {
    traits: { scope: 'read'; repeatable: true; http: 'GET /v1/activity' }
    input: {
      /** @default 'hour' */
      period: ActivityPeriod
    } & OfApp
    output: ActivityResult
  }

  /** Summarizes the health and recent events of this app's databases. */
  overview: {
    traits: { scope: 'read'; repeatable: true; http: 'GET /v1/overview' }
    input: OfApp
    output: OverviewResult
  }

  /** Shows where the replicas of this app's databases are. */
  replicaMap: {
    traits: { scope: 'read'; repeatable: true; http: 'GET /v1/network/map' }
    input: OfApp & ListRequest
    output: ReplicaMap
  }

  /** Shows how much more fits into the network, and what a planned load needs. */
  capacity: {
    traits: { scope: 'operator'; repeatable: true }
    input: { wish?: CapacityWish }
    output: CapacityResult
  }

  /** Verifies replicas now, and repairs damage. Joins the same scrub if it is running. */
  scrub: {
    traits: { scope: 'operator'; repeatable: true; audit: 'scrub'; http: 'POST /v1/scrub' }
    input: {
      /** The full name of one database: `myapp_users`. @default all databases @guess database */
      name?: ShortText
    }
    output: RequestedScrub
  }

  /** Shows the scrubs, damage and repairs. */
  scrubStatus: {
    traits: { scope: 'operator'; repeatable: true; http: 'GET /v1/scrub' }
    input: NoInput
    output: ScrubStatus
  }

  /** Ends all requested scrubs. */
  cancelScrub: {
    traits: { scope: 'operator'; repeatable: true; audit: 'cancelScrub'; http: 'DELETE /v1/scrub' }
    input: NoInput
    output: ScrubStatus
  }
}

/** Which page of the databases is wanted. Only the order by name has cursors; `offset` works with every order. */
export interface DatabasePageRequest extends OfApp, ListRequest {
  readonly filter?: DatabaseFilter
  /** @default 'name' */
  readonly sort?: DatabaseSort
  /** @default 100 */
  readonly limit?: PageSize
  /** @default 0 */
  readonly offset?: Count
}

/** A load to plan for. */
export interface CapacityWish {
  /** @minimum 1 @maximum LIMITS.plannedDatabases */
  readonly databases: number
  /**
   * The share of them that is awake at one time.
   * @default the highest share of this network in the last day, and at least 0.1 @minimum 0 @maximum 1
   */
  readonly awakeShare?: Real
  /** The size of one. @default as in this network @maximum LIMITS.plannedSizeBytes */
  readonly sizeBytes?: Count
}
