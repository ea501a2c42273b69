import { readdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { syncPath } from '@dbcluster/base'
import { absent } from './absent.js'
import { rqliteFiles } from './data-directory.js'
import { replicaFiles } from './replica-files.js'

/**
 * Brings the SQLite file and the snapshots of a stopped replica to the disk. rqlited syncs neither: it rebuilds the file
 * from a snapshot and the log when it starts. A file that is read while the replica sleeps must survive a loss of power by
 * itself, and so must the snapshots that it wakes from. Only what the system still holds in memory is written.
 */
export const syncToDisk = async (directory: string): Promise<void> => {
  await Promise.all([syncPath(replicaFiles(directory).database), syncSnapshots(directory)])
}

/** Brings the snapshots of a replica to the disk. It may run. */
export const syncSnapshots = async (directory: string): Promise<void> => {
  const { data } = replicaFiles(directory)
  const files = (await Promise.all(rqliteFiles(data).snapshots.map(filesIn))).flat()
  await Promise.all([...files, ...new Set([data, ...files.map(dirname)])].map(syncUnlessGone))
}

/** rqlited removes the files of a snapshot when it installs the next one. */
const syncUnlessGone = (path: string): Promise<void> =>
  syncPath(path).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'ENOENT') throw error
  })

const filesIn = async (path: string): Promise<readonly string[]> => {
  const entries = (await readdir(path, { recursive: true, withFileTypes: true }).catch(absent)) ?? []
  return entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name))
}
