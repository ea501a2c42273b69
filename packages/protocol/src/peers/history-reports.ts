import { type Static, Type } from '@sinclair/typebox'

/** The libp2p protocol on which a node reports what it has stored to the other nodes of a database. */
export const HISTORY_REPORT_PROTOCOL = '/dbcluster/history/1'

/** One request has at most so many reports. */
export const HISTORY_REPORTS_MAX = 1_000

const CLOSED = { additionalProperties: false }
const id = Type.String({ maxLength: 100 })
const count = Type.Integer({ minimum: 0 })

const HistoryGrowthSchema = Type.Object(
  {
    writes: count,
    bytes: count,
    /** Segments without a write. */
    silentSegments: count,
    /** 0 without writes. */
    firstWriteMs: Type.Number(),
  },
  CLOSED,
)
/** What segments have added to a history. */
export type HistoryGrowth = Static<typeof HistoryGrowthSchema>

const StoredImageSchema = Type.Object(
  {
    /** With the time, it names the backup. */
    id,
    takenAtMs: Type.Number(),
    /** Its size before compression. */
    fileBytes: count,
    sqliteVersion: Type.Optional(id),
    /** A digest of the database's settings in it. */
    settings: id,
    /** Present if it has never had a table: the first write makes an image due, but not before this time. */
    emptyUntilMs: Type.Optional(Type.Number()),
    /** Since the image. */
    growth: HistoryGrowthSchema,
  },
  CLOSED,
)
/** The newest image of a database. The segments after it have no hole. */
export type StoredImage = Static<typeof StoredImageSchema>

const HistoryReportSchema = Type.Object(
  {
    clusterId: id,
    recovery: count,
    /** The store has the log up to here. */
    index: count,
    /** The time of the segment that ends there. */
    throughMs: Type.Number(),
    /** The index of the newest image at the sender's last listing. */
    imageIndex: count,
    /** Absent: the sender does not know it. */
    image: Type.Optional(StoredImageSchema),
  },
  CLOSED,
)
/** What the store has of one database. */
export type HistoryReport = Static<typeof HistoryReportSchema>

/** A request on {@link HISTORY_REPORT_PROTOCOL}. The empty response says that the receiver stores none of those entries any more. */
export const HistoryReportsSchema = Type.Object(
  {
    /** A digest of the location and the identity of the sender's store. A node with another store ignores the reports. */
    store: id,
    reports: Type.Array(HistoryReportSchema, { maxItems: HISTORY_REPORTS_MAX }),
  },
  CLOSED,
)
