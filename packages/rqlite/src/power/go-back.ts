/** Before a start, replaces a snapshot that may be damaged with the way back. rqlited then replays the log from there. */

import { existsSync } from 'node:fs'
import { DbClusterError, type Logger } from '@dbcluster/protocol'
import { FIRST_SNAPSHOT_ID } from '../internals/first-snapshot.js'
import { LiveRaftLog } from '../internals/live-raft-log.js'
import { removeFile, replicaFiles } from '../internals/replica-files.js'
import type { SnapshotName } from '../internals/snapshot-files.js'
import { isSnapshotHalfDone, replaceSnapshots, storedSnapshot } from '../internals/snapshot-store.js'
import { syncSnapshots } from '../internals/sync-to-disk.js'
import { copyPath, dropCopy } from './snapshot-copy.js'
import {
  isOfThisBoot,
  leaveOpen,
  markAsDamaged,
  readMark,
  readSynced,
  removeMark,
  type WayBack,
  writeSynced,
} from './snapshot-records.js'
import { syncReceived } from './unsynced-snapshot.js'

/**
 * Repairs what a restart of the machine may have done to the snapshot of a replica. Within one boot the system still has all pages.
 * @throws DbClusterError `RQLITED_REFUSED` if pages may be lost and there is no way back: nothing shows which ones
 */
export const checkAfterPowerCut = async (directory: string, logger: Logger): Promise<void> => {
  const mark = await readMark(directory)
  const isSound =
    mark === undefined
      ? !(await wasReceivedUnsynced(directory))
      : isOfThisBoot(mark) || (await goBack(directory, logger))
  if (!isSound) throw refusal(directory)
}

/**
 * Ends the snapshot that a dead process had begun. Without a way back, rqlited completes it, and the mark stays.
 * @throws DbClusterError as {@link checkAfterPowerCut}
 */
export const settleSnapshot = async (directory: string, logger: Logger): Promise<void> => {
  const mark = await readMark(directory)
  if (mark === undefined || (await syncStopped(directory)) || (await goBack(directory, logger))) return
  if (!isOfThisBoot(mark)) throw refusal(directory)
}

/**
 * Syncs what a process of this boot has left, and drops the way back.
 * @returns false if the last snapshot is unfinished, or the next start has to undo it. The replica then keeps its mark and its way back
 */
export const syncStopped = async (directory: string): Promise<boolean> => {
  const mark = await readMark(directory)
  if (mark !== undefined) {
    if (!isOfThisBoot(mark) || (await isSnapshotHalfDone(directory))) return false
    // The snapshot may lack a write. If it cannot be undone, the proof after the next start judges it.
    if ((await intactWayBack(directory)) !== undefined) return false
    await syncSnapshots(directory)
    await leaveOpen(directory)
  }
  await dropCopy(directory)
  await syncReceived(directory)
  return true
}

const refusal = (directory: string): DbClusterError =>
  new DbClusterError(
    'RQLITED_REFUSED',
    'the machine stopped while this replica wrote a snapshot, and it has no earlier state to replay its log from, so it may lack writes. It is replaced if the other replicas serve. If they do not, run `dbcluster db recover` if one of them starts, or else restore a backup',
    { details: { directory } },
  )

/** Each step can be repeated until the mark is gone. @returns false if there is no way back; nothing has changed then */
const goBack = async (directory: string, logger: Logger): Promise<boolean> => {
  const wayBack = await intactWayBack(directory)
  if (wayBack === undefined) return false
  const { index, meta } = wayBack
  const snapshot = meta && { meta, file: copyPath(directory, meta.ID) }
  await markAsDamaged(directory, wayBack)
  await replaceSnapshots(directory, snapshot)
  await writeSynced(directory, meta?.ID)
  // The next process builds its file from this snapshot, so a snapshot of only the changes has no hole.
  await removeFile(replicaFiles(directory).snapshotOpen)
  await removeMark(directory)
  await dropCopy(directory)
  logger.warn('A snapshot was interrupted: the replica replays its log from an earlier one', { directory, index })
  return true
}

/** The way back that the mark names, if its copy and its part of the log are still there. */
const intactWayBack = async (directory: string): Promise<WayBack | undefined> => {
  const { wayBack } = (await readMark(directory)) ?? {}
  if (wayBack === undefined || (wayBack.meta && !existsSync(copyPath(directory, wayBack.meta.ID)))) return undefined
  return (await hasLogAfter(directory, wayBack.index, await storedSnapshot(directory))) ? wayBack : undefined
}

/** Whether the log has no hole after an index, and has the entries that a later snapshot was made of. */
const hasLogAfter = (directory: string, index: number, snapshot: SnapshotName | undefined): Promise<boolean> =>
  LiveRaftLog.read(directory, async (log) => {
    let last = index
    for await (const entry of log.entries(index + 1)) {
      if (entry.index !== last + 1 || (entry.index === snapshot?.index && entry.term !== snapshot.term)) return false
      last = entry.index
    }
    return last >= (snapshot?.index ?? 0)
  })

/**
 * Whether the leader sent a snapshot that no run of the node synced before the machine restarted. The log lacks the last entry of such
 * a snapshot. The replica has taken other unknown snapshots itself, for example as rqlited stopped.
 */
const wasReceivedUnsynced = async (directory: string): Promise<boolean> => {
  const synced = await readSynced(directory)
  const newest = synced === undefined || isOfThisBoot(synced) ? undefined : await storedSnapshot(directory)
  // The host writes and syncs the first snapshot of a database that begins from a file.
  if (newest === undefined || newest.id === synced?.id || newest.id === FIRST_SNAPSHOT_ID) return false
  return LiveRaftLog.read(directory, async (log) => {
    for await (const { index, term } of log.entries(newest.index)) return index !== newest.index || term !== newest.term
    return true
  })
}
