import { expect, test } from '@jest/globals'
import { KEY, make, post } from './support/make.js'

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
  const result = { rows: [values], rows_read: 1, rows_written: 1, query_duration_ms: expect.any(Number) }
  expect(await response.json()).toMatchObject({ results: [{ response: { result } }] })
  expect(args).toEqual([[{ $real: 5 }, Infinity]])
})
