import { setMaxListeners } from 'node:events'
import { DbClusterError } from '@dbcluster/protocol'

/** For a command that may run as a service: Ctrl+C, and the signal of a service manager. */
export const STOP_SIGNALS: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM']

/** Runs a task with an abort signal. The first Ctrl+C aborts the signal, and a second Ctrl+C ends the process. */
export const untilInterrupted = async <T>(
  task: (signal: AbortSignal) => Promise<T>,
  signals: readonly NodeJS.Signals[] = ['SIGINT'],
): Promise<T> => {
  const interruption = new AbortController()
  // Each request in progress listens to it, and Node.js would take more than ten for a leak.
  setMaxListeners(0, interruption.signal)
  const abort = (): void => interruption.abort(new DbClusterError('CANCELLED', 'cancelled with Ctrl+C'))
  for (const name of signals) process.once(name, abort)
  try {
    return await task(interruption.signal)
  } finally {
    for (const name of signals) process.off(name, abort)
  }
}
