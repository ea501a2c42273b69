/** Decides which earlier state a replica keeps for a power cut, and how much of the log goes with it. */
import { statSync } from 'node:fs'
import { hasCommandAfter, LiveRaftLog } from '../internals/live-raft-log.js'
import { bytesOf, replicaFiles } from '../internals/replica-files.js'
import type { SnapshotName } from '../internals/snapshot-files.js'
import { snapshotFile, snapshotMeta, storedSnapshot } from '../internals/snapshot-store.js'
import { copiedSnapshot, copySnapshot, keepDatabaseAsCopy } from './snapshot-copy.js'
import { readMark, readSynced, type WayBack } from './snapshot-records.js'
import { syncReceived } from './unsynced-snapshot.js'

/** More trailing entries than any log has. */
export const WHOLE_LOG = Number.MAX_SAFE_INTEGER

/**
 * Gives a running replica a way back for its next snapshot. A copy serves until the snapshots since then have changed as many bytes as
 * the database has. So all copies together cost at most as much as the changes, and a replay has about that much to do.
 * @param isLogDue the log is to be cut, so only a copy of the newest snapshot will do
 * @returns undefined if the disk has no room for a copy
 * @throws Error when the copy fails, or the leader replaces the snapshot meanwhile
 */
export const prepareWayBack = async (directory: string, isLogDue = false): Promise<WayBack | undefined> => {
  // rqlited may still be writing the snapshot, so it cannot be copied.
  const mark = await readMark(directory)
  if (mark !== undefined) return mark.wayBack
  await syncReceived(directory)
  const newest = await storedSnapshot(directory)
  if (newest === undefined) return { index: 0 }
  const meta = await snapshotMeta(directory, newest.id)
  if (meta === undefined) throw new Error(`the snapshot ${newest.id} has no meta.json that can be read`)
  // The voters are those of the newest snapshot, because the host writes addresses and recoveries only there.
  const wayBackTo = ({ id, index, term }: SnapshotName): WayBack => ({
    index,
    meta: { ...meta, ID: id, Index: index, Term: term },
  })
  const copy = await copiedSnapshot(directory)
  if (copy?.id === newest.id) return wayBackTo(copy)
  // A change of voters in the log would override them.
  const isCurrent = copy !== undefined && copy.index >= meta.ConfigurationIndex
  if (isCurrent && !isLogDue && (await isWorthKeeping(directory, copy, newest))) return wayBackTo(copy)
  if (!(await copySnapshot(directory, newest.id))) return undefined
  if ((await storedSnapshot(directory))?.id !== newest.id) throw new Error('the leader has sent a snapshot')
  return wayBackTo(newest)
}

const isWorthKeeping = async (directory: string, copy: SnapshotName, newest: SnapshotName): Promise<boolean> => {
  const { changedBytes = 0 } = (await readSynced(directory)) ?? {}
  if (changedBytes >= bytesOf(snapshotFile(directory, newest.id))) return false
  return (await LiveRaftLog.read(directory, (log) => log.indexAt(0))) <= copy.index + 1
}

/**
 * The trailing entries for a snapshot that keep the log since a way back. Raft counts them from where the log ends after the snapshot,
 * so entries that arrive meanwhile need a margin. That is `wanted`, or the entries since the last snapshot if those are more: rqlited
 * stores their changes faster than they came.
 */
export const trailingEntriesFor = async (directory: string, wayBack: WayBack, wanted: number): Promise<number> => {
  const snapshotIndex = (await storedSnapshot(directory))?.index ?? 0
  return LiveRaftLog.read(directory, async (log) => {
    const [first, last] = [await log.indexAt(0), await log.indexAt(-1)]
    const cutAt = wayBack.index - Math.max(wanted, last - snapshotIndex)
    return cutAt < first ? WHOLE_LOG : Math.max(wanted, last - cutAt)
  }).catch(() => WHOLE_LOG) // A busy log is cut the next time.
}

/**
 * Keeps the SQLite file of a sleeping replica as its way back, if that file equals its snapshot. The sleep has synced it, and rqlited
 * builds a new one when it starts. So a wake, some writes and the next sleep need no copy.
 * @param lastIndex where the log ends, by the stop record
 */
export const keepSleepingFile = async (directory: string, lastIndex: number): Promise<void> => {
  const { database, wal, stopped } = replicaFiles(directory)
  const file = statSync(database)
  const newest = await storedSnapshot(directory)
  // Before the first wake, the file is a second name of the snapshot, which rqlited changes in place.
  if (newest === undefined || newest.index > lastIndex || file.nlink > 1) return
  const isUntouched = file.mtimeMs <= statSync(stopped).mtimeMs && bytesOf(wal) === 0
  if (!isUntouched || file.size !== bytesOf(snapshotFile(directory, newest.id))) return
  if (!(await hasCommandAfter(directory, newest.index))) await keepDatabaseAsCopy(directory, newest.id)
}
