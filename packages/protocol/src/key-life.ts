import type { KeyGrant, KeyRecord } from './key-record.js'
import { internalName } from './names.js'
import type { DatabaseRecord } from './records.js'

/** Finds the record of a database by its internal name, also that of a deleted one. */
export type FindDatabase = (name: string) => DatabaseRecord | undefined

/** `unknown`: this node has not learnt of that life yet. */
export type LifeState = 'living' | 'ended' | 'unknown'

/** The life in the keys of a lost network, until their database is restored. */
export const AWAITED_LIFE = 0

/** Characters of an id that follows from a hash. */
const RECORD_ID_CHARS = 11

/**
 * The life of a name: the generation with which its database began. A restore, an import or a promotion over a database continues its life.
 * A deletion ends it.
 */
export const lifeOf = ({ decree }: DatabaseRecord): number => decree.origin ?? decree.generation

/** How a life stands, by the record of its name. */
export const stateOfLife = (record: DatabaseRecord | undefined, life: number): LifeState => {
  if (record === undefined || life === AWAITED_LIFE || lifeOf(record) < life) return 'unknown'
  if (lifeOf(record) > life) return 'ended'
  if (!record.deleted) return record.established ? 'living' : 'unknown'
  // An import may delete an empty database in order to take its place.
  return record.settings?.outlives === record.decree.generation ? 'unknown' : 'ended'
}

/** The id of the key that has a record now. */
export const idOfKey = ({ id, grant }: KeyRecord): string => grant?.reuse?.id ?? id

/** The record that a key has, or had before another key took it. The id of a later key begins with that of its record. */
export const recordOfKey = (find: (id: string) => KeyRecord | undefined, id: string): KeyRecord | undefined =>
  find(id) ?? (id.length === 2 * RECORD_ID_CHARS ? reused(find(id.slice(0, RECORD_ID_CHARS))) : undefined)

const reused = (record: KeyRecord | undefined): KeyRecord | undefined => (record?.grant?.reuse ? record : undefined)

/** The databases of a key, without those that were erased. Undefined: all of its app. */
export const databasesOfKey = (
  { databases }: { readonly databases?: readonly string[] | undefined },
  record: Pick<KeyRecord, 'without'> | undefined,
): string[] | undefined => databases?.filter((database) => record?.without?.includes(database) !== true)

/** Whether a key is revoked, or has ended with its databases. */
export const hasKeyEnded = (record: KeyRecord, findDatabase: FindDatabase): boolean => {
  const { grant, revoked, without } = record
  if (revoked || grant === undefined) return revoked
  if (without !== undefined && databasesOfKey(grant, record)?.length === 0) return true
  return stateOfKeyLife(grant, findDatabase) === 'ended'
}

/** How the database of a credential stands. Undefined if the credential does not end with one. */
export const stateOfKeyLife = (
  { app, databases, life }: Pick<KeyGrant, 'app' | 'databases' | 'life'>,
  findDatabase: FindDatabase,
): LifeState | undefined => {
  if (life === undefined) return undefined
  const [database] = databases ?? []
  return database === undefined ? 'ended' : stateOfLife(findDatabase(internalName(app, database)), life)
}
