/*
 * A replica has its rows twice: in its SQLite file, without the write-ahead log, and in its snapshot. Only a snapshot changes either,
 * and it gives both the same pages. So these twins have the same checksum, awake and asleep.
 */
import { constants } from 'node:fs'
import { copyFile, mkdir } from 'node:fs/promises'
import { dirname } from 'node:path'
import { checksumOfPages, sumPages, syncPath, UNLISTED_MAX_BYTES, writePageSums } from '@dbcluster/base'
import { bytesOf, removeIfPresent, replicaFiles, statOf } from '../internals/replica-files.js'
import { snapshotFile } from '../internals/snapshot-store.js'
import { checksumOf } from './checksum.js'

/** One value for each twin. */
export interface Twins<T> {
  readonly database: T
  readonly snapshot: T
}

/** The paths of a replica's twins. @param id of its snapshot */
export const twinsOf = (directory: string, id: string): Twins<string> => ({
  database: replicaFiles(directory).database,
  snapshot: snapshotFile(directory, id),
})

/**
 * Their checksums; undefined for a file that cannot be read.
 * @param listsPages whether the SQLite file gets its list of page sums, which spares the first read of a sleeper a pass
 * @throws as `checksumOf`
 */
export const checksumsOfTwins = async (
  paths: Twins<string>,
  signal: AbortSignal | undefined,
  listsPages = false,
): Promise<Twins<number | undefined>> => {
  const how = { isSqlite: true, signal }
  const isListed = listsPages && bytesOf(paths.database) > UNLISTED_MAX_BYTES
  const pages = isListed ? await sumPages(paths.database, signal) : undefined
  if (pages !== undefined) writePageSums(paths.database, pages)
  const database = pages === undefined ? await checksumOf(paths.database, how) : checksumOfPages(pages)
  // Until its first start, a replica has one file with both names.
  const isOneFile = statOf(paths.database)?.ino === statOf(paths.snapshot)?.ino
  return { database, snapshot: isOneFile ? database : await checksumOf(paths.snapshot, how) }
}

/** Replaces a damaged twin with a copy of the sound one. After an interruption, the twin is still damaged, and is mended again. */
export const mendTwin = async (damaged: string, sound: string, keepsWal = false): Promise<void> => {
  // The disk may have no room for a third file.
  for (const suffix of keepsWal ? [''] : ['-wal', '-shm', '']) await removeIfPresent(`${damaged}${suffix}`)
  await mkdir(dirname(damaged), { recursive: true, mode: 0o700 })
  await copyFile(sound, damaged, constants.COPYFILE_FICLONE)
  await Promise.all([syncPath(damaged), syncPath(dirname(damaged))])
}
