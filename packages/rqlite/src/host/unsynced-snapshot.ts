import { readFile } from 'node:fs/promises'
import { uptime } from 'node:os'
import { DbClusterError } from '@dbcluster/protocol'
import { syncSnapshots } from '../internals/sync-to-disk.js'
import { readJsonFile, removeFile, replicaFiles, writeJsonFile } from '../process/replica-files.js'

/**
 * Runs a request for a snapshot, and syncs what rqlited wrote. rqlited changes its only snapshot in place and does not sync the data,
 * so a power cut before the sync can leave old pages under a new log index. A mark on disk records that time.
 * @throws Error what the request or the sync fails with
 */
export const withSync = async (directory: string, request: () => Promise<void>): Promise<void> => {
  await writeJsonFile(replicaFiles(directory).snapshotUnsynced, { boot: await bootId() })
  try {
    await request()
  } finally {
    await finish(directory)
  }
}

/**
 * Before a start, completes the sync that an earlier run of the node did not reach.
 * @throws DbClusterError `RQLITED_REFUSED` if the machine has restarted since: nothing shows which pages were lost
 */
export const checkSnapshotSynced = async (directory: string): Promise<void> => {
  const path = replicaFiles(directory).snapshotUnsynced
  const mark = (await readJsonFile(path)) as { readonly boot?: unknown } | undefined
  if (mark === undefined) return
  if (mark.boot === (await bootId())) return finish(directory)
  throw new DbClusterError(
    'RQLITED_REFUSED',
    `the machine stopped while this replica wrote a snapshot, so it may lack writes. It is replaced if the other replicas serve. If they do not, restore a backup, or delete ${path} to start it as it is`,
    { details: { directory } },
  )
}

const finish = async (directory: string): Promise<void> => {
  await syncSnapshots(directory)
  await removeFile(replicaFiles(directory).snapshotUnsynced)
}

/** Differs after each start of the machine. Without /proc, it is the minute of that start. */
const bootId = (): Promise<string> =>
  readFile('/proc/sys/kernel/random/boot_id', 'latin1').then(
    (text) => text.trim(),
    () => String(Math.round((Date.now() / 1_000 - uptime()) / 60)),
  )
