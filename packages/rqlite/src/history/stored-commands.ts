import { type DecodedCommand, decodeCommand } from '../internals/command.js'
import { LiveRaftLog } from '../internals/live-raft-log.js'
import { raftLogFile } from '../internals/raft-log.js'
import { bytesOf } from '../internals/replica-files.js'
import { isSnapshotHalfDone, snapshotFile, storedSnapshot } from '../internals/snapshot-store.js'

/** Gets all that a replica has stored, in order. */
export interface StoredReader {
  /** The SQLite file of its snapshot. Nothing writes it until the promise settles. */
  onSnapshot(path: string): Promise<void>
  /** A write that follows the snapshot in its Raft log. It may never be committed. */
  onCommand(command: DecodedCommand): Promise<void>
}

/** Reads a replica without its rqlited. The caller must prevent snapshots meanwhile. @throws Error if its files are damaged or busy */
export const readStored = async (directory: string, { onSnapshot, onCommand }: StoredReader): Promise<void> => {
  const snapshot = await storedSnapshot(directory)
  if (snapshot === undefined) return
  if (await isSnapshotHalfDone(directory)) throw new Error('it has no finished snapshot')
  await onSnapshot(snapshotFile(directory, snapshot.id))
  if (bytesOf(raftLogFile(directory)) === 0) return
  await LiveRaftLog.read(directory, async (log) => {
    let next = snapshot.index + 1
    for await (const { index, isCommand, command } of log.entries(next)) {
      if (index !== next++) throw new Error(`its log has a hole before ${index}`)
      const decoded = isCommand ? decodeCommand(command) : undefined
      if (decoded !== undefined) await onCommand(decoded)
    }
  })
}
