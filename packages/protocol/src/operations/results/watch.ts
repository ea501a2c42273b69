import type { JsonRows } from '../../encoding/json-rows.js'
import type { SqlValue } from '../../values.js'

/**
 * The libp2p protocol for the operation `watch`. Its frames are those of `CLIENT_PROTOCOL`. A protocol has a limit of unanswered
 * requests, and waiting streams must not use up that of other requests.
 */
export const WATCH_PROTOCOL = '/dbcluster/watch/1'

/** The libp2p protocol on which a node waits for another version of a database's data, at the node that would see a write. */
export const DATA_VERSION_PROTOCOL = '/dbcluster/data-version/1'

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
