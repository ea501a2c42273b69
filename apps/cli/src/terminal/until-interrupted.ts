import { setMaxListeners } from 'node:events'
import { DbClusterError } from '@dbcluster/protocol'

/** Runs a task with an abort signal. The first Ctrl+C aborts the signal, and a second Ctrl+C ends the process. */
export const untilInterrupted = async <T>(task: (signal: AbortSignal) => Promise<T>): Promise<T> => {
  const interruption = new AbortController()
  // Each request in progress listens to it, and Node.js would take more than ten for a leak.
  setMaxListeners(0, interruption.signal)
  const abort = (): void => interruption.abort(new DbClusterError('CANCELLED', 'cancelled with Ctrl+C'))
  process.once('SIGINT', abort)
  try {
    return await task(interruption.signal)
  } finally {
    process.off('SIGINT', abort)
  }
}
