/** The file of a way back: a synced copy of a snapshot, in the replica's directory. Its name holds the id of that snapshot. */
import { constants } from 'node:fs'
import { copyFile, link, open, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { filePieces, freeBytes, syncPath } from '@dbcluster/base'
import { bytesOf, namesIn, removeIfPresent, replicaFiles, statOf } from '../internals/replica-files.js'
import { type SnapshotName, snapshotNamesAmong } from '../internals/snapshot-files.js'
import { snapshotFile } from '../internals/snapshot-store.js'
import { isMarked } from './snapshot-records.js'

const PREFIX = 'way-back.'

/** A copy leaves this much of the disk free, besides the room that the next snapshot needs. */
const SPARE_BYTES = 64 * 1024 * 1024

/** One large sync would delay the syncs of all Raft logs on the disk. */
const SYNC_EVERY_BYTES = 8 * 1024 * 1024

/** Where the copy of a snapshot is kept. */
export const copyPath = (directory: string, id: string): string => join(directory, `${PREFIX}${id}`)

const copiesIn = (directory: string): readonly string[] =>
  namesIn(directory)
    .filter((name) => name.startsWith(PREFIX))
    .map((name) => name.slice(PREFIX.length))

/** The snapshot that a replica has a copy of. A file with a second name does not count: rqlited may write it under that name. */
export const copiedSnapshot = async (directory: string): Promise<SnapshotName | undefined> => {
  const [name] = snapshotNamesAmong(copiesIn(directory))
  const found = name && statOf(copyPath(directory, name.id))
  return found?.nlink === 1 ? name : undefined
}

/** Deletes the copy, and the draft of one. It stays while the snapshot is marked as unsynced. */
export const dropCopy = async (directory: string): Promise<void> => {
  for (const id of copiesIn(directory)) if (!isMarked(directory)) await removeIfPresent(copyPath(directory, id))
}

/**
 * Replaces the copy with one of a synced snapshot. The old one goes first, so the disk never holds two.
 * @returns false if the disk has no room for it
 * @throws Error when a file cannot be read or written
 */
export const copySnapshot = async (directory: string, id: string): Promise<boolean> => {
  const [from, draft] = [snapshotFile(directory, id), copyPath(directory, 'new')]
  await dropCopy(directory)
  if (!(await hasRoomFor(directory, bytesOf(from)))) return false
  try {
    await copyFile(from, draft, constants.COPYFILE_FICLONE_FORCE).catch(() => copyInPieces(from, draft))
    await syncPath(draft)
    await rename(draft, copyPath(directory, id))
    return true
  } catch (error) {
    await rm(draft, { force: true })
    if (['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '')) return false
    throw error
  }
}

/** Makes the SQLite file of a stopped replica the copy, if the disk has room for the new file that the next start builds. */
export const keepDatabaseAsCopy = async (directory: string, id: string): Promise<void> => {
  const { database } = replicaFiles(directory)
  await dropCopy(directory)
  if (await hasRoomFor(directory, bytesOf(database))) await link(database, copyPath(directory, id))
}

/** A snapshot writes the WAL once more, and may add as much to the SQLite file and to the snapshot. */
const hasRoomFor = async (directory: string, bytes: number): Promise<boolean> => {
  const needed = bytes + 3 * bytesOf(replicaFiles(directory).wal) + SPARE_BYTES
  return (await freeBytes(directory).catch(() => needed)) >= needed
}

const copyInPieces = async (from: string, to: string): Promise<void> => {
  const file = await open(to, 'w', 0o600)
  try {
    let bytes = 0
    for await (const piece of filePieces(from)) {
      await file.writeFile(piece)
      bytes += piece.length
      if (bytes % SYNC_EVERY_BYTES < piece.length) await file.datasync()
    }
  } finally {
    await file.close()
  }
}
