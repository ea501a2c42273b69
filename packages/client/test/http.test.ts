import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, describe, expect, test } from '@jest/globals'
import { type Client, createClient, createClientOver, createHttpTransport } from '../src/index.js'

type Handler = (request: IncomingMessage, response: ServerResponse) => void

const servers: Server[] = []

afterEach(async () => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections()
    if (server.listening) await new Promise((resolve) => server.close(resolve))
  }
})

/** A server that answers each request by the next handler, the last one for all that follow. */
const serve = async (
  ...handlers: readonly Handler[]
): Promise<{ url: string; seen: IncomingMessage[]; server: Server }> => {
  const seen: IncomingMessage[] = []
  const server = createServer((request, response) => {
    seen.push(request)
    const handler = handlers[Math.min(seen.length, handlers.length) - 1]
    request.resume()
    request.on('end', () => handler?.(request, response))
  })
  servers.push(server)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, seen, server }
}

const answer =
  (status: number, body: unknown, headers: Readonly<Record<string, string>> = {}): Handler =>
  (_request, response) => {
    response.writeHead(status, { 'content-type': 'application/json', ...headers })
    response.end(typeof body === 'string' ? body : JSON.stringify(body))
  }

const cut: Handler = (request) => request.socket.destroy()
const opened = answer(200, { created: false, cluster_id: 'ab', meta: {} })
const rows = answer(200, { columns: [], rows: [], count: 0, meta: { served_by: 'p', duration_ms: 1 } })
const written = answer(200, { rows_affected: 1, last_insert_id: 1, meta: {} })
const page = (status: number): Handler => answer(status, '<html>', { 'content-type': 'text/html' })

const clientOf = (url: string): Client => createClient({ url, apiKey: 'dbc_k1_secret' })
const databaseOf = async (url: string) => clientOf(url).database('users')

describe('lists', () => {
  test('the iterator sends its filters with each page, and fetches a page only when it needs one', async () => {
    const { url, seen } = await serve(
      answer(200, { databases: ['a'], next_cursor: 'app_a' }),
      answer(200, { databases: ['b'], next_cursor: 'app_b' }),
    )
    for await (const name of clientOf(url).databases.iterate({ labels: { plan: 'pro' }, limit: 1, timeoutMs: 9_000 }))
      if (name === 'b') break
    expect(seen.map(({ url }) => url)).toEqual([
      '/v1/database/list?label=plan%3Dpro&limit=1',
      '/v1/database/list?label=plan%3Dpro&limit=1&cursor=app_a',
    ])
  })
})

