import { readFile } from 'node:fs/promises'
import { monotonicMs } from '@dbcluster/base'
import { type Logger, toDbClusterError } from '@dbcluster/protocol'
import { TIMING_PROFILES, writeJsonFile } from '@dbcluster/rqlite'
import type { LeaseConfig } from './core/types.js'

/** The lease settings that a node remembers across restarts. */
export interface LeaseMemory extends Pick<LeaseConfig, 'periodMs' | 'startsAtMs'> {
  /** @deprecated Not used: all nodes take leases. */
  readonly confirmed: readonly string[]
  /** Writes the lease period to disk, unless one is stored already. The node calls this before its first lease message. The argument is ignored. */
  storeConfirmed(confirmed: readonly string[]): void
}

/**
 * Reads the stored lease period, and computes when all leases from before the node's restart will have expired (`startsAtMs`).
 * That wait is counted from this call, so make the call as soon as the node's previous process has certainly ended.
 * @param periodMs how long the response to one heartbeat keeps lease promises valid
 */
export const openLeaseMemory = async (file: string, periodMs: number, logger: Logger): Promise<LeaseMemory> => {
  const storedMs = await readLongestPeriodMs(file)
  // Keep the field `confirmed` for a downgrade: release 0.4.0 treats a file without it as damaged.
  const store = (): Promise<void> =>
    writeJsonFile(file, { longestPeriodMs: periodMs, confirmed: [] }).catch((error: unknown) =>
      logger.warn('Could not store the period of the leases', { file, error: toDbClusterError(error).message }),
    )
  if (storedMs > 0 && storedMs < periodMs) await store()
  // Do not create the file until leases are used. A node that is too new for its network (dormant) must leave its data directory unchanged.
  const storeConfirmed = (): void => {
    if (storedMs === 0) void store()
  }
  const startsAtMs = monotonicMs() + Math.max(periodMs, storedMs)
  return { periodMs, startsAtMs, confirmed: [], storeConfirmed }
}

const readLongestPeriodMs = async (file: string): Promise<number> => {
  try {
    const { longestPeriodMs } = JSON.parse(await readFile(file, 'utf8'))
    if (Number.isFinite(longestPeriodMs)) return longestPeriodMs
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 0
  }
  // The file is damaged, so assume the longest lease period of all timing profiles. That is safe, and only delays the first lease.
  return TIMING_PROFILES.wan.electionMs
}
