import { readFile } from 'node:fs/promises'
import { monotonicMs } from '@dbcluster/base'
import { type Logger, toDbClusterError } from '@dbcluster/protocol'
import { TIMING_PROFILES, writeJsonFile } from '@dbcluster/rqlite'
import type { LeaseConfig } from './core/types.js'

/** The lease settings that a node remembers across restarts. */
export interface LeaseMemory extends Pick<LeaseConfig, 'periodMs' | 'startsAtMs'> {
  /** An empty list. @deprecated Not used: all nodes take leases. */
  readonly confirmed: readonly string[]
  /** Writes the lease period to disk, unless one is stored already. The node calls this before its first lease message. The argument is ignored. */
  storeConfirmed(confirmed: readonly string[]): void
}

/**
 * Reads the stored lease period and computes `startsAtMs`, the time by which all leases from before the node's restart have expired.
 * A later call gives a later `startsAtMs`, so call this as soon as the node's previous process has certainly ended.
 * @param periodMs the time for which one heartbeat response keeps leases valid
 */
export const openLeaseMemory = async (file: string, periodMs: number, logger: Logger): Promise<LeaseMemory> => {
  const storedMs = await readLongestPeriodMs(file)
  // Keep the field `confirmed` for a downgrade: release 0.4.0 treats a file without it as damaged.
  const store = (): Promise<void> =>
    writeJsonFile(file, { longestPeriodMs: periodMs, confirmed: [] }).catch((error: unknown) =>
      logger.warn('Could not store the period of the leases', { file, error: toDbClusterError(error).message }),
    )
  if (storedMs > 0 && storedMs < periodMs) await store()
  // Create the file only on the first use of leases. A node whose release is too new for its network uses none, and must not change its files.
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
