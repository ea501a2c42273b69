import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterEach, describe, expect, test } from '@jest/globals'
import { createClient, type Database } from '../src/index.js'

type Behaviour = 'serves' | 'silent' | 'cuts' | { readonly code: string }

/** An HTTP server whose behaviour a test switches. */
interface Machine {
  readonly url: string
  behaviour: Behaviour
  /** The last part of the path of each request, without probes. */
  readonly seen: string[]
  probes: number
  /** Serves the requests that it got while it was silent. */
  resume(): void
  close(): Promise<void>
}

const cleanUps: (() => Promise<void>)[] = []
afterEach(() => Promise.all(cleanUps.splice(0).map((cleanUp) => cleanUp())))

const startMachine = async (name: string): Promise<Machine> => {
  const held: ServerResponse[] = []
  const result = { columns: [], rows: [], rows_affected: 1, meta: { served_by: name } }
  const server = createServer((request, response) => {
    const last = request.url?.split('/').at(-1) ?? ''
    if (last.startsWith('readyz')) machine.probes += 1
    else machine.seen.push(last)
    const { behaviour } = machine
    if (behaviour === 'silent') held.push(response)
    else if (behaviour === 'cuts') request.socket.destroy()
    else if (behaviour !== 'serves')
      response.writeHead(503).end(JSON.stringify({ error: { message: '', ...behaviour } }))
    else if (last !== 'watch') response.end(JSON.stringify(result))
    else {
      response.writeHead(200, { 'content-type': 'text/event-stream' })
      response.end(`id: ${request.headers['last-event-id'] ?? ''}${name}\ndata: ${JSON.stringify(result)}\n\n`)
    }
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const machine: Machine = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    behaviour: 'serves',
    seen: [],
    probes: 0,
    resume: () => {
      for (const response of held) response.end(JSON.stringify(result))
    },
    close: async () => {
      server.closeAllConnections()
      if (server.listening) await new Promise((resolve) => server.close(resolve))
    },
  }
  cleanUps.push(machine.close)
  return machine
}

const databaseAt = (url: string | readonly string[], send = fetch): Promise<Database> => {
  const client = createClient({ url, apiKey: 'k', fetch: send })
  cleanUps.push(() => client.close())
  return client.database('users', { open: false })
}

const startTwo = async (send = fetch): Promise<{ a: Machine; b: Machine; db: Database }> => {
  const [a, b] = [await startMachine('a'), await startMachine('b')]
  return { a, b, db: await databaseAt([a.url, b.url], send) }
}

const servedBy = async (call: Promise<{ meta: { servedBy: string } }>): Promise<string> => (await call).meta.servedBy
const soon = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, 50))
/** A browser does not say why a request failed. */
const browserFetch: typeof fetch = (...args) => fetch(...args).catch(() => Promise.reject(new TypeError('Failed')))

