import { diskSpace } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'

/** A node stops its replicas at 16 MiB. A fast disk takes about 20 MiB between two looks. */
const FLOOR_BYTES = 64 * 1024 * 1024
const POLL_INTERVAL_MS = 100

/**
 * Watches the disk that a job writes to: the databases of the node need what is left of it.
 * @param onLow told once, with `DISK_FULL`, when less than 64 MiB are free
 * @returns ends the watch
 */
export const watchFreeSpace = (directory: string, onLow: (error: DbClusterError) => void): (() => void) => {
  const poll = async (): Promise<void> => {
    const { freeBytes } = await diskSpace(directory)
    if (freeBytes >= FLOOR_BYTES) return
    clearInterval(timer)
    onLow(
      new DbClusterError('DISK_FULL', `the disk of the node is nearly full: ${freeBytes} bytes are free`, {
        hint: 'delete files on the disk of its data_dir, or enlarge it, and try again',
        details: { freeBytes },
      }),
    )
  }
  // Where the free room cannot be learnt, the job finds out by itself.
  const timer = setInterval(() => void poll().catch(() => undefined), POLL_INTERVAL_MS)
  return () => clearInterval(timer)
}
