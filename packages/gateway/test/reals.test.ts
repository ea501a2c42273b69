import { createClient, createHttpTransport } from '@dbcluster/client'
import type { RawRequest } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { createGateway, serveGateway } from '../src/index.js'
import { RAW_FORMS } from '../src/raw-forms.js'
import { createMemoryLogger, KEY, make, post } from './support/make.js'
import { RecordingTransport } from './support/recording-transport.js'

const WRITTEN = { rowsAffected: 1, lastInsertId: 0 }

/** A gateway whose node gives this result, and the arguments that reach the node. */
const answering = (result: object) => {
  const args: unknown[] = []
  const { app } = make((operation) => {
    if ('statement' in operation) args.push(operation.statement.args)
    return result
  })
  return { app, args }
}

test('arguments may be infinite, whole reals, and doubles that are written without an exponent', async () => {
  const { app, args } = answering(WRITTEN)
  const given = '{"$real":"-Infinity"},{"$real":"5"},{"$real":"-0"},100000000000000000000,-12345678901234567000,5e-324'
  await app.request('/v1/database/exec', post(`{"database":"users","sql":"x","args":[${given}]}`))
  expect(args).toEqual([[-Infinity, { $real: 5 }, -0, 1e20, -12345678901234567000, 5e-324]])
})

test.each([
  [
    '[4.0, 4, 4.5, 4e0, -40E-1, 1e+2, 0.0, -0.0, -0]',
    [{ $real: 4 }, 4, 4.5, { $real: 4 }, { $real: -4 }, { $real: 100 }, { $real: 0 }, -0, 0],
  ],
  [
    '[9007199254740991.0,9007199254740993,1e18,1.00000000000000000001]',
    [{ $real: 2 ** 53 - 1 }, 2n ** 53n + 1n, 1e18, { $real: 1 }],
  ],
  [
    '{"args":4.0,"b":"\\"args\\":[4.0]","c":{"$int":"4"},"d":\n4.0\n}',
    { args: { $real: 4 }, b: '"args":[4.0]', c: 4, d: { $real: 4 } },
  ],
])('a number with a fraction or an exponent is a REAL: %s', async (given, expected) => {
  const { app, args } = answering(WRITTEN)
  await app.request('/v1/database/exec', post(`{"database":"users","sql":"x","args":${given}}`))
  await app.request('/v1/database/exec', post(`{"\\u0061rgs" : ${given},"database":"users","sql":"x"}`))
  expect(args).toEqual([expected, expected])
})

test('that holds in each statement of a request, and other fields take 4.0 as 4', async () => {
  const { app, transport } = make(() => ({ results: [], databases: [] }))
  await app.request(
    '/v1/database/transaction',
    post('{"database":"users","queries":[{"sql":"x","args":[1.0]},"y",{"sql":"z","args":{"a":2.0}}]}'),
  )
  await app.request('/v1/databases/query', post('{"match":["*"],"sql":"x","args":[3.0],"limit":4.0}'))
  expect(transport.calls.map(({ operation }) => operation)).toMatchObject([
    { statements: [{ args: [{ $real: 1 }] }, {}, { args: { a: { $real: 2 } } }] },
    { statement: { args: [{ $real: 3 }] }, limit: 4 },
  ])
})

test.each(['04.0', '4.', '4.0.0', '4e', '+4.0'])('%s is no JSON', async (number) => {
  const response = await answering(WRITTEN).app.request('/v1/database/exec', post(`{"args":[1.0,${number}]}`))
  expect(await response.json()).toMatchObject({ error: { code: 'INVALID_JSON' } })
})

test('a forwarded body keeps its REALs, whichever of the two nodes is of an earlier release', async () => {
  const { app, transport } = make(() => WRITTEN)
  Object.assign(transport, { takesRaw: true })
  const body = '{"database":"users","sql":"x","args":[4.0]}'
  await app.request('/v1/database/exec', post(body))
  const { raw } = (transport.calls[0]?.options ?? {}) as { raw: Pick<RawRequest, 'body'> }
  expect(JSON.parse(raw.body).args).toEqual([{ $real: '4.0' }])
  for (const sent of [body, raw.body])
    expect(RAW_FORMS.plain.read(sent, { op: 'execute', database: 'users' })).toMatchObject({
      statement: { args: [{ $real: 4 }] },
    })
})

