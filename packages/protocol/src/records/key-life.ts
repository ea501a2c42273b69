import { type FindDatabase, stateOfKeyLife } from './database-life.js'
import type { KeyRecord } from './key-record.js'

/** Characters of an id that follows from a hash. */
const RECORD_ID_CHARS = 11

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
