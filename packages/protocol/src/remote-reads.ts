import { Type } from '@sinclair/typebox'
import type { JsonRows } from './encoding/json-rows.js'
import type { SqlValue } from './values.js'

/** The libp2p protocol of remote reads. A request is a list of {@link RemoteRead}, and its response has a {@link RemoteOutcome} for each. */
export const REMOTE_READ_PROTOCOL = '/dbcluster/read/1'

/** The most reads in one request. */
export const REMOTE_READS_MAX = 32

/** The limit for the arguments of a read, and for its rows. A larger read would delay the others in its message. */
export const REMOTE_READ_MAX_BYTES = 32 * 1024

/** A `weak` read for the file of a leader. The sender has checked the credential and the SQL, and has bound the arguments. */
export interface RemoteRead {
  /** The database's internal name. */
  readonly name: string
  /** The Raft cluster for which the credential was checked. */
  readonly clusterId: string
  readonly statement: { readonly sql: string; readonly params: readonly SqlValue[] }
}

/**
 * The rows of a remote read, or why the sender must forward the whole request instead.
 * - `unfit`: the statement fails, returns too much, or needs a reader process.
 * - `unavailable`: the node cannot read this database at once, for example because it does not lead it.
 */
export type RemoteOutcome =
  | 'unfit'
  | 'unavailable'
  | {
      readonly rows: JsonRows
      /** How long SQLite took. */
      readonly ownMs: number
      /** Set if the serving process's own node has answered. `isQuiet` says that writes have paused, so the process should read the file itself. */
      readonly follower?: { readonly peerId: string; readonly isQuiet: boolean } | undefined
    }

const CLOSED = { additionalProperties: false }
const flag = Type.Optional(Type.Boolean())

/** A request on {@link REMOTE_READ_PROTOCOL}. */
export const RemoteReadsSchema = Type.Array(
  Type.Object(
    {
      name: Type.String(),
      clusterId: Type.String(),
      statement: Type.Object(
        {
          sql: Type.String(),
          params: Type.Array(Type.Unknown()),
          named: Type.Optional(Type.Record(Type.String(), Type.Unknown())),
          writtenSql: Type.Optional(Type.String()),
          withObjects: flag,
          withTypes: flag,
        },
        CLOSED,
      ),
    },
    CLOSED,
  ),
  { maxItems: REMOTE_READS_MAX },
)
