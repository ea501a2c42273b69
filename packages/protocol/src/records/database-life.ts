import { internalName } from '../names.js'
import type { KeyGrant } from './key-record.js'
import type { DatabaseRecord } from './records.js'

/** Finds the record of a database by its internal name, also that of a deleted one. */
export type FindDatabase = (name: string) => DatabaseRecord | undefined

/** `unknown`: this node has not learnt of that life yet. */
type LifeState = 'living' | 'ended' | 'unknown'

/** The life in the keys of a lost network, until their database is restored. */
export const AWAITED_LIFE = 0

/**
 * The life of a name: the generation with which its database began. A restore, an import or a promotion over a database continues its life.
 * A deletion ends it.
 */
export const lifeOf = ({ decree }: DatabaseRecord): number => decree.origin ?? decree.generation

/**
 * The id of a life: that of its first cluster. Disks that are set back use the number of a life again, but never its id.
 * Undefined if the database was replaced below level 6.
 */
export const lifeIdOf = ({ decree }: DatabaseRecord): string | undefined =>
  decree.origin === undefined ? decree.clusterId : decree.originId

/** How a life stands, by the record of its name. */
const stateOfLife = (record: DatabaseRecord | undefined, life: number, id: string | undefined): LifeState => {
  if (record === undefined || life === AWAITED_LIFE || lifeOf(record) < life) return 'unknown'
  if (lifeOf(record) > life) return 'ended'
  if (!record.deleted && !record.established) return 'unknown'
  if (!record.deleted) return id === undefined || id === (lifeIdOf(record) ?? id) ? 'living' : 'ended'
  // An import may delete an empty database in order to replace it.
  return record.settings?.outlives === record.decree.generation ? 'unknown' : 'ended'
}

/** How the database of a credential stands. Undefined if the credential does not end with one. */
export const stateOfKeyLife = (
  { app, databases, life, lifeId }: Pick<KeyGrant, 'app' | 'databases' | 'life' | 'lifeId'>,
  findDatabase: FindDatabase,
): LifeState | undefined => {
  if (life === undefined) return undefined
  const [database] = databases ?? []
  return database === undefined ? 'ended' : stateOfLife(findDatabase(internalName(app, database)), life, lifeId)
}
