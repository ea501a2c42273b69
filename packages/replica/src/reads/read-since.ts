import { type DatabaseRecord, valuesOf } from '@dbcluster/protocol'
import { usesTime } from '@dbcluster/sql/internal'
import type { DatabaseComponents } from '../components.js'
import type { HeldLease } from '../leases/read-lease.js'
import { changeBetween, positionOf } from '../positions.js'
import { answerRead, type ReadRequest } from './answer-read.js'
import { fileInUse, type ReadSource, readOne } from './read.js'

/** The position of a database, and the result of a read at that position. The result is absent if the data has not changed. */
export interface ReadSince<R = unknown> {
  readonly position: string
  readonly result?: R
}

/** The name and definition of each view. */
export type Views = readonly (readonly [name: string, sql: string])[]

const VIEWS = { sql: "SELECT name, sql FROM sqlite_schema WHERE type = 'view'", params: [] }

/**
 * Runs a read unless the data is still at the position `since`. The position comes from the same lease as the rows.
 * @returns undefined if `source` cannot provide the rows
 */
export const readSince = async (
  { reader, coordinator, replicas }: Pick<DatabaseComponents, 'reader' | 'coordinator' | 'replicas'>,
  { record, lease, since }: { readonly record: DatabaseRecord; readonly lease: HeldLease; readonly since: string },
  { source, request }: { readonly source: ReadSource; readonly request: ReadRequest },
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
  const result = await answerRead(source, request)
  if (result === undefined) return undefined
  // After a write in between, the rows may be of either state.
  const isOfState = dependsOnlyOnData(request, await readViews(source)) && versionNow() === version
  return { result, position: isOfState ? position : positionOf(record, undefined) }
}

/** @returns undefined after any failure, because the caller already has its rows */
export const readViews = async (source: ReadSource): Promise<Views | undefined> => {
  const found = await readOne(source, VIEWS).catch(() => undefined)
  return found && valuesOf(found).rows.map(([name, sql]) => [String(name), String(sql)])
}

/** Whether a result holds until the data changes. If it does not, its position must have no state, so that the next visit reads again. */
export const dependsOnlyOnData = ({ statements }: ReadRequest, views: Views | undefined): boolean =>
  views !== undefined && !statements.some((statement) => usesTime(statement, views))
