import { request } from 'node:http'
import { afterEach, expect, test } from '@jest/globals'
import { type GatewayServer, serveGateway } from '../src/index.js'
import { KEY, make, post } from './support/make.js'

let server: GatewayServer | undefined

afterEach(async () => {
  await server?.close()
  server = undefined
})

/** The database that the statement of a libSQL client went to. */
const databaseAt = async (host: string, databaseDomain?: string): Promise<unknown> => {
  const { app, transport } = make(() => ({ columns: ['1'], rows: [[1]] }), { databaseDomain })
  const requests = [{ type: 'execute', stmt: { sql: 'SELECT 1' } }, { type: 'close' }]
  server = await serveGateway(app, { port: 0 })
  const url = `${server.url}/v2/pipeline`
  // Unlike `fetch`, this lets a test choose the host name.
  const status = await new Promise((resolve, reject) => {
    const sent = request(url, { method: 'POST', headers: { 'x-api-key': KEY, host } }, (answer) => {
      answer.resume().on('end', () => resolve(answer.statusCode))
    })
    sent.on('error', reject).end(JSON.stringify({ requests }))
  })
  expect(status).toBe(200)
  const [call] = transport.calls
  return call !== undefined && 'database' in call.operation ? call.operation.database : undefined
}

test.each([
  ['users.db.example.com', 'db.example.com', 'users'],
  ['Users.DB.example.com:8080', 'db.Example.com', 'users'],
  ['db.example.com', 'db.example.com', ''],
  ['users.other.example.com', 'db.example.com', ''],
  ['users.db.example.com', undefined, ''],
])('the host name %s below the domain %s is the database "%s"', async (host, domain, database) => {
  expect(await databaseAt(host, domain)).toBe(database)
})

test.each(['/db/v1/execute', '/db/v1/batch', '/db/v2/pipeline', '/db/v3/pipeline'])(
  'a URL whose last slash is missing is explained at %s',
  async (path) => {
    const { app } = make(() => ({ columns: ['1'], rows: [[1]] }))
    const response = await app.request(path, post({ requests: [] }))
    expect(response.status).toBe(400)
    expect(await response.json()).toMatchObject({ error: expect.stringContaining('must end with a slash') })
  },
)
