import { diskSpace } from '@dbcluster/base'
import { DbClusterError } from '@dbcluster/protocol'

/** A node stops its replicas at 16 MiB. A fast disk writes about 20 MiB between two polls. */
const FLOOR_BYTES = 64 * 1024 * 1024
const POLL_INTERVAL_MS = 100

/**
 * Watches the disk that a job writes to, because the node's databases need the remaining space. Calls `onLow` once,
 * with `DISK_FULL`, when less than 64 MiB are free.
 * @returns a function that stops watching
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
  // If the free space cannot be measured, the job itself fails when the disk is full.
  const timer = setInterval(() => void poll().catch(() => undefined), POLL_INTERVAL_MS)
  return () => clearInterval(timer)
}
