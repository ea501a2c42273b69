import { type BigIntStats, createReadStream, createWriteStream } from 'node:fs'
import { rm, stat } from 'node:fs/promises'
import { pipeline } from 'node:stream/promises'
import { newestSnapshotName } from '../../internals/snapshot-files.js'
import { type Hosted, subjectOf } from '../hosted.js'
import type { Snapshots } from '../snapshots/snapshots.js'
import { VIEW_LIMIT_MS, viewOf } from '../view-of.js'

const PIECE_BYTES = 1024 * 1024

/** What an image is taken with. */
export interface ImageTools {
  readonly snapshots: Snapshots
  /** rqlited takes snapshots by itself too. */
  readonly hasOwnSnapshots: boolean
  readonly signal: AbortSignal
}

/**
 * Takes a snapshot, and copies the SQLite file without its write-ahead log. Only a snapshot changes that file, between two entries. So it
 * holds exactly the entries up to the snapshot's index until the next one. The caller must keep the host from taking that.
 * @returns the index; undefined when there is no snapshot, or the file has changed during the copy
 * @throws Error when the copy fails, or is aborted. It is removed then
 */
export const takeImage = async (hosted: Hosted, to: string, tools: ImageTools): Promise<number | undefined> => {
  const { snapshots, hasOwnSnapshots, signal } = tools
  const [{ file }, subject] = [hosted, subjectOf(hosted)]
  const { directory, client } = subject
  // Raft takes no snapshot before a command has followed the last change of members, as in a new database.
  if (await snapshots.isRefused(subject))
    await client
      .readThroughRaft({ timeoutMs: VIEW_LIMIT_MS, signal })
      .then(() => client.ready({ timeoutMs: VIEW_LIMIT_MS, signal }))
      .catch(() => undefined)
  if (!(await snapshots.takeAmidWrites(subject))) return undefined

  const snapshot = await newestSnapshotName(directory)
  // A snapshot from the leader is on disk before it replaces the SQLite file.
  if (snapshot === undefined || ((await viewOf(client))?.fsmIndex ?? 0) < snapshot.index) return undefined
  const before = await statOf(file)
  // A snapshot that rqlited has begun by itself changes the file before it has a name.
  if (before === undefined || (hasOwnSnapshots && before.mtimeMs > snapshot.takenAtMs)) return undefined
  let isExact = false
  try {
    const source = createReadStream(file, { highWaterMark: PIECE_BYTES })
    await pipeline(source, createWriteStream(to, { mode: 0o600 }), { signal })
    const after = await statOf(file)
    const isSameFile = after?.ino === before.ino && after.mtimeNs === before.mtimeNs
    // A snapshot without a way back is not proved yet.
    isExact = isSameFile && (await newestSnapshotName(directory))?.index === snapshot.index && (await hosted.prove())
    return isExact ? snapshot.index : undefined
  } finally {
    if (!isExact) await rm(to, { force: true })
  }
}

const statOf = (file: string): Promise<BigIntStats | undefined> => stat(file, { bigint: true }).catch(() => undefined)
