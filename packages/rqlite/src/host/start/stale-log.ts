/*
 * A follower keeps its log when it gets a snapshot. If entries that never were committed reach the index of that snapshot, it compares
 * the leader's next entries with those, and refuses them (hashicorp/raft, `appendEntries`). A leader whose log begins at the snapshot,
 * as after a fold, then sends it again without end.
 */
import { LiveRaftLog } from '../../internals/live-raft-log.js'
import { writeStandInLog } from '../../internals/rewrite-raft-log.js'
import type { SnapshotName } from '../../internals/snapshot-files.js'
import { storedSnapshot } from '../../internals/snapshot-store.js'
import { syncSnapshots } from '../../internals/sync-to-disk.js'

/** The newest snapshot of a replica, if its log reaches that index with an earlier term. The replica may run. Never rejects. */
export const snapshotOverStaleLog = async (directory: string): Promise<SnapshotName | undefined> => {
  try {
    const snapshot = await storedSnapshot(directory)
    if (snapshot === undefined) return undefined
    return await LiveRaftLog.read(directory, async (log) => {
      const last = await log.indexAt(-1)
      if (last >= snapshot.index)
        for await (const { term } of log.entries(last)) return term < snapshot.term ? snapshot : undefined
      return undefined
    })
  } catch {
    return undefined
  }
}

/**
 * Drops such a log before a start. The snapshot has all its committed entries, and the others can never be committed.
 * @param stopStrays stops any process that still uses the directory
 */
export const dropStaleLog = async (directory: string, stopStrays: () => Promise<void>): Promise<void> => {
  if ((await snapshotOverStaleLog(directory)) === undefined) return
  await stopStrays()
  const snapshot = await snapshotOverStaleLog(directory)
  if (snapshot === undefined) return
  await syncSnapshots(directory)
  await writeStandInLog(directory, snapshot)
}
