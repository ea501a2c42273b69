import { rmdir, unlink } from 'node:fs/promises'
import { rqliteFiles } from './data-directory.js'
import { bytesOf, removeIfPresent, replicaFiles } from './replica-files.js'

/** Removes what an rqlited has left that its next start does not need. The process must have stopped in order. Never rejects. */
export const removeLeftovers = async (directory: string): Promise<void> => {
  const { data, log, previousLog } = replicaFiles(directory)
  const { wal, walIndex, emptyFolders } = rqliteFiles(data)
  await Promise.allSettled([
    ...[log, previousLog].map(removeIfPresent),
    ...emptyFolders.map((folder) => rmdir(folder)),
    // A reader that finds the WAL expects its index.
    bytesOf(wal) === 0 && unlink(wal).then(() => unlink(walIndex)),
  ])
}