test('the HTTP transport of the SDK sends a whole REAL on', async () => {
  const transport = new RecordingTransport(() => WRITTEN)
  const server = await serveGateway(createGateway()({ transport, logger: createMemoryLogger().logger }), { port: 0 })
  const client = createHttpTransport({ url: server.url })
  const operation = {
    op: 'execute',
    database: 'users',
    statement: { sql: 'x', args: [{ $real: -4 }, '{"$real":4}'] },
  } as const
  try {
    await client.call(operation as never, { credential: KEY, requestId: 'r', timeoutMs: 60_000 })
    expect(transport.calls[0]?.operation).toMatchObject(operation)
  } finally {
    await client.close()
    await server.close()
  }
})

test('a statement of a list can ask which whole numbers are REALs, through the SDK', async () => {
  const typed = { types: ['REAL', null], reals: [0] }
  const transport = new RecordingTransport(() => ({
    results: [{ ...WRITTEN, columns: ['a', 'b'], rows: [[1, 1]], ...typed }],
    transaction: 't',
  }))
  const server = await serveGateway(createGateway()({ transport, logger: createMemoryLogger().logger }), { port: 0 })
  const client = createClient({ url: server.url, apiKey: KEY })
  const statements = [{ sql: 'x', types: true }]
  try {
    const db = await client.database('users', { open: false })
    const lists = [
      (await db.batch(statements)).results,
      (await db.transaction(statements)).results,
      await db.begin().batch(statements),
    ]
    expect(lists).toMatchObject([[typed], [typed], [typed]])
    expect(transport.calls.map(({ operation }) => operation)).toMatchObject([
      { statements },
      { statements },
      { statements },
    ])
  } finally {
    await client.close()
    await server.close()
  }
})

test.each(['12345678901234567891', '100000000000000000001'])(
  '%s is refused, because it would lose digits',
  async (digits) => {
    const response = await answering(WRITTEN).app.request(
      '/v1/database/exec',
      post(`{"database":"users","sql":"x","args":[${digits}]}`),
    )
    expect(await response.json()).toMatchObject({ error: { code: 'INVALID_VALUE' } })
  },
)

test.each([
  ['application/json', '"rows":[[{"$real":"-Infinity"},-0.0,"1e999"]]'],
  // The SDKs of all releases read this.
  ['application/vnd.dbcluster+json', '"rows":[[-1e999,-0.0,"1e999"]]'],
])('a result in %s has infinities and -0', async (accept, expected) => {
  const columns = ['a', 'b', 'c']
  const asJson = { columns, count: 1, rows: '[[-1e999,-0.0,"1e999"]]', objects: '[{"a":-1e999,"b":-0.0,"c":"1e999"}]' }
  const results = { query: asJson, exec: { ...WRITTEN, columns, rows: [[-Infinity, -0, '1e999']] } }
  for (const [path, result] of Object.entries(results)) {
    const response = await answering(result).app.request(
      `/v1/database/${path}`,
      post({ database: 'users', sql: 'x' }, { accept }),
    )
    expect(await response.text()).toContain(expected)
  }
})

test('a libSQL client sends and gets floats as floats', async () => {
  const text = '{"type":"float","value":"1"}'
  const rows = [[2, 2, Infinity, -0, text]]
  const { app, args } = answering({ ...WRITTEN, columns: [...'abcde'], types: ['REAL'], reals: [1], rows })
  const stmt =
    '{"sql":"DELETE FROM t RETURNING ?, ?","args":[{"type":"float","value":5},{"type":"float","value":1e999}]}'
  const body = `{"requests":[{"type":"execute","stmt":${stmt}}]}`
  const response = await app.request('/db/users/v2/pipeline', post(body, { authorization: `Bearer ${KEY}` }))
  const values = [
    { type: 'integer', value: '2' },
    ...[2, Infinity, -0].map((value) => ({ type: 'float', value })),
    { type: 'text', value: text },
  ]
  const result = { rows: [values], affected_row_count: 1, query_duration_ms: expect.any(Number) }
  const answer = await response.text()
  expect(JSON.parse(answer)).toMatchObject({ results: [{ response: { result } }] })
  // SQLite does not count the rows that a statement visits, so any figure would be wrong.
  expect(answer).not.toMatch(/rows_read|rows_written/)
  expect(args).toEqual([[{ $real: 5 }, Infinity]])
})
