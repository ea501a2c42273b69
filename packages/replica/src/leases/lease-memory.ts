import { readFile } from 'node:fs/promises'
import { monotonicMs } from '@dbcluster/base'
import { type Logger, toDbClusterError } from '@dbcluster/protocol'
import { TIMING_PROFILES, writeJsonFile } from '@dbcluster/rqlite'
import type { LeaseConfig } from './core/types.js'

/** What the standing leases of a node keep across its restarts. */
export interface LeaseMemory extends Pick<LeaseConfig, 'periodMs' | 'startsAtMs'> {
  /** @deprecated Not used: all nodes take leases. */
  readonly confirmed: readonly string[]
  /** Stores the memory. The node calls it before its first lease message, with an empty list. */
  storeConfirmed(confirmed: readonly string[]): void
}

/**
 * Reads the stored lease period. Call it as soon as the node's previous process has certainly ended, whose promises expire one period later.
 * @param periodMs how long the support from one heartbeat lasts
 */
export const openLeaseMemory = async (file: string, periodMs: number, logger: Logger): Promise<LeaseMemory> => {
  const storedMs = await readLongestPeriodMs(file)
  // Keep the field `confirmed` for a downgrade: release 0.4.0 treats a file without it as damaged.
  const store = (): Promise<void> =>
    writeJsonFile(file, { longestPeriodMs: periodMs, confirmed: [] }).catch((error: unknown) =>
      logger.warn('Could not store the period of the leases', { file, error: toDbClusterError(error).message }),
    )
  if (storedMs > 0 && storedMs < periodMs) await store()
  // A missing file is written only when leases are used, because a dormant node must not change its directory.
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
