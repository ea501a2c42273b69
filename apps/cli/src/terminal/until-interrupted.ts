import { DbClusterError } from '@dbcluster/protocol'

/** Runs a task with a signal that the first Ctrl+C aborts. The second one ends the process. */
export const untilInterrupted = async <T>(task: (signal: AbortSignal) => Promise<T>): Promise<T> => {
  const interruption = new AbortController()
  const abort = (): void => interruption.abort(new DbClusterError('CANCELLED', 'cancelled with Ctrl+C'))
  process.once('SIGINT', abort)
  try {
    return await task(interruption.signal)
  } finally {
    process.off('SIGINT', abort)
  }
}
