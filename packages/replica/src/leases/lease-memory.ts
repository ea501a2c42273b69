import { readFile } from 'node:fs/promises'
import { monotonicMs } from '@dbcluster/base'
import { type Logger, toDbClusterError } from '@dbcluster/protocol'
import { TIMING_PROFILES, writeJsonFile } from '@dbcluster/rqlite'
import type { LeaseConfig } from './core/types.js'

/** What the standing leases of a node keep across its restarts. */
export interface LeaseMemory extends Pick<LeaseConfig, 'periodMs' | 'startsAtMs'> {
  /** @deprecated Not used: all nodes take leases. */
  readonly confirmed: readonly string[]
  /** @deprecated Never called. */
  storeConfirmed(confirmed: readonly string[]): void
}

/**
 * Reads the memory. Call it as soon as the earlier run of this node has certainly ended: its promises expire one period later.
 * @param periodMs how long a response to a heartbeat supports its sender
 */
export const openLeaseMemory = async (file: string, periodMs: number, logger: Logger): Promise<LeaseMemory> => {
  const storedMs = await readLongestPeriodMs(file)
  // A node may go back to release 0.4.0, which takes a file without `confirmed` for damaged.
  if (storedMs < periodMs)
    await writeJsonFile(file, { longestPeriodMs: periodMs, confirmed: [] }).catch((error: unknown) =>
      logger.warn('Could not store the period of the leases', { file, error: toDbClusterError(error).message }),
    )
  const startsAtMs = monotonicMs() + Math.max(periodMs, storedMs)
  return { periodMs, startsAtMs, confirmed: [], storeConfirmed: () => undefined }
}

const readLongestPeriodMs = async (file: string): Promise<number> => {
  try {
    const { longestPeriodMs } = JSON.parse(await readFile(file, 'utf8'))
    if (Number.isFinite(longestPeriodMs)) return longestPeriodMs
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 0
  }
  // The file is damaged. To assume the period of the slowest profile costs only time.
  return TIMING_PROFILES.wan.electionMs
}
