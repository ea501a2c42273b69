import { DbClusterError, type Operation } from '@dbcluster/protocol'
import { describe, expect, test } from '@jest/globals'
import { make, post } from './support/make.js'

const WRITTEN = { rowsAffected: 1, lastInsertId: 1 }
const CREDIT = 'UPDATE accounts SET amount = amount + 30'
const never = (): Promise<never> => new Promise(() => undefined)
const commits = (operation: Operation): boolean => operation.op === 'interact' && operation.end === 'commit'

describe('a request that gets no answer', () => {
  test.each([
    [{ queries: [CREDIT] }, 'TIMEOUT'],
    [{ transaction: 'a', queries: [CREDIT] }, 'TIMEOUT'],
    [{ transaction: 'a', queries: [], end: 'rollback' }, 'TIMEOUT'],
    [{ transaction: 'a', queries: [CREDIT], end: 'commit' }, 'TIMEOUT'],
    [{ transaction: 'a', queries: [], end: 'commit' }, 'OUTCOME_UNKNOWN'],
    [{ queries: [CREDIT], end: 'commit' }, 'OUTCOME_UNKNOWN'],
  ])('%j fails with %s', async (body, code) => {
    const { app, transport } = make(never, { transactionTimeoutMs: 20 })
    const response = await app.request('/v1/database/interact', post({ database: 'users', ...body }))
    expect(await response.json()).toMatchObject({ error: { code } })
    expect(transport.calls.map(({ operation }) => commits(operation))).toEqual([code === 'OUTCOME_UNKNOWN'])
  })
})

describe('a commit follows its statements when they have arrived', () => {
  const request = async (commit: () => unknown, statements: object = { results: [WRITTEN] }) => {
    const { app, transport } = make((operation) =>
      commits(operation) ? commit() : { transaction: 'b', ...statements },
    )
    const body = { database: 'users', transaction: 'a', queries: [CREDIT], end: 'commit' }
    const answer = await (await app.request('/v1/database/interact', post(body))).json()
    return { answer, sent: transport.calls.map(({ operation }) => operation) }
  }
  const results = [{ rows_affected: 1, last_insert_id: 1 }]

  test('and the response is that of one request', async () => {
    const { answer, sent } = await request(() => ({ results: [] }))
    expect(answer).toEqual({ results })
    expect(sent).toMatchObject([{ transaction: 'a' }, { transaction: 'b', statements: [], end: 'commit' }])
  })

  test('unless one of them has failed', async () => {
    const failure = { code: 'SQL_ERROR', message: 'no such table', statement_index: 0 }
    const { answer, sent } = await request(() => ({ results: [] }), { results: [], failure })
    expect([answer, sent.length]).toMatchObject([{ transaction: 'b', failure }, 1])
  })

  test('a refusal of the commit does not claim that the statements have not run', async () => {
    const { answer } = await request(() => Promise.reject(new DbClusterError('FORBIDDEN', 'not now')))
    expect(answer).toMatchObject({ transaction: 'b', results, failure: { code: 'FORBIDDEN', statement_index: 1 } })
  })
})

test('the question for the outcome is no commit', async () => {
  const { app, transport } = make(() => ({ outcome: 'committed' }))
  const response = await app.request('/v1/database/outcome', post({ database: 'users', transaction: 'a' }))
  expect(await response.json()).toEqual({ outcome: 'committed' })
  expect(transport.calls).toMatchObject([{ operation: { op: 'outcome', database: 'users', transaction: 'a' } }])
})
