import { type BigIntStats, createReadStream, createWriteStream } from 'node:fs'
import { rm, stat } from 'node:fs/promises'
import { pipeline } from 'node:stream/promises'
import { newestSnapshotName } from '../../internals/snapshot-files.js'
import { type Hosted, subjectOf } from '../hosted.js'
import type { Snapshots } from '../snapshots/snapshots.js'
import { VIEW_LIMIT_MS, viewOf } from '../view-of.js'

const PIECE_BYTES = 1024 * 1024

/** What `takeImage` needs besides the replica. */
export interface ImageTools {
  readonly snapshots: Snapshots
  /** Whether rqlited also takes snapshots automatically. */
  readonly hasOwnSnapshots: boolean
  readonly signal: AbortSignal
}

/**
 * Takes a snapshot, and copies the SQLite file without its write-ahead log. Only a snapshot changes that file, so the copy has
 * exactly the entries up to the snapshot's index. The caller must prevent the host from taking another snapshot meanwhile.
 * @returns the log index of the snapshot; undefined if there is no snapshot, or if the file changed during the copy
 * @throws Error if the copy fails or is aborted. The partial copy is removed
 */
export const takeImage = async (hosted: Hosted, to: string, tools: ImageTools): Promise<number | undefined> => {
  const { snapshots, hasOwnSnapshots, signal } = tools
  const [{ file }, subject] = [hosted, subjectOf(hosted)]
  const { directory, client } = subject
  // After a membership change, as in a new database, Raft refuses snapshots until the log has a new command. So add one with a read through Raft.
  if (await snapshots.isRefused(subject))
    await client
      .readThroughRaft({ timeoutMs: VIEW_LIMIT_MS, signal })
      .then(() => client.ready({ timeoutMs: VIEW_LIMIT_MS, signal }))
      .catch(() => undefined)
  if (!(await snapshots.takeAmidWrites(subject))) return undefined

  const snapshot = await newestSnapshotName(directory)
  // A snapshot from the leader appears on disk before it replaces the SQLite file, so check that it has been applied.
  if (snapshot === undefined || ((await viewOf(client))?.fsmIndex ?? 0) < snapshot.index) return undefined
  const before = await statOf(file)
  // Give up if the file is newer than the snapshot. rqlited has then begun an automatic snapshot, which changes the file before it is listed.
  if (before === undefined || (hasOwnSnapshots && before.mtimeMs > snapshot.takenAtMs)) return undefined
  let isExact = false
  try {
    const source = createReadStream(file, { highWaterMark: PIECE_BYTES })
    await pipeline(source, createWriteStream(to, { mode: 0o600 }), { signal })
    const after = await statOf(file)
    const isSameFile = after?.ino === before.ino && after.mtimeNs === before.mtimeNs
    // Also check that the file has missed no write, because a snapshot that cannot be rolled back may not have had this check yet.
    isExact = isSameFile && (await newestSnapshotName(directory))?.index === snapshot.index && (await hosted.prove())
    return isExact ? snapshot.index : undefined
  } finally {
    if (!isExact) await rm(to, { force: true })
  }
}

const statOf = (file: string): Promise<BigIntStats | undefined> => stat(file, { bigint: true }).catch(() => undefined)
