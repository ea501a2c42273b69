import type { BigIntStats } from 'node:fs'
import { rm, stat, writeFile } from 'node:fs/promises'
import { filePieces } from '@dbcluster/base'
import { newestSnapshotName } from '../../internals/snapshot-files.js'
import { type Hosted, subjectOf } from '../hosted.js'
import type { Snapshots } from '../snapshots/snapshots.js'
import { VIEW_LIMIT_MS, viewOf } from '../view-of.js'

/** What `takeImage` needs besides the replica. */
export interface ImageTools {
  readonly snapshots: Snapshots
  /** Whether rqlited also takes snapshots automatically. */
  readonly hasOwnSnapshots: boolean
  readonly signal: AbortSignal
}

/**
 * Takes a Raft snapshot, and copies the database exactly as of that snapshot to `to`. The caller must prevent other snapshots meanwhile.
 * @returns the log index of the snapshot; undefined if there is no snapshot, or if the file changed during the copy
 * @throws Error if the copy fails or is aborted. The partial copy is removed
 */
export const takeImage = async (hosted: Hosted, to: string, tools: ImageTools): Promise<number | undefined> => {
  const { snapshots, hasOwnSnapshots, signal } = tools
  const [{ file }, subject] = [hosted, subjectOf(hosted)]
  const { directory, client } = subject
  // Raft refuses a snapshot unless its log has a command after the last membership change. A new database, for example, has no such command.
  // A read through Raft adds a command, and makes the snapshot possible.
  if (await snapshots.isRefused(subject))
    await client
      .readThroughRaft({ timeoutMs: VIEW_LIMIT_MS, signal })
      .then(() => client.ready({ timeoutMs: VIEW_LIMIT_MS, signal }))
      .catch(() => undefined)
  if (!(await snapshots.takeAmidWrites(subject))) return undefined

  const snapshot = await newestSnapshotName(directory)
  // Check that the snapshot has been applied. A snapshot received from the leader appears on disk before rqlited loads it into the SQLite file.
  if (snapshot === undefined || ((await viewOf(client))?.fsmIndex ?? 0) < snapshot.index) return undefined
  const before = await statOf(file)
  // Give up if the SQLite file is newer than the snapshot. A newer file means that rqlited has already begun its next snapshot.
  if (before === undefined || (hasOwnSnapshots && before.mtimeMs > snapshot.takenAtMs)) return undefined
  let isExact = false
  try {
    // Copy only the main SQLite file. Writes after the snapshot stay in the write-ahead log until the next snapshot.
    await writeFile(to, filePieces(file, signal), { mode: 0o600 })
    const after = await statOf(file)
    const isSameFile = after?.ino === before.ino && after.mtimeNs === before.mtimeNs
    // Call `prove` to check that the file has missed no write. The snapshot had the same check, but may have failed it and stayed on disk.
    isExact = isSameFile && (await newestSnapshotName(directory))?.index === snapshot.index && (await hosted.prove())
    return isExact ? snapshot.index : undefined
  } finally {
    if (!isExact) await rm(to, { force: true })
  }
}

const statOf = (file: string): Promise<BigIntStats | undefined> => stat(file, { bigint: true }).catch(() => undefined)
