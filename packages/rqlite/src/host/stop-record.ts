import { rm } from 'node:fs/promises'
import type { StopRecord } from '@dbcluster/protocol'
import { raftLogEnd } from '../internals/raft-log.js'
import type { RaftView } from '../internals/raft-view.js'
import { replicaFiles } from '../internals/replica-files.js'
import { syncToDisk } from '../internals/sync-to-disk.js'
import { readMarkedFile, writeMarkedFile } from '../process/marked-files.js'

/**
 * Leaves the record of a replica whose process is gone, if it may leave one; on disk when this resolves, with the database.
 * @param view of Raft, from after its last snapshot
 */
export const leaveStopRecord = async (
  directory: string,
  about: { readonly clusterId: string; readonly run: number },
  view: RaftView | undefined,
): Promise<StopRecord | undefined> => {
  const record = view && stopRecordOf(about, view)
  // What came between that look and the end of the process may have been acknowledged, and not be applied here.
  if (record === undefined || (await raftLogEnd(directory)) > record.lastIndex) return undefined
  await syncToDisk(directory)
  await writeMarkedFile(replicaFiles(directory).stopped, record)
  return record
}

const stopRecordOf = (
  about: { readonly clusterId: string; readonly run: number },
  view: RaftView,
): StopRecord | undefined => {
  const { lastLogIndex, lastLogTerm, commitIndex, appliedIndex, voters } = view
  if (lastLogIndex === 0 || lastLogIndex !== commitIndex || lastLogIndex !== appliedIndex) return undefined
  if (!voters.some((voter) => voter.id === view.raftId)) return undefined
  const sorted = [...voters].sort((a, b) => (a.id < b.id ? -1 : 1))
  return {
    ...about,
    lastIndex: lastLogIndex,
    lastTerm: lastLogTerm,
    voters: sorted.map(({ id, address }) => ({ id, address })),
  }
}

/** Removes the record. The directory must be synced before the replica runs. */
export const removeStopRecord = (directory: string): Promise<void> =>
  rm(replicaFiles(directory).stopped, { force: true })

/** Undefined when there is none, or what is there isn't one. */
export const readStopRecord = async (directory: string): Promise<StopRecord | undefined> => {
  const value = await readMarkedFile(replicaFiles(directory).stopped)
  return isStopRecord(value) ? value : undefined
}

const isStopRecord = (value: unknown): value is StopRecord => {
  if (typeof value !== 'object' || value === null) return false
  const { clusterId, run, lastIndex, lastTerm, voters } = value as Partial<StopRecord>
  const numbers = [run, lastIndex, lastTerm].every((number) => Number.isSafeInteger(number))
  return typeof clusterId === 'string' && numbers && Array.isArray(voters) && voters.every(isVoter)
}

const isVoter = (value: unknown): boolean => {
  if (typeof value !== 'object' || value === null) return false
  const { id, address } = value as { id?: unknown; address?: unknown }
  return typeof id === 'string' && typeof address === 'string'
}
