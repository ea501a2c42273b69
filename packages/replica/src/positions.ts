import { type DatabaseRecord, DbClusterError, lifeIdOf, lifeOf } from '@dbcluster/protocol'

/*
 * A position names one state of a database, the same on all nodes: `GENERATION.LIFE.CLUSTER.RECOVERY/VERSION/RUN`.
 * The run is empty unless the state is the proven end of that run. Runs repeat after disks are set back, but data versions do not.
 */

const POSITION = /^\d{1,15}\.\w{1,16}\.[0-9a-f]{12}\.\d{1,15}\/-?[0-9a-z]{0,7}\/\d{0,15}$/

/** @param version the data version; undefined for a position that no state has */
export const positionOf = (record: DatabaseRecord, version: number | undefined, endedRun?: number): string => {
  const { decree, placement } = record
  const lineage = `${decree.generation}.${lifeTagOf(record)}.${decree.clusterId.slice(0, 12)}.${placement?.recovery ?? 0}`
  return `${lineage}/${version?.toString(36) ?? ''}/${endedRun ?? ''}`
}

/** The same position without its state, so that every state of the database counts as a change. */
export const withoutState = (position: string): string => `${lineageIn(position)}//`

/** How a database has changed between two positions. Undefined if its data is the same. @param since empty if there is none */
export const changeBetween = (since: string, now: string): 'created' | 'changed' | 'replaced' | undefined => {
  if (lifeIn(since) !== lifeIn(now)) return 'created'
  if (lineageIn(since) !== lineageIn(now)) return 'replaced'
  const version = now.split('/')[1]
  return version !== '' && version === since.split('/')[1] ? undefined : 'changed'
}

/** Whether a position belongs to the life in this record. False if another database had the name then. */
export const isOfLife = (position: string, record: DatabaseRecord): boolean => lifeIn(position) === lifeTagOf(record)

/** The generation of the database at a position. */
export const generationIn = (position: string): number => Number.parseInt(position, 10)

/** @throws DbClusterError `INVALID_VALUE` */
export const checkPosition = (database: string, position: string): void => {
  if (POSITION.test(position)) return
  throw new DbClusterError('INVALID_VALUE', `${JSON.stringify(position)} is not a position of ${database}`, {
    hint: 'send each position as you got it, or leave it out to read that database again',
  })
}

const lifeTagOf = (record: DatabaseRecord): string => lifeIdOf(record)?.slice(0, 12) ?? `g${lifeOf(record)}`
const lifeIn = (position: string): string | undefined => position.split('.', 2)[1]
const lineageIn = (position: string): string => position.slice(0, position.indexOf('/'))