describe('the HTTP transport', () => {
  test('sends what the gateway needs, under a prefix too', async () => {
    const { url, seen } = await serve(opened)
    await clientOf(`${url}/prefix/`).database('users')
    expect(seen[0]).toMatchObject({
      method: 'POST',
      url: '/prefix/v1/database/open',
      headers: {
        accept: 'application/vnd.dbcluster+json',
        'content-type': 'application/json',
        authorization: 'Bearer dbc_k1_secret',
        'x-request-id': expect.stringMatching(/^[0-9a-f]{32}-\d+$/),
        'x-timeout-ms': expect.stringMatching(/^\d+$/),
      },
    })
  })

  test('a connection that breaks: a read is asked again, a write is of unknown outcome', async () => {
    const { url, seen } = await serve(opened, cut, rows, cut, written)
    const db = await databaseOf(url)
    expect((await db.query('S')).meta.attempts).toBe(2)
    await expect(db.execute('I')).rejects.toMatchObject({
      code: 'OUTCOME_UNKNOWN',
      hint: expect.stringMatching(/applied/),
    })
    expect(seen).toHaveLength(4)
  })

  test('a gateway that is not there is certainly unreachable, for a write too', async () => {
    const { url, server } = await serve(opened)
    const db = await createClientOver(createHttpTransport({ url, random: () => 0 })).database('users')
    server.closeAllConnections()
    await new Promise((resolve) => server.close(resolve))
    await expect(db.query('S')).rejects.toMatchObject({ code: 'NODE_UNREACHABLE' })
    await expect(db.execute('I')).rejects.toMatchObject({ code: 'NODE_UNREACHABLE' })
    await expect(clientOf(url).connect()).rejects.toMatchObject({ code: 'NODE_UNREACHABLE' })
  })

  test('a write is sent again if it meets the timeout of an unused connection', async () => {
    const { url } = await serve(opened, answer(408, { error: { code: 'REQUEST_TOO_SLOW', message: 'late' } }), written)
    expect((await (await databaseOf(url)).execute('I')).meta.attempts).toBe(2)
  })

  test('a 503 is tried again after the wait it names, unless that is too long', async () => {
    const busy = answer(503, { error: { code: 'OVERLOADED', message: 'busy' } }, { 'retry-after': '1' })
    const { url, seen } = await serve(opened, busy, written)
    const db = await databaseOf(url)
    const startedAt = performance.now()
    expect((await db.execute('I')).meta.attempts).toBe(2)
    expect(performance.now() - startedAt).toBeGreaterThanOrEqual(990)
    const later = await serve(opened, busy)
    const impatient = await databaseOf(later.url)
    await expect(impatient.execute('I', [], { timeoutMs: 900 })).rejects.toMatchObject({ code: 'OVERLOADED' })
    expect([seen.length, later.seen.length]).toEqual([3, 2])
  })

  test.each([
    ['a page of a proxy', page(502), 'NODE_UNREACHABLE', 'OUTCOME_UNKNOWN'],
    ['a page of another server', page(404), 'INTERNAL', 'INTERNAL'],
    ['a page with 200', page(200), 'INTERNAL', 'INTERNAL'],
    ['cut JSON', answer(200, '{"rows":['), 'INTERNAL', 'INTERNAL'],
    ['an error of another shape', answer(400, { message: 'no' }), 'INTERNAL', 'INTERNAL'],
  ])('%s is no answer', async (_name, handler, read, write) => {
    const { url } = await serve(opened, handler)
    const db = await createClientOver(createHttpTransport({ url, random: () => 0 })).database('users')
    await expect(db.query('S')).rejects.toMatchObject({ code: read })
    await expect(db.execute('I')).rejects.toMatchObject({ code: write })
  })

  test('an error of the gateway keeps the request id of its header', async () => {
    const refused = answer(403, { error: { code: 'FORBIDDEN', message: 'no' } }, { 'x-request-id': 'r-9' })
    const { url } = await serve(refused)
    await expect(databaseOf(url)).rejects.toMatchObject({ code: 'FORBIDDEN', requestId: 'r-9', status: 403 })
  })

  test('an error of the network does not show the credential', async () => {
    const { url } = await serve(cut)
    const error = await clientOf(url)
      .databases.delete('users')
      .catch((thrown: unknown) => thrown)
    expect(error).toMatchObject({ code: 'OUTCOME_UNKNOWN' })
    expect(JSON.stringify(error) + String((error as Error).stack)).not.toContain('secret')
  })

  test('connecting asks whether the gateway is ready', async () => {
    const { url, seen } = await serve(
      answer(200, { status: 'ready' }),
      answer(503, { status: 'unavailable', reason: 'no node' }),
    )
    const client = clientOf(url)
    await client.connect()
    expect(seen[0]?.url).toBe('/readyz')
    await expect(client.connect()).rejects.toMatchObject({
      code: 'NODE_UNREACHABLE',
      message: expect.stringContaining('503'),
    })
  })

  test('closing ends what is under way, and later calls', async () => {
    let arrived: (() => void) | undefined
    const asked = new Promise<void>((resolve) => {
      arrived = resolve
    })
    const { url } = await serve(opened, () => arrived?.())
    const client = clientOf(url)
    const db = await client.database('users')
    const call = db.query('S').catch((thrown: unknown) => thrown)
    await asked
    await client.close()
    expect(await call).toMatchObject({ code: 'CANCELLED' })
    await expect(db.query('S')).rejects.toMatchObject({ code: 'CANCELLED' })
  })
})

