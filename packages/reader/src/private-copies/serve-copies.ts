import type { Duplex } from 'node:stream'
import { MessageStream } from '../process/message-stream.js'
import type { Watched } from '../process/watchdog.js'
import { type CopyReply, type CopyRequest, READY } from './messages.js'
import { PrivateCopy } from './private-copy.js'

/** Has private copies of databases, and tries on them what the parent process asks for. */
export const serveCopies = (stream: Duplex, watched: Watched): void => {
  const copies = new Map<number, PrivateCopy>()

  const answer = async (request: CopyRequest): Promise<CopyReply> => {
    const { id, copy } = request
    try {
      if (request.type === 'take') {
        copies.set(copy, await PrivateCopy.take(request.path, copy, request.foreignKeys))
        return { id, results: [] }
      }
      if (request.type === 'try') return { id, results: watched(() => copies.get(copy)?.try(request.statements)) ?? [] }
      copies.get(copy)?.close()
      copies.delete(copy)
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
