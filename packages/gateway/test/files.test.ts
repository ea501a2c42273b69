import { DbClusterError, LIMITS, type Operation } from '@dbcluster/protocol'
import { afterEach, expect, test } from '@jest/globals'
import { type GatewayServer, serveGateway } from '../src/index.js'
import { KEY, make } from './support/make.js'

const TRANSFER = `12D3node-${'a'.repeat(32)}`
const EXPORT = '/v1/database/export?database=users'
const headers = { 'x-api-key': KEY }

let server: GatewayServer | undefined

afterEach(async () => {
  await server?.close()
  server = undefined
})

/** Simulates nodes that export this file after one poll. */
const exporting =
  (file: Uint8Array) =>
  (operation: Operation): unknown => {
    switch (operation.op) {
      case 'export':
        return { transfer: TRANSFER, phase: 'copying', bytes: null }
      case 'transfer':
        return { transfer: TRANSFER, phase: 'ready', bytes: file.length }
      case 'readPart':
        return { bytes: file.subarray(operation.at, operation.at + LIMITS.partBytes) }
      default:
        return { ended: true }
    }
  }

const start = async (answer: (operation: Operation) => unknown) => {
  const made = make(answer)
  server = await serveGateway(made.app, { port: 0 })
  const ended = (): Promise<void> =>
    new Promise((resolve) => {
      const { answer } = made.transport
      made.transport.answer = (operation, options) => {
        if (operation.op === 'endTransfer') resolve()
        return answer(operation, options)
      }
    })
  return { ...made, url: server.url, ended }
}

test('an export is a download with a name and a length, and its transfer ends with it', async () => {
  const file = Uint8Array.from({ length: 2 * LIMITS.partBytes + 5 }, (_, at) => at % 251)
  const { url, ended } = await start(exporting(file))
  const end = ended()
  const response = await fetch(`${url}${EXPORT}`, { headers })
  expect([response.status, response.headers.get('content-type'), response.headers.get('content-length')]).toEqual([
    200,
    'application/vnd.sqlite3',
    String(file.length),
  ])
  expect(response.headers.get('content-disposition')).toMatch(/^attachment; filename="users-\d{8}T\d{6}Z\.sqlite"$/)
  expect(Buffer.compare(Buffer.from(await response.arrayBuffer()), file)).toBe(0)
  await end
})

test('an export that fails while it is sent does not look complete', async () => {
  const file = new Uint8Array(8 * LIMITS.partBytes)
  const answer = exporting(file)
  const { url, lines } = await start((operation) => {
    if (operation.op !== 'readPart' || operation.at < 5 * LIMITS.partBytes) return answer(operation)
    throw new DbClusterError('TRANSFER_NOT_FOUND', 'it was ended')
  })
  const response = await fetch(`${url}${EXPORT}`, { headers })
  expect(response.status).toBe(200)
  await expect(response.arrayBuffer()).rejects.toThrow()
  expect(lines).toContainEqual(expect.objectContaining({ level: 'warn' }))
})

test('a client that goes away ends the export', async () => {
  const { url, ended } = await start(exporting(new Uint8Array(64 * LIMITS.partBytes)))
  const end = ended()
  const gone = new AbortController()
  const response = await fetch(`${url}${EXPORT}`, { headers, signal: gone.signal })
  await response.body?.getReader().read()
  gone.abort()
  await end
})

test('HEAD gives the length of an export, and ends its transfer', async () => {
  const { url, ended } = await start(exporting(new Uint8Array(64 * LIMITS.partBytes)))
  const end = ended()
  const response = await fetch(`${url}${EXPORT}`, { method: 'HEAD', headers })
  expect([response.status, response.headers.get('content-length')]).toEqual([200, String(64 * LIMITS.partBytes)])
  await end
})

test('what is wrong with a request is said before anything begins', async () => {
  const { url, transport } = await start(() => ({}))
  const codes = ['', '&format=xml', '&tabel=users', '&format=csv&format=sql'].map(async (more) => {
    const response = await fetch(`${url}/v1/database/export${more === '' ? '' : `?database=users${more}`}`, { headers })
    return [response.status, ((await response.json()) as { error: { code: string } }).error.code]
  })
  expect(await Promise.all(codes)).toEqual(codes.map(() => [400, 'INVALID_REQUEST']))
  expect(transport.calls).toEqual([])
})
