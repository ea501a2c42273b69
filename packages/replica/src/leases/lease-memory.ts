import { readFile } from 'node:fs/promises'
import { monotonicMs } from '@dbcluster/base'
import { type Logger, toDbClusterError } from '@dbcluster/protocol'
import { TIMING_PROFILES, writeJsonFile } from '@dbcluster/rqlite'
import type { LeaseConfig } from './core/types.js'

/** The lease settings that a node remembers across restarts. */
export interface LeaseMemory extends Pick<LeaseConfig, 'periodMs' | 'startsAtMs'> {
  /** @deprecated Not used: all nodes take leases. */
  readonly confirmed: readonly string[]
  /** Writes the lease period to disk if no period is stored yet. The node calls it with an empty list, before its first lease message. */
  storeConfirmed(confirmed: readonly string[]): void
}

/**
 * Reads the stored lease period. Call it as soon as the node's previous process has surely ended: the wait for its leases to expire starts here.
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
  // Create a missing file only when leases are first used, because a dormant node must not change its data directory.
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
  // The file is damaged. Assume the longest period of any profile, which is safe and only delays the start.
  return TIMING_PROFILES.wan.electionMs
}
