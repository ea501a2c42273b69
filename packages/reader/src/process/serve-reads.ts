import type { Watched } from '@dbcluster/base'
import { readFailure } from '../connection.js'
import { readSchemaCopy } from '../read-schema-copy.js'
import { readTogether } from '../read-together.js'
import { runRewrite } from '../rewrite-job.js'
import { type Times, timed } from '../times.js'
import { type ReaderMethods, type ReadResponse, SLOW_READ_MS, type Task } from './messages.js'
import type { OpenFiles } from './open-files.js'

/** The methods of a process that reads with the native SQLite. It keeps its files open. */
export const serveReads = (watched: Watched, files: OpenFiles): ReaderMethods => {
  const read = (job: Task): ReadResponse => {
    const times: Times = []
    try {
      if ('rewrite' in job) return { type: 'result', result: watched(() => runRewrite(job)), times }
      if ('schema' in job) return { type: 'result', result: watched(() => readSchemaCopy(job)), times }
      const result = files.use(job.file, (open) =>
        watched(() =>
          'statements' in job
            ? readTogether(open, job, times)
            : timed(times, 0, () => open.read(job.statement, job.limits)),
        ),
      )
      return { type: 'result', result, times }
    } catch (error) {
      const { reason, message } = readFailure(error)
      if (reason === 'moved' || reason === 'damaged') files.close(job.file.path)
      return { type: 'failure', reason, message, times }
    }
  }

  let isBehindSlowRead = false
  const readOrSkip = (job: Task): ReadResponse => {
    // Skip reads that were queued behind a slow one, so that the scheduler can give them to another process.
    if (isBehindSlowRead) return { type: 'skipped' }
    const startedMs = performance.now()
    const response = read(job)
    if (performance.now() - startedMs <= SLOW_READ_MS) return response
    isBehindSlowRead = true
    // Reads that arrived together are delivered in one synchronous loop, so this microtask clears the flag just after the last of them.
    queueMicrotask(() => {
      isBehindSlowRead = false
    })
    return response
  }

  return { read: readOrSkip, close: (path) => files.close(path) }
}
