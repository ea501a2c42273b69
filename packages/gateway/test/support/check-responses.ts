import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { appendFileSync } from 'node:fs'
import type { ClientRequest, IncomingMessage } from 'node:http'
import { afterAll, afterEach, expect } from '@jest/globals'
import { createOpenApi } from '../../src/site/openapi.js'
import { isJson, ResponseChecker, type SeenResponse } from './response-checker.js'

const HTTP_RESPONSES = 'http.client.response.finish'
/** Of one test. A test with many requests would repeat a mismatch for each. */
const MISMATCHES_MAX = 10

/** Takes the head of a response. @returns what takes its body, if that is checked too */
type Observe = (url: URL, head: Omit<SeenResponse, 'path' | 'text'>) => ((text: string) => void) | undefined

/**
 * Compares each response that `fetch` or `node:http` gets with the OpenAPI document, and fails the test after a mismatch. It reads no
 * body on its own, so that tests of slow clients work. If DBCLUSTER_OPENAPI_LOG names a file, mismatches go there and fail nothing.
 * Call it once, from a setup file of jest.
 * @param isChecked whether the server at an origin is of this release
 */
export const checkResponses = (isChecked: (origin: string) => boolean): void => {
  const mismatches = new Set<string>()
  let checker: ResponseChecker | undefined
  const fits = (seen: SeenResponse): boolean => {
    checker ??= new ResponseChecker(createOpenApi(''))
    const mismatch = checker.mismatchOf(seen)
    if (mismatch !== undefined && mismatches.size < MISMATCHES_MAX) mismatches.add(mismatch)
    return mismatch === undefined
  }
  const observe: Observe = ({ origin, pathname: path }, head) => {
    if (!isChecked(origin) || !fits({ path, ...head }) || !isJson(head.contentType)) return undefined
    return (text) => void fits({ path, text, ...head })
  }
  const report = (): void => {
    const found = [...mismatches]
    mismatches.clear()
    if (found.length === 0) return
    const file = process.env.DBCLUSTER_OPENAPI_LOG
    if (!file) throw new Error(`responses differ from the OpenAPI document:\n${found.join('\n')}`)
    appendFileSync(file, found.map((one) => `${one} (${expect.getState().currentTestName})\n`).join(''))
  }
  const onResponse = (message: unknown): void => observeHttp(message as Exchange, observe)
  globalThis.fetch = observingFetch(globalThis.fetch, observe)
  subscribe(HTTP_RESPONSES, onResponse)
  afterEach(report)
  afterAll(() => {
    unsubscribe(HTTP_RESPONSES, onResponse)
    report()
  })
}

const observingFetch =
  (send: typeof fetch, observe: Observe): typeof fetch =>
  async (input, init) => {
    const response = await send(input, init)
    const method = (init?.method ?? (input as Partial<Request>).method ?? 'GET').toUpperCase()
    const contentType = response.headers.get('content-type') ?? undefined
    const onText = observe(new URL(response.url), { method, status: response.status, contentType })
    if (onText === undefined) return response
    const read = response.text.bind(response)
    const text = async (): Promise<string> => {
      const body = await read()
      onText(body)
      return body
    }
    return Object.assign(response, { text, json: async () => JSON.parse(await text()) })
  }

interface Exchange {
  readonly request: ClientRequest
  readonly response: IncomingMessage
}

/** A listener for `data` would make the stream flow, so this copies what the parser pushes. */
const observeHttp = ({ request, response }: Exchange, observe: Observe): void => {
  const { remoteAddress, remotePort } = response.socket
  const url = `${request.protocol}//${remoteAddress}:${remotePort}${request.path}`
  const head = { method: request.method, status: response.statusCode ?? 0 }
  const contentType = response.headers['content-type']
  const onText = URL.canParse(url) ? observe(new URL(url), { contentType, ...head }) : undefined
  if (onText === undefined) return
  const chunks: Buffer[] = []
  const push = response.push.bind(response)
  response.push = (chunk: Buffer | null, encoding) => {
    if (chunk !== null) chunks.push(chunk)
    else if (response.complete) onText(Buffer.concat(chunks).toString())
    return push(chunk, encoding)
  }
}
