/** Syncs the snapshots that rqlited writes. It syncs none of their data itself. */

import { bytesOf, replicaFiles } from '../internals/replica-files.js'
import { storedSnapshot } from '../internals/snapshot-store.js'
import { syncSnapshots } from '../internals/sync-to-disk.js'
import { dropCopy } from './snapshot-copy.js'
import {
  isMarked,
  isOfThisBoot,
  readSynced,
  removeMark,
  type WayBack,
  writeMark,
  writeSynced,
} from './snapshot-records.js'

/** An entry counts as a changed page at least: the log writes one for it, and a replay needs time for it. */
const ENTRY_BYTES = 4_096

/**
 * Runs a request for a snapshot, and syncs what rqlited wrote. rqlited changes its only snapshot in place, so a power cut before the
 * sync can leave old pages under a new log index. A mark on disk covers that time.
 *
 * After a request that fails, rqlited may still be writing. So the mark stays until the process has ended, or until a later request
 * succeeds: Raft takes one snapshot at a time.
 * @throws Error what the request or the sync fails with
 */
export const withSync = async (
  directory: string,
  wayBack: WayBack | undefined,
  request: () => Promise<void>,
): Promise<void> => {
  const wasMarked = isMarked(directory)
  const fromIndex = (await storedSnapshot(directory))?.index ?? 0
  const earlierBytes = wayBack?.index === fromIndex ? 0 : ((await readSynced(directory))?.changedBytes ?? 0)
  const walBytes = bytesOf(replicaFiles(directory).wal)
  if (!wasMarked) await writeMark(directory, wayBack)
  await request()
  // The name comes first: a name that is read after the sync could be that of a snapshot from the leader.
  const taken = await storedSnapshot(directory)
  await syncSnapshots(directory)
  const changedBytes = Math.max(walBytes, ENTRY_BYTES * ((taken?.index ?? 0) - fromIndex))
  await writeSynced(directory, taken?.id, earlierBytes + changedBytes)
  await removeMark(directory)
  // A snapshot from the leader may have come while the mark was there.
  if (wasMarked) await dropCopy(directory)
}

/**
 * Syncs and records a snapshot that the host did not request, such as one from the leader. The log does not lead from the way back to
 * such a snapshot, so the copy is dropped. Call it only after `checkAfterPowerCut` has passed in this boot.
 */
export const syncReceived = async (directory: string): Promise<void> => {
  // The mark names the way back, and whatever removes it writes the record.
  if (isMarked(directory)) return syncSnapshots(directory)
  const [newest, synced] = [await storedSnapshot(directory), await readSynced(directory)]
  const isKnown = synced !== undefined && synced.id === newest?.id
  if (isKnown && isOfThisBoot(synced)) return
  if (!isKnown && newest !== undefined) {
    await dropCopy(directory)
    await syncSnapshots(directory)
  }
  await writeSynced(directory, newest?.id, isKnown ? synced.changedBytes : 0)
}
