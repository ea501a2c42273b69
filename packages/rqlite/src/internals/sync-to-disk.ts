import { dirname, join } from 'node:path'
import { syncLocalPath, unlessMissing } from '@dbcluster/base'
import { rqliteFiles } from './data-directory.js'
import { namesIn, replicaFiles, statOf } from './replica-files.js'

/** Brings the snapshots of a replica to the disk. It may run. */
export const syncSnapshots = async (directory: string): Promise<void> => {
  const { data } = replicaFiles(directory)
  const files = rqliteFiles(data).snapshots.flatMap(filesIn)
  await Promise.all([...files, ...new Set([data, ...files.map(dirname)])].map(syncUnlessGone))
}

/** rqlited removes the files of a snapshot when it installs the next one. */
const syncUnlessGone = (path: string): Promise<void> => unlessMissing(syncLocalPath(path))

const filesIn = (path: string): readonly string[] =>
  statOf(path)?.isFile() ? [path] : namesIn(path).flatMap((name) => filesIn(join(path, name)))
