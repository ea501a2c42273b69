import { isDbClusterError, type Logger } from '@dbcluster/protocol'
import { purgeQuarantine, purgeReplaced } from './quarantine.js'

/** The longest and the shortest interval between two purges. */
const LOOK_EVERY_MS = 3_600_000
const LEAST_MS = 60_000
/** The interval while the clocks of a majority are unknown, as after a start. */
const UNKNOWN_MS = 1_000

/** The options for purging the quarantine. */
export interface PurgeInit {
  /** How long directories are kept; 0 keeps them forever. */
  readonly retentionMs: number
  readonly logger: Logger
  /** The time that the clocks of a majority have reached; 0 if that is unknown. @default Date.now */
  readonly reachedMs?: () => number
}

/** Deletes quarantined directories older than `retentionMs`, now and at regular intervals. Returns a function that stops the timer. */
export const keepQuarantinePurged = (dataDir: string, init: PurgeInit): (() => void) => {
  const { retentionMs } = init
  if (retentionMs === 0) return () => undefined
  let timer: NodeJS.Timeout | undefined
  const look = (): void => {
    const isUnknown = init.reachedMs?.() === 0
    if (!isUnknown) void purge(dataDir, init)
    timer = setTimeout(look, isUnknown ? UNKNOWN_MS : Math.min(LOOK_EVERY_MS, Math.max(LEAST_MS, retentionMs)))
  }
  look()
  return () => clearTimeout(timer)
}

/**
 * Opens the metadata store. If the disk is full, this deletes replaced and then expired directories from the quarantine and tries again.
 * The periodic purge cannot free that space: it begins after the node has started, and the node cannot start without the store.
 * @throws what `open` throws
 */
export const openWithRoom = async <T>(open: () => Promise<T>, dataDir: string, init: PurgeInit): Promise<T> => {
  try {
    return await open()
  } catch (error) {
    if (!isDbClusterError(error) || error.code !== 'STORE_WRITE_FAILED' || init.retentionMs === 0) throw error
    await purgeReplaced(dataDir, init.logger).catch(() => undefined)
    // No other clock is known yet, so this machine's is the last resort.
    return open().catch(() => purge(dataDir, init).then(open))
  }
}

const purge = async (dataDir: string, { retentionMs, logger, reachedMs = Date.now }: PurgeInit): Promise<void> => {
  try {
    const names = await purgeQuarantine(dataDir, { retentionMs, nowMs: reachedMs() })
    for (const name of names) logger.info('A directory in quarantine was deleted', { name })
  } catch (error) {
    logger.warn('Quarantine could not be purged', { error: String(error) })
  }
}
