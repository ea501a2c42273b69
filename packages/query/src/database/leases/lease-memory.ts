import { readFile } from 'node:fs/promises'
import { Mutex, monotonicMs } from '@dbcluster/base'
import { type Logger, toDbClusterError } from '@dbcluster/protocol'
import { TIMING_PROFILES, writeJsonFile } from '@dbcluster/rqlite'
import type { LeaseConfig } from './core/types.js'

/** What the standing leases of a node keep across its restarts. */
export interface LeaseMemory extends Pick<LeaseConfig, 'periodMs' | 'startsAtMs' | 'confirmed'> {
  storeConfirmed(confirmed: readonly string[]): void
}

interface Stored {
  readonly longestPeriodMs: number
  readonly confirmed: readonly string[]
}

/**
 * Reads the memory. Call it as soon as the earlier run of this node has certainly ended: its promises expire one period later.
 * @param periodMs how long a response to a heartbeat supports its sender
 */
export const openLeaseMemory = async (file: string, periodMs: number, logger: Logger): Promise<LeaseMemory> => {
  const stored = await readStored(file)
  const longestPeriodMs = Math.max(periodMs, stored?.longestPeriodMs ?? 0)
  const writes = new Mutex()
  const store = (confirmed: readonly string[]): Promise<void> =>
    writes
      .run(() => writeJsonFile(file, { longestPeriodMs, confirmed } satisfies Stored))
      .catch((error: unknown) =>
        logger.warn('Could not store which nodes use standing leases', {
          file,
          error: toDbClusterError(error).message,
        }),
      )
  if (stored !== undefined && stored.longestPeriodMs < periodMs) await store(stored.confirmed)
  return {
    periodMs,
    startsAtMs: monotonicMs() + longestPeriodMs,
    confirmed: stored?.confirmed ?? [],
    storeConfirmed: (confirmed) => void store(confirmed),
  }
}

const readStored = async (file: string): Promise<Stored | undefined> => {
  try {
    const stored: Stored = JSON.parse(await readFile(file, 'utf8'))
    if (Number.isFinite(stored.longestPeriodMs) && Array.isArray(stored.confirmed)) return stored
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined
  }
  // For a damaged file, the most careful values cost only time.
  return { longestPeriodMs: TIMING_PROFILES.wan.electionMs, confirmed: [] }
}
