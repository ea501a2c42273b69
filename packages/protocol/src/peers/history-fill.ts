import { type Static, Type } from '@sinclair/typebox'

/** The libp2p protocol on which a node asks the other nodes of a database to store log entries that its own replica lacks. */
export const HISTORY_FILL_PROTOCOL = '/dbcluster/history-fill/1'

const id = Type.String({ maxLength: 200 })
const count = Type.Integer({ minimum: 0 })

/** A request on {@link HISTORY_FILL_PROTOCOL}. The empty response says that the receiver has stored those entries, or never will. */
export const HistoryFillSchema = Type.Object(
  {
    /** Internal name. */
    database: id,
    clusterId: id,
    recovery: count,
    /** The store has the history up to this index. */
    afterIndex: count,
    /** The sender's log begins after this index. */
    untilIndex: count,
  },
  { additionalProperties: false },
)
/** The entries that a node asks for. */
export type HistoryFill = Static<typeof HistoryFillSchema>
