import type { CapacityResult, CapacityWish } from './capacity.js'
import type { ListRequest } from './lists.js'
import type { OverviewResult, ReplicaMap } from './overview.js'
import type {
  ActivityPeriod,
  ActivityResult,
  DatabasePage,
  DatabasePageRequest,
  StatementSort,
  UsageResult,
} from './usage.js'

/**
 * What can be asked about usage, health and capacity. None of it wakes a database or keeps one awake. An operator gets all apps, or
 * the one in `app`; any other caller gets what its credential may read.
 */
export type MonitorOperation =
  | { readonly op: 'usage'; readonly database: string; readonly sort?: StatementSort }
  | ({ readonly op: 'databases' } & DatabasePageRequest)
  | { readonly op: 'activity'; readonly period: ActivityPeriod; readonly app?: string }
  | { readonly op: 'overview'; readonly app?: string }
  | ({ readonly op: 'replicaMap'; readonly app?: string } & ListRequest)
  /** For operators. */
  | { readonly op: 'capacity'; readonly wish?: CapacityWish }

/** Result of each, by name. */
export interface MonitorResults {
  readonly usage: UsageResult
  readonly databases: DatabasePage
  readonly activity: ActivityResult
  readonly overview: OverviewResult
  readonly replicaMap: ReplicaMap
  readonly capacity: CapacityResult
}
