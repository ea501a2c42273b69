import { expect, test } from '@jest/globals'
import { createClient } from '../src/index.js'

const clientOf = (answer: (path: string) => Response) =>
  createClient({
    url: 'http://127.0.0.1:1',
    apiKey: 'key',
    fetch: async (url) => answer(new URL(String(url)).pathname),
  })

const all = async <T>(items: AsyncIterable<T>): Promise<T[]> => {
  const found: T[] = []
  for await (const item of items) found.push(item)
  return found
}

const EMPTY = { results: [], count: 0, continue_after: null }
const refusal = (code: string, status: number): Response => Response.json({ error: { code, message: '' } }, { status })

test.each([['gone'], [['gone']]])('a query over many reports the name %j that no database has', async (match) => {
  const { databases } = clientOf(() => Response.json(EMPTY))
  expect(await all(databases.query({ match } as never, 'SELECT 1'))).toMatchObject([
    { database: 'gone', error: { code: 'DATABASE_NOT_FOUND' } },
  ])
})

test.each([
  [{}, { since: ['a'] }],
  [{}, { since: { a: 'p' } }],
  [{}, { follow: 'true' }],
  [{}, { args: [1] }],
  [{ cursor: 'app_a' }, {}],
  [null, {}],
])('a feed refuses the filters %j with the options %j', (filters, options) => {
  const { databases } = clientOf(() => Response.json(EMPTY))
  expect(() => databases.changes(filters as never, options as never)).toThrow(
    expect.objectContaining({ code: 'INVALID_REQUEST' }),
  )
})

test('a change counts as handled only when the consumer requests the next one', async () => {
  const results = ['a', 'b'].map((database) => ({ database, change: 'created', position: 'p' }))
  const feed = clientOf(() => Response.json({ ...EMPTY, results })).databases.changes({})
  for await (const { database } of feed) if (database === 'b') break
  expect([...feed.positions]).toEqual([['a', 'p']])
})

test('a consumer that leaves its loop ends the request that was sent ahead', async () => {
  const signals: AbortSignal[] = []
  const fetch = async (_: unknown, { body, signal }: RequestInit = {}): Promise<Response> => {
    if (!String(body).includes('"after"')) return Response.json(EMPTY)
    signals.push(signal as AbortSignal)
    return new Promise((_, reject) => signal?.addEventListener('abort', reject))
  }
  const since = Array.from({ length: 1_001 }, (_, at) => [`d${at}`, 'p'] as const)
  const { databases } = createClient({ url: 'http://127.0.0.1:1', apiKey: 'key', fetch })
  for await (const _ of databases.changes({}, { since }).pages()) break
  expect(signals.map(({ aborted }) => aborted)).toEqual([true])
})

test('a feed that follows reports a retryable error, and ends when its signal aborts', async () => {
  const [stop, codes] = [new AbortController(), [] as string[]]
  const onRetry = ({ code }: { code: string }): void => {
    codes.push(code)
    stop.abort()
  }
  const feed = clientOf(() => refusal('RATE_LIMITED', 429)).databases.changes(
    {},
    { follow: true, signal: stop.signal, onRetry },
  )
  await expect(all(feed)).rejects.toMatchObject({ code: 'CANCELLED' })
  expect(codes).toEqual(['RATE_LIMITED'])
})
