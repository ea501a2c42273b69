import { type Static, Type } from '@sinclair/typebox'
import { InternalNameSchema } from '../records/internal-name-schema.js'

/** Level 5. The libp2p protocol by which a node fetches the file for a new replica. The response is the content of a seed, or a {@link CopyPiece}. */
export const FILE_PROTOCOL = '/dbcluster/file/1'

/** The largest seed that a node fetches in one response. A larger one would delay other messages, so it goes over the Raft ports. */
export const FETCHED_SEED_MAX_BYTES = 1024 * 1024

/** Files travel over libp2p in pieces of this size. */
export const COPY_PIECE_BYTES = 1024 * 1024

const closed = { additionalProperties: false } as const
const Hex128 = Type.String({ pattern: '^[0-9a-f]{32}$' })
const Count = Type.Integer({ minimum: 0 })

/** Requests a piece of the replica that sleeps since the end of this run. */
const PieceRequestSchema = Type.Object(
  { name: InternalNameSchema, clusterId: Hex128, run: Count, offset: Count },
  closed,
)
export type PieceRequest = Static<typeof PieceRequestSchema>

/** A relative path. No part begins with a dot, so it cannot leave its directory. */
const Path = Type.String({ maxLength: 300, pattern: '^\\w[\\w.-]*(/\\w[\\w.-]*)*$' })

export const CopyPieceSchema = Type.Object(
  {
    /** All files of the replica. Hard links are one file with several names. `version` changes with the file. */
    files: Type.Array(
      Type.Object(
        { names: Type.Array(Path, { minItems: 1, maxItems: 8 }), bytes: Count, version: Type.String() },
        closed,
      ),
      { minItems: 1, maxItems: 256 },
    ),
    /** A part of their contents, which follow each other in that order. */
    content: Type.Unsafe<Uint8Array>(Type.Unknown()),
    sha256: Type.String(),
  },
  closed,
)
export type CopyPiece = Static<typeof CopyPieceSchema>

export const FileRequestSchema = Type.Union([Type.Object({ seed: Hex128 }, closed), PieceRequestSchema])
export type FileRequest = Static<typeof FileRequestSchema>
