import { isDbClusterError, type Logger } from '@dbcluster/protocol'
import { purgeQuarantine } from './quarantine.js'

/** The longest and the shortest interval between two purges. */
const LOOK_EVERY_MS = 3_600_000
const LEAST_MS = 60_000

/** The options for purging the quarantine. */
export interface PurgeInit {
  /** How long directories are kept; 0 keeps them forever. */
  readonly retentionMs: number
  readonly logger: Logger
}

/** Deletes quarantined directories older than `retentionMs`, now and at regular intervals. Returns a function that stops the timer. */
export const keepQuarantinePurged = (dataDir: string, init: PurgeInit): (() => void) => {
  const { retentionMs } = init
  if (retentionMs === 0) return () => undefined
  void purge(dataDir, init)
  const timer = setInterval(() => void purge(dataDir, init), Math.min(LOOK_EVERY_MS, Math.max(LEAST_MS, retentionMs)))
  return () => clearInterval(timer)
}

/**
 * Opens the metadata store. If the disk is full, this deletes expired directories from the quarantine and tries again.
 * The periodic purge cannot free that space: it begins after the node has started, and the node cannot start without the store.
 * @throws what `open` throws
 */
export const openWithRoom = async <T>(open: () => Promise<T>, dataDir: string, init: PurgeInit): Promise<T> => {
  try {
    return await open()
  } catch (error) {
    if (!isDbClusterError(error) || error.code !== 'STORE_WRITE_FAILED' || init.retentionMs === 0) throw error
    await purge(dataDir, init)
    return open()
  }
}

const purge = async (dataDir: string, { retentionMs, logger }: PurgeInit): Promise<void> => {
  try {
    const names = await purgeQuarantine(dataDir, { retentionMs, nowMs: Date.now() })
    for (const name of names) logger.info('A directory in quarantine was deleted', { name })
  } catch (error) {
    logger.warn('Quarantine could not be purged', { error: String(error) })
  }
}