describe('making a client', () => {
  const libp2p = { bootstrapPeers: ['/ip4/127.0.0.1/tcp/1/p2p/x'], networkKey: 'k', token: 't' }
  test.each<[string, unknown, string]>([
    ['no credential', { url: 'http://x' }, 'apiKey and token are not set'],
    ['an empty credential', { url: 'http://x', apiKey: '' }, 'apiKey and token are not set'],
    ['two credentials', { url: 'http://x', apiKey: 'a', token: 'b' }, 'two credentials'],
    ['a credential with a line break', { url: 'http://x', token: 'a\nb' }, 'token is not'],
    ['no url', { url: 'gateway:8080', apiKey: 'a' }, '"gateway:8080"'],
    ['another scheme', { url: 'ftp://x', apiKey: 'a' }, '"ftp://x"'],
    ['a url with a query', { url: 'http://x/?a=1', apiKey: 'a' }, '"http://x/?a=1"'],
    ['neither url nor peers', { apiKey: 'a' }, 'neither a url nor bootstrapPeers'],
    ['no peer', { ...libp2p, bootstrapPeers: [] }, 'neither a url nor bootstrapPeers'],
  ])('%s is refused', (_name, init, text) => {
    const message = expect.stringContaining(text)
    expect(() => createClient(init as never)).toThrow(expect.objectContaining({ code: 'CONFIG_INVALID', message }))
  })

  test('an environment variable that is not set compiles as a key, and the error says to set it', () => {
    const hint = expect.stringContaining('set that variable')
    expect(() => createClient({ url: 'http://x', apiKey: process.env.DBCLUSTER_NOT_SET })).toThrow(
      expect.objectContaining({ code: 'CONFIG_INVALID', hint }),
    )
  })

  test('a network key that is none shows at the first use', async () => {
    await expect(createClient(libp2p).connect()).rejects.toMatchObject({ code: 'KEY_INVALID' })
  })
})

describe('one call is one job', () => {
  const running = { transfer: `node-${'a'.repeat(32)}`, job: 'a'.repeat(32), phase: 'replicating', bytes: 1 }
  const done = { ...running, phase: 'done' }
  const refusal = (code: string, more = {}) => answer(409, { error: { code, message: code, ...more } })
  const listing = (jobs: readonly object[], unreachable: readonly string[] = []) => answer(200, { jobs, unreachable })
  const [begun, ended, gone] = [answer(200, running), answer(200, { ended: true }), refusal('TRANSFER_NOT_FOUND')]
  const failed = { state: 'failed', status: running, error: { code: 'DISK_FULL', message: 'full' } }

  // The last column counts the requests that begin the job.
  test.each<[string, readonly Handler[], string, number]>([
    ['a lost response', [cut, answer(200, done)], 'done', 2],
    ['a lost failure', [cut, refusal('NO_LEADER', { details: { job: running.job } })], 'NO_LEADER', 2],
    ['a lost refusal', [cut, refusal('CONFLICT'), listing([])], 'CONFLICT', 2],
    ['a lost response of a silent node', [cut, refusal('CONFLICT'), listing([], ['node'])], 'OUTCOME_UNKNOWN', 2],
    [
      'a failed poll of a job that is done',
      [begun, gone, ended, listing([{ state: 'done', status: done }])],
      'done',
      1,
    ],
    ['a failed poll of a job that has failed', [begun, gone, ended, listing([failed])], 'DISK_FULL', 1],
    ['a failed poll of a job whose node is gone', [begun, gone, ended, listing([], ['node'])], 'OUTCOME_UNKNOWN', 1],
  ])('with %s', async (...[, handlers, outcome, requests]) => {
    const { url } = await serve(...handlers)
    const ids: unknown[] = []
    const recording: typeof fetch = (to, init) => {
      if (String(to).endsWith('/restore')) ids.push(JSON.parse(String(init?.body)).job)
      return fetch(to, init)
    }
    const restore = createClientOver(createHttpTransport({ url, fetch: recording })).backups.restore('users', {
      replace: true,
    })
    expect(
      await restore.then(
        ({ phase }) => phase,
        ({ code }) => code,
      ),
    ).toBe(outcome)
    expect(ids).toEqual(Array(requests).fill(String(ids[0])))
  })

  test('a change of settings whose retry is refused has an unknown outcome', async () => {
    const database = await databaseOf((await serve(opened, cut, refusal('INSUFFICIENT_NODES'))).url)
    await expect(database.changeSettings({ protected: true })).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' })
  })
})

