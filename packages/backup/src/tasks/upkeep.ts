import { backoffMs } from '@dbcluster/base'
import delay from 'delay'
import type { BackupsComponents } from '../backups-components.js'
import type { KnownStore } from '../store/known-store.js'

const POLL_EVERY_MS = 10_000
/** A node that starts waits so long for the revocations in the store. */
const KEYS_WAIT_MS = 3_000
/** The time between two cleanings. */
export const CLEAN_EVERY_MS = 6 * 3_600_000
/** The first cleanup waits one to two times this long: past the node's busy start, but short enough for a node that restarts often. */
const FIRST_CLEAN_MS = 60_000

interface UpkeepComponents extends Pick<BackupsComponents, 'logger' | 'random'> {
  readonly store: KnownStore | undefined
  deleteExpired(): Promise<void>
  /** Schedules a backup of everything that the store lacks. */
  recheck(): Promise<void>
  /** Revokes the keys that have returned with a disk. It does nothing after its first success. */
  endReturnedKeys(): Promise<void>
  retrySyncMarks(): Promise<void>
}

/**
 * Starts three loops, which run until `signal` aborts. They delete old backups, check that the backup store has not been replaced, and
 * repeat what a failing store has put off.
 * @returns `ready` resolves when the node may accept keys, and `ended` when the loops have ended
 */
export const startUpkeep = (
  components: UpkeepComponents,
  signal: AbortSignal,
): { readonly ready: Promise<unknown>; readonly ended: Promise<unknown> } => {
  const waiting = new AbortController()
  const first = components.endReturnedKeys().catch(() => undefined)
  const ready = Promise.race([first, pause(KEYS_WAIT_MS, waiting.signal)]).finally(() => waiting.abort())
  const retrying = first.then(() => keepRetrying(components, signal))
  return { ready, ended: Promise.all([keepCleaning(components, signal), keepPolling(components, signal), retrying]) }
}

/** Ignores errors, because the backups log a store that fails. */
const keepRetrying = async (
  { endReturnedKeys, retrySyncMarks }: UpkeepComponents,
  signal: AbortSignal,
): Promise<void> => {
  while (await pause(POLL_EVERY_MS, signal)) await Promise.allSettled([endReturnedKeys(), retrySyncMarks()])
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
  delay(ms, { signal, value: true }).catch(() => false)
