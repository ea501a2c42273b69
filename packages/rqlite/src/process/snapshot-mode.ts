import { open, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { ReplicaFiles } from './replica-files.js'

/** The write and read versions in a SQLite file's header (https://sqlite.org/fileformat2.html#file_format_version_numbers). */
const VERSIONS_AT = 18
const ROLLBACK_JOURNAL = Buffer.from([1, 1])
const WAL = Buffer.from([2, 2])

/**
 * Sets the snapshots of a stopped replica to WAL mode. A snapshot that was made from an imported file has the mode of that file.
 * rqlited 8.43 refuses to add a WAL to a file in another mode, and then cannot start any more. This also repairs such a replica.
 */
export const setSnapshotsToWalMode = async ({ data }: ReplicaFiles): Promise<void> => {
  const folder = join(data, 'rsnapshots')
  const names = await readdir(folder).catch((): string[] => [])
  for (const name of names.filter((one) => one.endsWith('.db'))) {
    const file = await open(join(folder, name), 'r+')
    try {
      const { buffer } = await file.read(Buffer.alloc(WAL.length), 0, WAL.length, VERSIONS_AT)
      if (!buffer.equals(ROLLBACK_JOURNAL)) continue
      await file.write(WAL, 0, WAL.length, VERSIONS_AT)
      await file.sync()
    } finally {
      await file.close()
    }
  }
}
