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

/** What a credential, a reference or a backup holds of the life that it belongs to. */
export interface LifeMark {
  /** Any generation of that life. */
  readonly generation: number
  /** Only what can outlast a set-back of the disks needs it: the metadata is set back as a whole. Earlier releases stored none. */
  readonly lifeId?: string | undefined
}

/** Whether a mark is of the life that a record has. The ids decide where both have one. */
export const isOfLife = (record: DatabaseRecord, { generation, lifeId }: LifeMark): boolean => {
  const own = lifeIdOf(record)
  return generation >= lifeOf(record) && (lifeId === undefined || own === undefined || lifeId === own)
}

/** Whether the life that a record has is over. An import may delete an empty database in order to replace it, and a replacement may fail. */
export const hasLifeEnded = ({ deleted, established, decree, settings }: DatabaseRecord): boolean =>
  deleted && settings?.outlives !== decree.generation && (established || decree.origin === undefined)

/** The life that has a name now, or else the next one. */
export const presentLifeOf = (record: DatabaseRecord | undefined): number =>
  record === undefined ? 1 : hasLifeEnded(record) ? record.decree.generation + 1 : lifeOf(record)

/** How a life stands, by the record of its name. */
const stateOfLife = (record: DatabaseRecord | undefined, life: number, id: string | undefined): LifeState => {
  if (record === undefined || life === AWAITED_LIFE || lifeOf(record) < life) return 'unknown'
  if (lifeOf(record) > life || hasLifeEnded(record)) return 'ended'
  if (record.deleted || !record.established) return 'unknown'
  return isOfLife(record, { generation: life, lifeId: id }) ? 'living' : 'ended'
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
