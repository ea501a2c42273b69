import type { ReplicaStart } from '../../arguments/replica-spec.js'
import type { RaftPeer } from '../../internals/raft-peer.js'
import { removeFile, replicaFiles } from '../../internals/replica-files.js'
import { keepVoter, membersOnDisk } from '../../internals/voters-on-disk.js'
import { readMarkedFile, writeMarkedFile } from '../../process/marked-files.js'
import { isOfMember } from './start-of.js'

/** The input of {@link prepareLineage}. */
export interface LineageRequest {
  readonly start: ReplicaStart
  /** How many times the cluster has been recovered from a single replica. If `start` is itself a recovery, the count includes it. */
  readonly recovery: number
  /** The Raft id and address of the replica that is starting. */
  readonly self: RaftPeer
  /** Stops any process that still uses the directory. */
  readonly stopStrays: () => Promise<void>
}

/**
 * Stores and returns a starting replica's recovery number. The number counts how often the cluster has been rebuilt from a single replica.
 * For a start of kind `recover`, this function also makes the replica the only voter in its Raft files.
 */
export const prepareLineage = async (directory: string, request: LineageRequest): Promise<number> => {
  const { start, recovery, self, stopStrays } = request
  const own = await settleLineage(directory, self)
  if (start.kind !== 'recover') {
    // An existing member keeps its stored number. A new replica adopts the cluster's.
    if (isOfMember(start) || recovery === own) return own
    await writeLineage(directory, recovery)
    return recovery
  }
  await stopStrays()
  // Save the number as pending first. After a crash, `settleLineage` confirms it only if `keepVoter` has completed.
  await writeMarkedFile(replicaFiles(directory).recover, { recovery: Math.max(own, recovery) })
  await keepVoter(directory, self)
  return settleLineage(directory, self)
}

/** The recovery number in the directory of a stopped replica; 0 if its cluster was never recovered. */
export const recoveryOnDisk = async (directory: string): Promise<number> =>
  recoveryIn(await readMarkedFile(replicaFiles(directory).history)) ?? 0

/** Confirms a completed recovery, or discards an incomplete one. @returns the replica's recovery number afterwards */
const settleLineage = async (directory: string, { id }: RaftPeer): Promise<number> => {
  const { recover } = replicaFiles(directory)
  const ordered = recoveryIn(await readMarkedFile(recover))
  const own = await recoveryOnDisk(directory)
  if (ordered === undefined) return own
  const members = await membersOnDisk(directory)
  const isDone = members.length === 1 && members[0] === id
  if (isDone) await writeLineage(directory, ordered)
  await removeFile(recover)
  return isDone ? ordered : own
}

const writeLineage = (directory: string, recovery: number): Promise<void> =>
  writeMarkedFile(replicaFiles(directory).history, { recovery })

const recoveryIn = (value: unknown): number | undefined => {
  const { recovery } = (typeof value === 'object' && value !== null ? value : {}) as { readonly recovery?: unknown }
  return Number.isSafeInteger(recovery) ? (recovery as number) : undefined
}
