import { syncLocalPath } from '@dbcluster/base'
import type { StopRecord } from '@dbcluster/protocol'
import { removeSecurityFiles } from '../arguments/security-files.js'
import { withChecksums } from '../integrity/sleeping-files.js'
import { readStopFile, writeStopFile } from '../integrity/stop-file.js'
import { removeLeftovers } from '../internals/leftovers.js'
import { LiveRaftLog } from '../internals/live-raft-log.js'
import { raftLogFile } from '../internals/raft-log.js'
import type { RaftView } from '../internals/raft-view.js'
import { bytesOf, removeIfPresent, replicaFiles } from '../internals/replica-files.js'
import { snapshotIndexByName } from '../internals/snapshot-files.js'
import { syncReceived } from '../power/unsynced-snapshot.js'

/** A larger replica gets its checksums once it sleeps. It has given its place up then, and a wake can interrupt that. */
const CHECKSUMS_AT_STOP_MAX_BYTES = 16 * 1024 * 1024

/**
 * Leaves the record of a replica whose process is gone, if it may leave one; on disk when this resolves, with the database.
 * @param view of Raft, which its last snapshot holds. The whole log was committed and applied then
 */
export const leaveStopRecord = async (
  directory: string,
  about: { readonly clusterId: string; readonly run: number },
  view: RaftView | undefined,
): Promise<StopRecord | undefined> => {
  const record = view && stopRecordOf(about, view)
  if (record === undefined) return undefined
  // What came between that status and the end of the process may have been acknowledged, and not be applied here.
  const logEnd = await LiveRaftLog.read(directory, (log) => log.indexAt(-1))
  if (Math.max(logEnd, await snapshotIndexByName(directory)) > record.lastIndex) return undefined
  const { database, data } = replicaFiles(directory)
  await Promise.all([removeLeftovers(directory), removeSecurityFiles(directory)])
  // rqlited never syncs the SQLite file, because each start rebuilds it. But the file of a sleeping replica is read.
  await Promise.all([syncLocalPath(database), syncLocalPath(data), syncReceived(directory)])
  const isSmall = bytesOf(database) + bytesOf(raftLogFile(directory)) <= CHECKSUMS_AT_STOP_MAX_BYTES
  const stop = isSmall ? await withChecksums(directory, record).catch(() => ({ record })) : { record }
  await writeStopFile(directory, stop)
  return stop.record
}

const stopRecordOf = (
  about: { readonly clusterId: string; readonly run: number },
  view: RaftView,
): StopRecord | undefined => {
  const { lastLogIndex, lastLogTerm, voters } = view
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
export const removeStopRecord = (directory: string): Promise<unknown> =>
  removeIfPresent(replicaFiles(directory).stopped)

/** Undefined when there is none, or what is there isn't one. */
export const readStopRecord = async (directory: string): Promise<StopRecord | undefined> =>
  (await readStopFile(directory))?.record
