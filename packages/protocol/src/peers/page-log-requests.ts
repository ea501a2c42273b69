import { type Static, Type } from '@sinclair/typebox'
import { InternalNameSchema } from '../records/internal-name-schema.js'

/** Level 6. The libp2p protocol by which a node that stops hands a log of pages over to another node. */
export const PAGE_LOG_PROTOCOL = '/dbcluster/page-log/1'

const closed = { additionalProperties: false } as const
const Count = Type.Integer({ minimum: 0 })
/** It has no dot and no slash, so it cannot leave its directory. */
const FileName = Type.String({ pattern: '^[a-z0-9]{1,10}$' })

/** The receiver fetches these files from the sender. Its empty response says that it has become the source. */
const OfferSchema = Type.Object(
  {
    database: InternalNameSchema,
    files: Type.Array(Type.Object({ name: FileName, bytes: Count }, closed), { maxItems: 10_000 }),
  },
  closed,
)
/** A log of pages that its node gives away. */
export type PageLogOffer = Static<typeof OfferSchema>

/** The response has the next bytes of a file of an open offer. */
const PieceSchema = Type.Object({ database: InternalNameSchema, file: FileName, offset: Count }, closed)

/** A request on {@link PAGE_LOG_PROTOCOL}. */
export const PageLogRequestSchema = Type.Union([OfferSchema, PieceSchema])
