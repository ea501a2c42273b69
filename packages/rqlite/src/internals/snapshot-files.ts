/** Reads and marks the files in a replica's directories of snapshots. */
import { closeSync, existsSync, openSync, readSync, writeSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { DATABASE_HEADER, journalModeBytes, syncPath } from '@dbcluster/base'
import { FULL_NEEDED, type RqliteFiles, rqliteFiles } from './data-directory.js'
import { namesIn, removeIfPresent, replicaFiles } from './replica-files.js'

const filesOf = (directory: string): RqliteFiles => rqliteFiles(replicaFiles(directory).data)

/** What the name of a snapshot says: the last entry in it, and when rqlited had made its checkpoint (Unix, in milliseconds). */
export interface SnapshotName {
  readonly id: string
  readonly term: number
  readonly index: number
  readonly takenAtMs: number
}

/** The newest snapshot of a replica; undefined if it has none. */
export const newestSnapshotName = async (directory: string): Promise<SnapshotName | undefined> =>
  snapshotNamesAmong(filesOf(directory).snapshots.flatMap(namesIn))[0]

/** Those of these file names that name a snapshot, the newest first. */
export const snapshotNamesAmong = (names: readonly string[]): readonly SnapshotName[] =>
  names
    .filter((name) => /^\d+-\d+-\d+$/.test(name))
    .map((id) => {
      const [term = 0, index = 0, takenAtMs = 0] = id.split('-').map(Number)
      return { id, term, index, takenAtMs }
    })
    .sort((a, b) => b.index - a.index || b.takenAtMs - a.takenAtMs)

/** The log index of the newest snapshot, or 0. */
export const snapshotIndexByName = async (directory: string): Promise<number> =>
  (await newestSnapshotName(directory))?.index ?? 0

/** Makes the next snapshot hold the whole database. Sets rqlited's own flag, in the directory that this version uses. */
export const requireWholeSnapshot = async (directory: string): Promise<void> => {
  for (const path of filesOf(directory).snapshots)
    if (existsSync(path)) await writeFile(join(path, FULL_NEEDED), '', { mode: 0o600 })
}

/**
 * Makes the next start build the SQLite file from the snapshot and the log. That repairs a damaged file, and readers notice a new run
 * by the new inode. The replica must be stopped.
 */
export const requireStartFromSnapshot = async (directory: string): Promise<void> => {
  const { keepFileMark, snapshots } = filesOf(directory)
  await removeIfPresent(keepFileMark)
  await setToWalMode(snapshots[0])
}

/**
 * A snapshot that was made from an imported file has the journal mode of that file. rqlited 8.43 refuses to add a WAL to a file in
 * another mode, and then cannot start any more. This also repairs such a replica.
 */
const setToWalMode = async (folder: string): Promise<void> => {
  for (const name of namesIn(folder).filter((one) => one.endsWith('.db'))) {
    const [path, mode] = [join(folder, name), Buffer.alloc(2)]
    const file = openSync(path, 'r+')
    try {
      readSync(file, mode, 0, mode.length, DATABASE_HEADER.journalModeAt)
      if (!mode.equals(journalModeBytes('rollback'))) continue
      writeSync(file, journalModeBytes('wal'), 0, mode.length, DATABASE_HEADER.journalModeAt)
    } finally {
      closeSync(file)
    }
    await syncPath(path)
  }
}
