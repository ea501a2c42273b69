import type { DatabaseRecord } from '@dbcluster/protocol'
import type { DatabaseComponents } from '../components.js'
import type { HeldLease } from '../leases/read-lease.js'
import { changeBetween, positionOf } from '../positions.js'
import { fileInUse } from './read.js'

/** The position of a database, and the result of a read at that position. The result is absent if the data has not changed. */
export interface ReadSince<R = unknown> {
  readonly position: string
  readonly result?: R
}

/**
 * Runs a read unless the data is still at the position `since`. The position comes from the same lease as the rows.
 * @returns undefined if `read` does
 */
export const readSince = async (
  { reader, coordinator, replicas }: Pick<DatabaseComponents, 'reader' | 'coordinator' | 'replicas'>,
  { record, lease, since }: { readonly record: DatabaseRecord; readonly lease: HeldLease; readonly since: string },
  read: () => Promise<unknown>,
): Promise<ReadSince | undefined> => {
  const versionNow = (): number => {
    const { clusterId } = replicas.get(record.name) ?? coordinator.ownReplica(record.name).stopped ?? {}
    if (lease.released.aborted || clusterId !== record.decree.clusterId) throw fileInUse('rqlited needs the file')
    try {
      // With a new object, the reader looks for new commits.
      return reader.applicationId({ ...lease.file })
    } catch (error) {
      throw fileInUse(String(error))
    }
  }
  const version = versionNow()
  const position = positionOf(record, version)
  if (changeBetween(since, position) === undefined) return { position }
  const result = await read()
  if (result === undefined) return undefined
  // After a write in between, the rows may be of either state.
  return { result, position: versionNow() === version ? position : positionOf(record, undefined) }
}