describe('an open transaction', () => {
  const step = answer(200, { transaction: 'b', results: [{ rows_affected: 1, last_insert_id: 1 }], meta: {} })
  const ended = answer(200, { results: [], meta: {} })
  const outcome = (value: string): Handler => answer(200, { outcome: value, meta: {} })
  const unknown = answer(504, { error: { code: 'OUTCOME_UNKNOWN', message: 'it timed out' } })
  const begin = async (...handlers: readonly Handler[]) => {
    const { url, seen } = await serve(opened, step, ...handlers)
    const transaction = (await databaseOf(url)).begin()
    await transaction.execute('I')
    return { transaction, paths: () => seen.slice(2).map((request) => request.url?.split('/').at(-1)) }
  }

  test('a statement without an answer fails with TIMEOUT, also at a server that says OUTCOME_UNKNOWN', async () => {
    for (const handler of [() => undefined, unknown]) {
      const { transaction } = await begin(handler)
      await expect(transaction.execute('I', [], { timeoutMs: 100 })).rejects.toMatchObject({ code: 'TIMEOUT' })
      expect(await transaction.wasCommitted()).toBe(false)
    }
  })

  test.each<[readonly Handler[], unknown, readonly string[]]>([
    [[outcome('committed')], true, ['outcome']],
    [[outcome('rolled_back')], false, ['outcome']],
    [[outcome('open'), ended, outcome('rolled_back')], false, ['outcome', 'interact', 'outcome']],
    [[outcome('open'), page(404), outcome('committed')], true, ['outcome', 'interact', 'outcome']],
    [[outcome('unknown')], 'OUTCOME_UNKNOWN', ['outcome']],
  ])('a commit is sent once, and wasCommitted() asks for its outcome: %#', async (handlers, expected, asked) => {
    const { transaction, paths } = await begin(cut, ...handlers)
    await expect(transaction.commit()).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' })
    expect(await transaction.wasCommitted().catch(({ code }) => code)).toBe(expected)
    expect(paths()).toEqual(['interact', ...asked])
  })

  test('its requests refuse an idempotency key, and it goes on', async () => {
    const { transaction, paths } = await begin(ended)
    const keyed = { idempotencyKey: 'k' } as object
    for (const call of [
      transaction.execute('I', [], keyed),
      transaction.batch(['I'], keyed),
      transaction.commit(keyed),
    ])
      await expect(call).rejects.toMatchObject({ message: expect.stringContaining('takes no idempotencyKey') })
    await transaction.commit()
    expect([await transaction.wasCommitted(), paths()]).toEqual([true, ['interact']])
  })
})

test('an idempotency key with half of a surrogate pair is refused', async () => {
  const database = await databaseOf((await serve(opened, written)).url)
  await expect(database.execute('I', [], { idempotencyKey: 'a\ud800' })).rejects.toMatchObject({
    code: 'INVALID_REQUEST',
  })
})
