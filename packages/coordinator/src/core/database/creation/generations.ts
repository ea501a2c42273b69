import { type DatabaseRecord, type Decree, finalName, successorName } from '@dbcluster/protocol'
import type { CoreContext } from '../../context.js'

/** The generation of a name that is decided next. */
export interface NextGeneration {
  readonly generation: number
  /** The record that describes it until it is established: the name's own, or the successor's while a database lives. */
  readonly recordName: string
  /** What is known of it so far. */
  readonly record?: DatabaseRecord
  /** The generation that lives meanwhile. Absent: none does. */
  readonly after?: number
}

/** @param name of a database or of its successor */
export const nextGeneration = ({ table }: CoreContext, name: string): NextGeneration => {
  const own = finalName(name)
  const current = table.database(own)
  if (current === undefined) return { generation: 1, recordName: own }
  const { generation } = current.decree
  if (!current.established && !current.deleted) return { generation, recordName: own, record: current }
  const place = current.deleted ? { recordName: own } : { recordName: successorName(own), after: generation }
  const successor = table.database(successorName(own))
  if (successor === undefined || successor.decree.generation <= generation)
    return { ...place, generation: generation + 1 }
  if (successor.deleted) return { ...place, generation: successor.decree.generation + 1 }
  return { ...place, generation: successor.decree.generation, record: successor }
}

/** Whether the bootstrapping replica of this decree has seen all voters. */
export const hasGathered = (record: DatabaseRecord | undefined, decree: Decree): boolean =>
  Object.values(record?.replicas ?? {}).some(
    ({ value }) => value.clusterId === decree.clusterId && (value.voters ?? 0) >= decree.replicas.length,
  )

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

/** The live nodes on which a replica of this decree waits for a place. */
export const nodesWithoutPlace = (context: CoreContext, record: DatabaseRecord | undefined, decree: Decree): string[] =>
  decree.replicas.flatMap(({ peerId }) => {
    const state = record?.replicas[peerId]?.value
    return state?.clusterId === decree.clusterId && state.waits === true && context.isLive(peerId) ? peerId : []
  })

/**
 * The other node that makes this database from a file, while it lives and reports no failure. No other node can finish
 * that, and gathering takes long where the file is big: so the others wait.
 */
export const otherSeeder = (context: CoreContext, name: string): string | undefined => {
  const { record } = nextGeneration(context, name)
  if (record?.decree.seed === undefined || failedReplica(record, record.decree) !== undefined) return undefined
  const [first] = record.decree.replicas
  // A node that lost its store since cannot finish it either. It has another incarnation now, and each Raft id names that of its node.
  return context.members.find(({ peerId, incarnation }) => {
    const isSeeder = first?.raftId.startsWith(`${peerId}.${incarnation}.`)
    return isSeeder && peerId !== context.self.peerId && context.isLive(peerId)
  })?.peerId
}
