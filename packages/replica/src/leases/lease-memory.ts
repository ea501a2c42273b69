import { readFile } from 'node:fs/promises'
import { monotonicMs } from '@dbcluster/base'
import { type Logger, toDbClusterError } from '@dbcluster/protocol'
import { TIMING_PROFILES, writeJsonFile } from '@dbcluster/rqlite'
import type { LeaseConfig } from './core/types.js'

/** The lease settings that a node remembers across restarts. */
export interface LeaseMemory extends Pick<LeaseConfig, 'periodMs' | 'startsAtMs'> {
  /** Writes the lease period to disk, unless one is stored already. The node calls this before its first lease message. */
  storePeriod(): void
}

/**
 * Computes `startsAtMs`, the time by which all leases from before the node's restart have expired.
 * Call this function early, because `startsAtMs = now + longest lease period`. But the node's previous process must have ended first.
 * @param periodMs the time for which one heartbeat response keeps leases valid
 */
export const openLeaseMemory = async (file: string, periodMs: number, logger: Logger): Promise<LeaseMemory> => {
  const storedMs = await readLongestPeriodMs(file)
  const store = (): Promise<void> =>
    writeJsonFile(file, { longestPeriodMs: periodMs }).catch((error: unknown) =>
      logger.warn('Could not store the period of the leases', { file, error: toDbClusterError(error).message }),
    )
  if (storedMs > 0 && storedMs < periodMs) await store()
  // Create the file at the first lease, not at startup. A starting node must change no files if its release proves too new for the network.
  const storePeriod = (): void => {
    if (storedMs === 0) void store()
  }
  const startsAtMs = monotonicMs() + Math.max(periodMs, storedMs)
  return { periodMs, startsAtMs, storePeriod }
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
