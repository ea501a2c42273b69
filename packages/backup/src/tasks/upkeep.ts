import { backoffMs } from '@dbcluster/base'
import type { BackupsComponents } from '../backups-components.js'
import type { KnownStore } from '../store/known-store.js'

const POLL_EVERY_MS = 10_000
/** The time between two cleanings. */
export const CLEAN_EVERY_MS = 6 * 3_600_000
/** The first cleanup waits one to two times this long: past the node's busy start, but short enough for a node that restarts often. */
const FIRST_CLEAN_MS = 60_000

interface UpkeepComponents extends Pick<BackupsComponents, 'logger' | 'random'> {
  readonly store: KnownStore | undefined
  deleteExpired(): Promise<void>
  /** Schedules a backup of everything that the store lacks. */
  recheck(): Promise<void>
}

/** Runs two loops until `signal` aborts. One deletes old backups, and the other checks that the backup store has not been replaced. */
export const runUpkeep = async (components: UpkeepComponents, signal: AbortSignal): Promise<void> => {
  await Promise.all([keepCleaning(components, signal), keepPolling(components, signal)])
}

const keepCleaning = async (
  { store, deleteExpired, logger, random }: UpkeepComponents,
  signal: AbortSignal,
): Promise<void> => {
  let failures = 0
  for (let pauseMs = FIRST_CLEAN_MS * (1 + random()); await pause(pauseMs, signal); ) {
    try {
      await deleteExpired().finally(() => store?.renewMark(signal))
      logger.debug('Old backups were deleted')
      failures = 0
      pauseMs = CLEAN_EVERY_MS
    } catch (error) {
      if (!signal.aborted) logger.warn('Old backups could not be deleted', { error: String(error) })
      pauseMs = backoffMs(failures++, { firstMs: 5 * FIRST_CLEAN_MS, maxMs: CLEAN_EVERY_MS })
    }
  }
}

/** Regularly checks that the backup store has not been replaced. Ignores errors, because `KnownStore` or the next backup will log them. */
const keepPolling = async ({ store, recheck }: UpkeepComponents, signal: AbortSignal): Promise<void> => {
  if (store === undefined) return
  do await store.poll(recheck, signal).catch(() => undefined)
  while (await pause(POLL_EVERY_MS, signal))
}

/** Waits for `ms`, or until the signal aborts. @returns false if the signal has aborted */
const pause = (ms: number, signal: AbortSignal): Promise<boolean> =>
  new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer)
      signal.removeEventListener('abort', end)
      resolve(!signal.aborted)
    }
    const timer = setTimeout(end, ms)
    if (signal.aborted) end()
    else signal.addEventListener('abort', end)
  })
