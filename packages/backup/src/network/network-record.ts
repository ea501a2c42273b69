import { createHash } from 'node:crypto'
import { canonicalText } from '@dbcluster/metadata'
import { databasesOfKey, type KeyRecord, KeyRecordSchema } from '@dbcluster/protocol'
import { type Static, Type } from '@sinclair/typebox'

/** Raised when an older version could not use what a newer one writes. */
export const NETWORK_FORMAT = 1

/** What a network has beside the content of its databases. None of it is secret: of API keys only the hashes are known. */
export const NetworkContentSchema = Type.Object({
  nodes: Type.Array(Type.Object({ peer_id: Type.String(), name: Type.String(), address: Type.String() })),
  databases: Type.Array(
    Type.Object({
      name: Type.String(),
      replication_factor: Type.Integer({ minimum: 1 }),
      foreign_keys: Type.Boolean(),
    }),
  ),
  keys: Type.Array(Type.Pick(KeyRecordSchema, ['id', 'grant', 'revoked', 'without'])),
  /** The generation of each database that has replaced another one within its life. Read it with `replacedGeneration`. */
  replaced: Type.Optional(Type.Record(Type.String(), Type.Integer())),
})
export type NetworkContent = Static<typeof NetworkContentSchema>

/** The same as it is stored. Fields may be added; a reader ignores those that it does not know. */
export const NetworkRecordSchema = Type.Object({
  format: Type.Integer({ minimum: 1 }),
  /** Its key up to the digest, which covers this field. */
  name: Type.String(),
  ...NetworkContentSchema.properties,
})
export type NetworkRecord = Static<typeof NetworkRecordSchema>

/** Tells whether two nodes would write the same. */
export const digestOfContent = (content: NetworkContent): string =>
  createHash('sha256').update(canonicalText(content)).digest('hex').slice(0, 16)

type StoredKey = NetworkContent['keys'][number]

/** A key as the store has it. @param revoked whether it opens nothing */
export const storedKeyOf = (key: KeyRecord, revoked = key.revoked): StoredKey => {
  const { id, grant, without } = key
  if (grant === undefined) return { id, revoked, ...(without && { without }) }
  const left = databasesOfKey(grant, key)
  return { id, revoked, grant: { ...grant, ...(left && { databases: left }) } }
}

/** Merges the versions of a key's record: the last key that had the record, with only the rights that all its versions give. */
export const leastOf = (all: readonly [StoredKey, ...StoredKey[]]): StoredKey => {
  const roundOf = ({ grant }: StoredKey): number => grant?.reuse?.round ?? 0
  const round = Math.max(...all.map(roundOf))
  const versions = all.filter((key) => roundOf(key) === round)
  const key = versions.findLast(({ revoked }) => revoked) ?? versions.at(-1) ?? all[0]
  const without = [...new Set(versions.flatMap((one) => one.without ?? []))]
  const databases = key.grant?.databases?.filter((name) =>
    versions.every(({ grant }) => grant?.databases?.includes(name) !== false),
  )
  return {
    ...key,
    ...(without.length > 0 && { without }),
    ...(key.grant && databases && { grant: { ...key.grant, databases } }),
  }
}
