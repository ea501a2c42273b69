import { type Static, Type } from '@sinclair/typebox'

/** The libp2p protocol on which a node asks the other nodes of a database to store log entries that its own replica lacks. */
export const HISTORY_FILL_PROTOCOL = '/dbcluster/history-fill/1'

const id = Type.String({ maxLength: 200 })
const count = Type.Integer({ minimum: 0 })

/** A request on {@link HISTORY_FILL_PROTOCOL}. The empty response says that the receiver has stored those entries, or never will. */
export const HistoryFillSchema = Type.Object(
  {
    /** A digest of the location and the identity of the sender's store. A node with another store does nothing. */
    store: id,
    /** Internal name. */
    database: id,
    clusterId: id,
    recovery: count,
    /** The sender's log begins after this index. */
    untilIndex: count,
  },
  { additionalProperties: false },
)
/** The entries that a node asks for: those from the end of the stored history up to an index. */
export type HistoryFill = Omit<Static<typeof HistoryFillSchema>, 'store'>
