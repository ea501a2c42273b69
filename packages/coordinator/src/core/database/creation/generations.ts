import { type DatabaseRecord, type Decree, finalName, LIFE_END_LEVEL, successorName } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'

/** The generation of a name that is decided next. */
export interface NextGeneration {
  readonly generation: number
  /** The name of this generation's record until it is established: the successor name if a database exists, else the plain name. */
  readonly recordName: string
  /** The record of this generation, if there is one yet. */
  readonly record?: DatabaseRecord
  /** The generation of the existing database, if there is one. */
  readonly after?: number
}

/** @param name of a database or of its successor */
export const nextGeneration = ({ table }: CoreContext, name: string): NextGeneration => {
  const own = finalName(name)
  const current = table.database(own)
  if (current === undefined) return { generation: 1, recordName: own }
  const { generation } = current.decree
  if (!current.established && !current.deleted) return { generation, recordName: own, record: current }
  const target = current.deleted ? { recordName: own } : { recordName: successorName(own), after: generation }
  const successor = table.database(successorName(own))
  if (successor === undefined || successor.decree.generation <= generation)
    return { ...target, generation: generation + 1 }
  if (successor.deleted) return { ...target, generation: successor.decree.generation + 1 }
  return { ...target, generation: successor.decree.generation, record: successor }
}

/** Whether all replicas of this decree have their files. */
export const hasGathered = (record: DatabaseRecord | undefined, decree: Decree): boolean =>
  decree.replicas.every(({ peerId }) => {
    const state = record?.replicas[peerId]?.value
    return state?.clusterId === decree.clusterId && state.status === 'stopped'
  })

/** A node of this decree that reports a failed replica, and the reason. */
export const failedReplica = (
  record: DatabaseRecord | undefined,
  decree: Decree,
): { readonly peerId: string; readonly error: string } | undefined => {
  for (const { peerId } of decree.replicas) {
    const state = record?.replicas[peerId]?.value
    if (state?.clusterId === decree.clusterId && (state.status === 'failed' || state.status === 'lost'))
      return { peerId, error: state.error ?? 'it gave no reason' }
  }
  return undefined
}

/**
 * The other node that is creating this database from a file, if it is live and no replica has failed. This node must wait for it,
 * because only that node has the file, and a large file takes long to load.
 */
export const otherSeeder = (context: CoreContext, name: string): string | undefined => {
  const { record } = nextGeneration(context, name)
  if (record?.decree.seed === undefined || failedReplica(record, record.decree) !== undefined) return undefined
  const [first] = record.decree.replicas
  // A node that has lost its store cannot finish the creation. Its incarnation then differs from the one in the Raft id.
  return context.members.find(({ peerId, incarnation }) => {
    const isSeeder = first?.raftId.startsWith(`${peerId}.${incarnation}.`)
    return isSeeder && peerId !== context.self.peerId && context.isLive(peerId)
  })?.peerId
}

/** The time that a record gets for the end of a life. Undefined while some node would refuse that field. */
export const timeOfEnd = ({ level, wallMs }: CoreContext): number | undefined =>
  level >= LIFE_END_LEVEL ? Math.floor(wallMs) : undefined
