import type { ReplicaStart } from '../../arguments/replica-spec.js'
import type { RaftPeer } from '../../internals/raft-peer.js'
import { removeFile, replicaFiles } from '../../internals/replica-files.js'
import { keepVoter, membersOnDisk } from '../../internals/voters-on-disk.js'
import { readMarkedFile, writeMarkedFile } from '../../process/marked-files.js'
import { isOfMember } from './start-of.js'

/** What a start asks of the history that a directory belongs to. */
export interface HistoryRequest {
  readonly start: ReplicaStart
  /** The recovery that a newcomer comes into, or that this start is to make. */
  readonly recovery: number
  /** The replica itself. */
  readonly self: RaftPeer
  /** Ends whatever may run on the directory. */
  readonly stopStrays: () => Promise<void>
}

/**
 * Makes a directory ready for a start. A newcomer's becomes one of the history it comes into. A member's is of the one it
 * has been of, unless this start makes a new one: then the order is noted first, and counts as carried out once the replica's
 * disk names no other voter. So a node that dies in between leaves the old history or the new one.
 * @returns the number of the recovery under which its rqlited starts
 */
export const prepareHistory = async (directory: string, request: HistoryRequest): Promise<number> => {
  const { start, recovery, self, stopStrays } = request
  const own = await settleHistory(directory, self)
  if (start.kind !== 'recover') {
    if (isOfMember(start) || recovery === own) return own
    await writeHistory(directory, recovery)
    return recovery
  }
  await stopStrays()
  await writeMarkedFile(replicaFiles(directory).recover, { recovery: Math.max(own, recovery) })
  await keepVoter(directory, self)
  return settleHistory(directory, self)
}

/** The recovery that the directory of a stopped replica is of. */
export const recoveryOnDisk = async (directory: string): Promise<number> =>
  recoveryIn(await readMarkedFile(replicaFiles(directory).history)) ?? 0

/** Ends what an earlier start left half done. @returns the recovery that the directory is of */
const settleHistory = async (directory: string, { id }: RaftPeer): Promise<number> => {
  const { recover } = replicaFiles(directory)
  const ordered = recoveryIn(await readMarkedFile(recover))
  const own = await recoveryOnDisk(directory)
  if (ordered === undefined) return own
  const members = await membersOnDisk(directory)
  const isDone = members.length === 1 && members[0] === id
  if (isDone) await writeHistory(directory, ordered)
  await removeFile(recover)
  return isDone ? ordered : own
}

const writeHistory = (directory: string, recovery: number): Promise<void> =>
  writeMarkedFile(replicaFiles(directory).history, { recovery })

const recoveryIn = (value: unknown): number | undefined => {
  const { recovery } = (typeof value === 'object' && value !== null ? value : {}) as { readonly recovery?: unknown }
  return Number.isSafeInteger(recovery) ? (recovery as number) : undefined
}
