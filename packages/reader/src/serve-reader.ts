import type { Duplex } from 'node:stream'
import { Channel, type NoMethods, startWatchdog, streamPort, type Watched } from '@dbcluster/base'
import { readFailure } from './connection.js'
import { type ReaderMethods, type ReadResponse, SLOW_READ_MS, type Task } from './process/messages.js'
import { OpenFiles } from './process/open-files.js'
import { readSchemaCopy } from './read-schema-copy.js'
import { readTogether } from './read-together.js'
import { runRewrite } from './rewrite-job.js'
import { type Times, timed } from './times.js'
import { VIEWS } from './views/messages.js'
import { serveViews } from './views/serve-views.js'

/** A reader process exits when its memory has grown by more than this many bytes. The largest allowed result needs about half as much. */
const GROWTH_MAX_BYTES = 200 * 1024 * 1024
const VIEWS_GROWTH_MAX_BYTES = 512 * 1024 * 1024

/**
 * The main function of a reader process. It keeps database files open, and runs the reads that the parent process sends, in order.
 * With the command-line argument `views`, the process serves private views instead.
 */
export const serveReader = (stream: Duplex): void => {
  const [serve, growthMaxBytes] = process.argv.includes(VIEWS)
    ? [serveViews, VIEWS_GROWTH_MAX_BYTES]
    : [serveReads, GROWTH_MAX_BYTES]
  void startWatchdog(growthMaxBytes).then((watched) => serve(stream, watched))
}

const serveReads = (stream: Duplex, watched: Watched): void => {
  const files = new OpenFiles()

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
    // Skip reads that were queued behind a slow one, so that the pool can give them to another process.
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

  const handlers = { read: readOrSkip, close: (path: string): void => files.close(path) }
  void new Channel<NoMethods, ReaderMethods>(streamPort(stream), handlers).closed.then(() => files.closeAll())
}
