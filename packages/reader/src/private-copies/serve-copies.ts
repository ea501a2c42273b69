import type { Duplex } from 'node:stream'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { MessageStream } from '../process/message-stream.js'
import type { Watched } from '../process/watchdog.js'
import { type CopyReply, type CopyRequest, READY } from './messages.js'
import { PrivateCopy } from './private-copy.js'

/**
 * The binding keeps the memory of a closed database until its statements are collected as garbage. V8 does not know how much that is.
 */
const COLLECT_AFTER = 16

/** Has private copies of databases, and tries on them what the parent process asks for. */
export const serveCopies = (stream: Duplex, watched: Watched): void => {
  setFlagsFromString('--expose-gc')
  const collectGarbage = runInNewContext('gc') as () => void
  const copies = new Map<number, PrivateCopy>()
  let closed = 0

  const close = (copy: number): void => {
    copies.get(copy)?.close()
    copies.delete(copy)
    closed += 1
    if (closed % COLLECT_AFTER === 0) collectGarbage()
  }

  const answer = async (request: CopyRequest): Promise<CopyReply> => {
    const { id, copy } = request
    try {
      if (request.type === 'take') {
        copies.set(copy, await PrivateCopy.take(request.path, copy, request.foreignKeys))
        return { id, results: [] }
      }
      if (request.type === 'try') return { id, results: watched(() => copies.get(copy)?.try(request.statements)) ?? [] }
      close(copy)
      return { id, results: [] }
    } catch {
      // The node then asks rqlited, and the caller gets the error of rqlited.
      return { id }
    }
  }

  const messages = new MessageStream<CopyReply, CopyRequest>(stream, (batch) => {
    for (const request of batch) void answer(request).then((reply) => messages.send([reply]))
  })
  messages.send([READY])
}
