import { type Static, Type } from '@sinclair/typebox'

const closed = { additionalProperties: false } as const
const Count = Type.Integer({ minimum: 0 })

const contentHash = {
  hash: Type.String({ pattern: '^[0-9a-f]{64}$' }),
  /** Versions of dbcluster and SQLite that made the hash. Others may write the same content differently, so their hashes are not compared. */
  madeBy: Type.String({ maxLength: 100 }),
  /** Level 6. SQLite has found a broken page, or an index that contradicts its table. */
  isMalformed: Type.Optional(Type.Literal(true)),
  /** Level 6. The sum in the file's proof of writes. It is equal only where each write did the same. */
  proofSum: Type.Optional(Count),
}
/** SHA-256 of a database's content, written as SQL text. */
export const ContentHashSchema = Type.Object(contentHash, closed)
export type ContentHash = Static<typeof ContentHashSchema>

/** The fields of a replica's state that say what its node has found in its files. */
export const replicaFindings = {
  /** What it holds at this index of the log. Before level 6, only a sleeping replica reports that. */
  content: Type.Optional(Type.Object({ lastIndex: Count, ...contentHash }, closed)),
  /** Level 6. The checksum in its stop record, and where its log ends. */
  checksum: Type.Optional(Type.Object({ lastIndex: Count, value: Count }, closed)),
  /** Level 6. The entry at which the awake replicas are to be compared. The highest one counts. */
  comparesAt: Type.Optional(Type.Object({ index: Count, term: Count }, closed)),
  /** Level 6. What is wrong with its files. With the status `lost`, it is being replaced. */
  damage: Type.Optional(Type.String({ maxLength: 500 })),
  /** Level 6. Its node has verified it because of another replica's `damage` or `disputes`, and has found nothing. */
  verified: Type.Optional(Type.Literal(true)),
  /** Level 6. It contradicts the leader's proof of writes, also after a replay. */
  disputes: Type.Optional(Type.Literal(true)),
  /** Level 6. The replicas have different rows, and no majority has those of this one. */
  differs: Type.Optional(Type.Literal(true)),
  /** Level 7. Its node keeps failing to hash its rows, so it may differ from the others unnoticed. */
  uncompared: Type.Optional(Type.Literal(true)),
}
