import { setTimeout as pause } from 'node:timers/promises'

const AT_ONCE = 3
/** A stop that takes longer waits for a request or for the disk, so the next one begins beside it. */
const SLOT_MS = 500

/** Stops a few replicas at a time. Each holds the requests of its database meanwhile, and with all at once each would take as long as all. */
export const stopGradually = async (names: readonly string[], stop: (name: string) => Promise<void>): Promise<void> => {
  const waiting = names.values()
  const stops: Promise<void>[] = []
  const work = async (): Promise<void> => {
    for (const name of waiting) {
      const stopped = stop(name)
      stops.push(stopped)
      await Promise.race([stopped.catch(() => undefined), pause(SLOT_MS, undefined, { ref: false })])
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, work))
  await Promise.all(stops)
}
