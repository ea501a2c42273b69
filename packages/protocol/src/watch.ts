import type { Consistency } from './consistency.js'
import type { JsonRows } from './json-rows.js'
import type { SqlValue } from './values.js'

/**
 * The libp2p protocol for the operation `watch`. Its frames are those of `CLIENT_PROTOCOL`. A protocol has a limit of unanswered
 * requests, and waiting streams must not use up that of other requests.
 */
export const WATCH_PROTOCOL = '/dbcluster/watch/1'

/** The libp2p protocol on which a node waits for another version of a database's data, at the node that would see a write. */
export const DATA_VERSION_PROTOCOL = '/dbcluster/data-version/1'

/** One step of a live query. The node answers when the result has another id than `lastEventId`, or after `waitMs`. */
export interface WatchOperation {
  readonly op: 'watch'
  readonly database: string
  readonly statement: { readonly sql: string; readonly args?: unknown[] | Record<string, unknown> }
  /** `none` counts as `weak`. @default 'weak' */
  readonly consistency?: Consistency
  /** A column whose values rise. The node binds `:after` to its value in the last row that the caller has. */
  readonly cursor?: string
  /** The id of the last result that the caller has. Without it, the node answers at once. */
  readonly lastEventId?: string
  /** At most `LIMITS.streamWaitMs`. The node may answer earlier without a change. @default 0 */
  readonly waitMs?: number
}

/** A result of a live query that its caller does not have yet. */
export interface WatchChange {
  /** The hash of the result, or the position of a cursor. Every node understands it. */
  readonly id: string
  readonly result: JsonRows | { readonly columns: JsonRows['columns']; readonly rows: readonly (readonly SqlValue[])[] }
}

/** The answer to a {@link WatchOperation}. */
export interface WatchResult {
  /** Lets a gateway limit the streams of each app. */
  readonly app?: string
  /** Within the app: those of each database, and of its admins. Absent: the credential has no share of its own. */
  readonly part?: string | undefined
  /** Without it, the caller sends the same request again. */
  readonly change?: WatchChange
}
