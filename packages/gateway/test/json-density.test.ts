import { DbClusterError, LIMITS } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import { checkDensity } from '../src/request/json-density.js'
import { make, post } from './support/make.js'

const listOf = (item: string) => `[${Array(100_000).fill(item)}]`
const PATHS = ['/v1/database/query', '/db/users/v2/pipeline']

test.each(PATHS)('%s refuses a flood of empty objects before it parses them', async (path) => {
  const { app, transport } = make()
  const response = await app.request(path, post(`${listOf('{}')} and no JSON`))
  expect([response.status, transport.calls]).toEqual([413, []])
})

test.each(PATHS)('%s parses many values only for a known credential', async (path) => {
  const { app, transport } = make(() => Promise.reject(new DbClusterError('UNAUTHENTICATED', 'unknown key')))
  const response = await app.request(path, post(`${listOf('{"$real":1}')} and no JSON`))
  expect([response.status, transport.calls.map(({ operation }) => operation.op)]).toEqual([401, ['whoami']])
})

test('a document inside a string counts as one value', () => {
  expect(checkDensity(JSON.stringify({ args: [listOf('{"":"\\\\"}'), listOf('{}')] }), 'api')).toBe(false)
})

test('a body with more values than a request may have arguments is refused before it is parsed', async () => {
  const { app, transport } = make()
  const response = await app.request(PATHS[0] as string, post(`[${Array(4).fill(listOf('0.0'))}] and no JSON`))
  expect([response.status, transport.calls]).toEqual([413, []])
})

test('a libSQL request with too many steps is refused', async () => {
  const steps = Array(LIMITS.libsqlSteps + 1).fill({ stmt: { sql: 'x' } })
  const response = await make().app.request('/db/users/v1/batch', post(JSON.stringify({ batch: { steps } })))
  expect(response.status).toBe(413)
})

test('many arguments keep their exact values', async () => {
  const { app, transport } = make()
  const query = `{"sql":"x","args":[${Array(5_000).fill('4.0,9007199254740993,1000000000000000,100000000000000000000')}]}`
  await app.request('/v1/database/batch', post(`{"database":"users","queries":[${Array(3).fill(query)}]}`))
  const args = Array(5_000)
    .fill([{ $real: 4 }, 9007199254740993n, 1e15, 1e20])
    .flat()
  expect(transport.calls.at(-1)?.operation).toMatchObject({ statements: Array(3).fill({ sql: 'x', args }) })
})

describe('a result that is written in slices', () => {
  const rows = Array.from({ length: 4_000 }, (_, at) => [at, `"${at}`, null])
  const result = { rowsAffected: 0, lastInsertId: 0, columns: ['a', 'b', 'c'], rows }
  const results = [result, { ...result, rows: [] }, { ...result, rows: rows.slice(0, 1) }]
  const ask = async (path: string, body: object, answer: object): Promise<string> =>
    (await make(async () => answer).app.request(path, post(JSON.stringify(body)))).text()

  test('has all rows in the HTTP API', async () => {
    const fieldsOf = (one: typeof result) => ({ rows: one.rows, items: one.rows.map(([a, b, c]) => ({ a, b, c })) })
    const batch = await ask('/v1/database/batch', { database: 'users', queries: ['x'] }, { results })
    expect(JSON.parse(batch).results).toMatchObject(results.map(fieldsOf))
    const text = { columns: result.columns, count: rows.length, rows: JSON.stringify(rows) }
    const query = await ask('/v1/database/query', { database: 'users', sql: 'x' }, text)
    expect(JSON.parse(query)).toMatchObject({ count: rows.length, ...fieldsOf(result) })
  })

  test('has all rows in libSQL', async () => {
    const batch = { steps: Array(3).fill({ stmt: { sql: 'SELECT 1' } }) }
    const rowOf = ([a, b]: readonly unknown[]) => [
      { type: 'integer', value: `${a}` },
      { type: 'text', value: b },
      { type: 'null' },
    ]
    const expected = results.map((one) => ({ rows: one.rows.map(rowOf) }))
    expect(JSON.parse(await ask('/db/users/v1/batch', { batch }, { results })).result.step_results).toMatchObject(
      expected,
    )
    const lines = (await ask('/db/users/v3/cursor', { batch }, { results })).trim().split('\n')
    expect(lines.map((line) => JSON.parse(line).row).filter(Boolean)).toEqual(expected.flatMap((one) => one.rows))
  })
})
