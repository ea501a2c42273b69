import { type Static, Type } from '@sinclair/typebox'

/** Level 5. The libp2p protocol by which a node fetches the file for a new replica. The response is the file's content. */
export const FILE_PROTOCOL = '/dbcluster/file/1'

/** The largest seed that a node fetches in one response. A larger one would delay other messages, so it goes over the Raft ports. */
export const FETCHED_SEED_MAX_BYTES = 1024 * 1024

export const FileRequestSchema = Type.Object(
  { seed: Type.String({ pattern: '^[0-9a-f]{32}$' }) },
  { additionalProperties: false },
)
export type FileRequest = Static<typeof FileRequestSchema>