describe('a client with several URLs', () => {
  test('uses only the first while that is up', async () => {
    const { a, b, db } = await startTwo()
    await Promise.all([db.execute('I'), db.execute('I'), db.query('S')])
    expect([a.seen.length, a.probes, b.seen.length, b.probes]).toEqual([3, 1, 0, 0])
  })

  test('neither suspects nor leaves a node at which too many databases are waking', async () => {
    const { a, b, db } = await startTwo()
    await db.execute('I')
    a.behaviour = { code: 'DATABASE_WAKING' }
    await expect(db.execute('I')).rejects.toMatchObject({ code: 'DATABASE_WAKING' })
    a.behaviour = 'serves'
    expect([await servedBy(db.execute('I')), a.probes, b.seen]).toEqual(['a', 1, []])
  })

  test.each([
    ['Node.js', fetch],
    ['a browser', browserFetch],
  ])('in %s, sends a write past a closed port', async (_name, send) => {
    const { a, db } = await startTwo(send)
    await a.close()
    expect(await servedBy(db.execute('I'))).toBe('b')
  })

  test('sends no write to a silent machine, and returns to it when it is back', async () => {
    const { a, db } = await startTwo()
    a.behaviour = 'silent'
    expect([await servedBy(db.execute('I')), await servedBy(db.query('S')), a.seen]).toEqual(['b', 'b', []])
    a.behaviour = 'serves'
    while ((await servedBy(db.query('S'))) !== 'a') await soon()
  })

  test('moves a read, a keyed write and a live query from a machine that falls silent, but no other write', async () => {
    const { a, b, db } = await startTwo()
    const live = db.watch('S')
    await live.next()
    a.behaviour = 'silent'
    const plain = servedBy(db.execute('I'))
    const moved = [db.query('S'), db.execute('I', [], { idempotencyKey: true })].map(servedBy)
    expect([(await live.next()).value?.id, ...(await Promise.all(moved))]).toEqual(['ab', 'b', 'b'])
    a.resume()
    expect([await plain, b.seen.sort()]).toEqual(['a', ['exec', 'query', 'watch']])
  })

  test('leaves a silent machine also if each call gives up before a probe is due', async () => {
    const { a, db } = await startTwo()
    a.behaviour = 'silent'
    while ((await servedBy(db.query('S', [], { timeoutMs: 300 })).catch(({ code }) => code)) === 'TIMEOUT');
    expect(await servedBy(db.query('S'))).toBe('b')
  })

  test('never repeats a write whose connection broke, and sends the next one elsewhere', async () => {
    const { a, b, db } = await startTwo()
    // The answer of the probe is fresh, whatever the clock says.
    const cutting = await databaseAt([a.url, b.url], (url, init) => {
      if (String(url) === `${a.url}/v1/database/exec`) a.behaviour = 'cuts'
      return fetch(url, init)
    })
    await expect(cutting.execute('I')).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' })
    expect([a.seen, b.seen]).toEqual([['exec'], []])
    expect([await servedBy(cutting.execute('I')), await servedBy(db.query('S'))]).toEqual(['b', 'b'])
  })

  test.each(['SHUTTING_DOWN', 'NOT_ADMITTED', 'DATABASE_UNAVAILABLE'])('asks the next one after %s', async (code) => {
    const { a, db } = await startTwo()
    a.behaviour = { code }
    expect((await db.query('S')).meta).toMatchObject({ servedBy: 'b', attempts: 2 })
  })

  test('asks each once about a database that is unavailable', async () => {
    const { a, b, db } = await startTwo()
    a.behaviour = b.behaviour = { code: 'DATABASE_UNAVAILABLE' }
    await expect(db.query('S')).rejects.toMatchObject({ code: 'DATABASE_UNAVAILABLE' })
    expect([a.seen, b.seen]).toEqual([['query'], ['query']])
  })

  test('prefers a node that is not ready to a silent one', async () => {
    const { a, b, db } = await startTwo()
    a.behaviour = 'silent'
    b.behaviour = { code: 'DATABASE_UNAVAILABLE' }
    await expect(db.execute('I')).rejects.toMatchObject({ code: 'DATABASE_UNAVAILABLE' })
    expect(a.seen).toEqual([])
  })

  test('connects if one is ready, and names all if none is', async () => {
    const { a, b } = await startTwo()
    await a.close()
    const connect = (): Promise<void> => createClient({ url: `${a.url}, ${b.url}/`, apiKey: 'k' }).connect()
    await connect()
    await b.close()
    const message = `no answer from the gateway at ${a.url}, ${b.url}`
    await expect(connect()).rejects.toMatchObject({ code: 'NODE_UNREACHABLE', message })
  })

  test.each<[string | string[], string]>([
    [[], 'there are 0 URLs'],
    [Array.from({ length: 65 }, (_, index) => `http://n${index}`), 'there are 65 URLs'],
    [['http://a', 'b:8080'], '"b:8080" is not'],
    ['http://a,b', '"http://a,b" is not'],
  ])('refuses bad URLs (%#)', (url, text) => {
    const error = expect.objectContaining({ code: 'CONFIG_INVALID', message: expect.stringContaining(text) })
    expect(() => createClient({ url, apiKey: 'k' })).toThrow(error)
  })
})

test('a write whose open connection ends with EHOSTUNREACH may have been applied', async () => {
  const cause = { code: 'EHOSTUNREACH', syscall: 'read' }
  const db = await databaseAt('http://a', () => Promise.reject(new TypeError('fetch failed', { cause })))
  await expect(db.execute('I')).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' })
})
