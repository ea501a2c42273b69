import { setTimeout as pause } from 'node:timers/promises'
import pLimit from 'p-limit'

const AT_ONCE = 3
/** The longest wait for a stopping replica before moving on to the next. A slower stop needs no CPU: it is waiting for a request or the disk. */
const SLOT_MS = 500

/**
 * Stops a few replicas at a time, because a stopping replica blocks the requests to its database.
 * If all replicas stopped at once, every database would be blocked for the whole shutdown.
 */
export const stopGradually = async (names: readonly string[], stop: (name: string) => Promise<void>): Promise<void> => {
  const stops: Promise<void>[] = []
  await pLimit(AT_ONCE).map(names, async (name) => {
    const stopped = stop(name)
    stops.push(stopped)
    await Promise.race([stopped.catch(() => undefined), pause(SLOT_MS, undefined, { ref: false })])
  })
  await Promise.all(stops)
}
