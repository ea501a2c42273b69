import type { Duplex } from 'node:stream'
import { Connection } from '../connection.js'
import { COPIES } from '../private-copies/messages.js'
import { serveCopies } from '../private-copies/serve-copies.js'
import { ReadFailure } from '../read-failure.js'
import { readTogether } from '../read-together.js'
import type { DatabaseFile } from '../types.js'
import { MessageStream } from './message-stream.js'
import { type ReaderReply, type ReaderRequest, SLOW_READ_MS } from './messages.js'
import { startWatchdog, type Watched } from './watchdog.js'

/** The longest value that a result can hold; SQLite's own bound is larger. */
const VALUE_MAX_BYTES = 64 * 1024 * 1024
/** A process ends when its memory has grown by more. The largest result needs about half of it. */
const GROWTH_MAX_BYTES = 200 * 1024 * 1024
/** The same for the process that has the private copies of all open transactions. */
const COPIES_GROWTH_MAX_BYTES = 512 * 1024 * 1024
/** Answers that are ready leave after so long, also when the batch goes on. */
const ANSWER_AFTER_MS = 2

/**
 * The whole program of a reader process: it has one file open, and reads what its parent asks for, in order. With the argument
 * `copies` it has private copies instead.
 */
export const serveReader = (stream: Duplex): void => {
  const [serve, growthMaxBytes] = process.argv.includes(COPIES)
    ? [serveCopies, COPIES_GROWTH_MAX_BYTES]
    : [serveReads, GROWTH_MAX_BYTES]
  void startWatchdog(growthMaxBytes).then((watched) => serve(stream, watched))
}

const serveReads = (stream: Duplex, watched: Watched): void => {
  let connection: Connection | undefined
  const close = (): void => {
    connection?.close()
    connection = undefined
  }

  const connected = (file: DatabaseFile): Connection => {
    const isSame = connection?.file.path === file.path && connection.file.run === file.run
    if (connection !== undefined && isSame && connection.isCurrent()) return connection
    close()
    connection = new Connection(file, VALUE_MAX_BYTES)
    return connection
  }

  const answer = (request: ReaderRequest): ReaderReply => {
    const { id } = request
    if (request.type === 'close') {
      close()
      return { type: 'closed', id }
    }
    try {
      const { job } = request
      const open = connected(job.file)
      const result = watched(() =>
        'statements' in job ? readTogether(open, job) : open.read(job.statement, job.limits),
      )
      return { type: 'result', id, result }
    } catch (error) {
      const { reason, message } =
        error instanceof ReadFailure ? error : { reason: 'sqlite' as const, message: String(error) }
      if (reason === 'moved' || reason === 'damaged') close()
      return { type: 'failure', id, reason, message }
    }
  }

  const messages = new MessageStream<ReaderReply, ReaderRequest>(stream, (batch) => {
    let replies: ReaderReply[] = []
    let sentMs = performance.now()
    let isLate = false
    for (const request of batch) {
      const startedMs = performance.now()
      replies.push(isLate && request.type === 'read' ? { type: 'notRead', id: request.id } : answer(request))
      const nowMs = performance.now()
      isLate ||= nowMs - startedMs > SLOW_READ_MS
      if (nowMs - sentMs < ANSWER_AFTER_MS) continue
      messages.send(replies)
      replies = []
      sentMs = nowMs
    }
    if (replies.length > 0) messages.send(replies)
  })
  stream.on('close', close)
}
