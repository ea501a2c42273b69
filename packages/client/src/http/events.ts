import { type ErrorBody, fromErrorBody, LIMITS } from '@dbcluster/protocol/client'
import type { TransportAnswer } from '../transport.js'
import { type Json, readMeta, readRows } from './read.js'

/** A connection that has missed two comments is dead, even if nobody has closed it. */
const SILENCE_MS = 2 * LIMITS.streamKeepAliveMs + 10_000

/** Sends a request whose response may wait for minutes, and reads all of it. It fails like a lost connection if the server falls silent. */
export const fetchEvents = async (
  send: typeof fetch,
  url: string,
  init: RequestInit & { readonly signal: AbortSignal },
): Promise<readonly [Response, string]> => {
  const controller = new AbortController()
  const abort = (): void => controller.abort()
  init.signal.addEventListener('abort', abort)
  let timer = setTimeout(abort, SILENCE_MS)
  try {
    const response = await send(url, { ...init, signal: controller.signal })
    const [reader, decoder] = [response.body?.getReader(), new TextDecoder()]
    let text = ''
    for (let part = await reader?.read(); part?.done === false; part = await reader?.read()) {
      text += decoder.decode(part.value, { stream: true })
      clearTimeout(timer)
      timer = setTimeout(abort, SILENCE_MS)
    }
    return [response, text]
  } finally {
    clearTimeout(timer)
  }
}

/** The answer in a response with at most one event. @throws DbClusterError that of an error event */
export const readEvent = (text: string, attempt: number): TransportAnswer<'watch'> => {
  const [, field, id = '', data = '{}'] = /(?:^|\n)(id|event): ([^\n]*)\ndata: ([^\n]*)\n\n/.exec(text) ?? []
  const answer = JSON.parse(data) as Json
  if (field === 'event') throw fromErrorBody(answer.error as ErrorBody)
  return { result: field ? { change: { id, result: readRows(answer) } } : {}, meta: readMeta(answer, attempt) }
}
