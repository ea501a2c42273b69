import { type Static, Type } from '@sinclair/typebox'
import { PeerIdSchema } from './ballot.js'

const closed = { additionalProperties: false } as const

/** libSQL clients sync only pages of this size. */
export const SYNC_PAGE_BYTES = 4_096
/** A frame has the number of its page, the size of the database if it commits, and 16 bytes that clients ignore. Its page follows. */
export const SYNC_FRAME_BYTES = 24 + SYNC_PAGE_BYTES
/** A response between processes has at most so many pages or frames. */
export const SYNC_PART_PAGES = 256

export const SyncClaimSchema = Type.Object(
  {
    /** Of the roster. A recovery of the network may lose claims, so it begins a new range of generations. */
    lineage: Type.Integer({ minimum: 0 }),
    life: Type.Integer({ minimum: 1 }),
    /** The first generation of this life. */
    first: Type.Integer({ minimum: 2 }),
    generation: Type.Integer({ minimum: 2 }),
    /** The log that has the generation, and its node. Absent: two logs have claimed it. */
    source: Type.Optional(
      Type.Object({ peerId: PeerIdSchema, log: Type.String({ pattern: '^[0-9a-f]{16}$' }) }, closed),
    ),
  },
  closed,
)
/** The newest generation of frames for the embedded replicas of a database. It is unrelated to the generation of the decree. */
export type SyncClaim = Static<typeof SyncClaimSchema>

/** What the backup store keeps of a confirmed claim. */
export type SyncMark = Pick<SyncClaim, 'lineage' | 'life' | 'generation'>
