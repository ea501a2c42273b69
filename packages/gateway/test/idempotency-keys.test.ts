import { expect, test } from '@jest/globals'
import { make, post } from './support/make.js'

const sql = 'INSERT INTO t VALUES (1)'
const EXEC = { database: 'users', sql }
const LIST = { database: 'users', queries: [sql] }

const send = async (path: string, body: object, header?: string) => {
  const { app, transport } = make(() => ({ results: [], rowsAffected: 1, lastInsertId: 1, columns: [], rows: [] }))
  const response = await app.request(path, post(body, header === undefined ? {} : { 'idempotency-key': header }))
  return { status: response.status, text: await response.text(), sent: transport.calls.map((one) => one.operation) }
}

test.each([
  ['exec', EXEC, 'pay-7', 'pay-7'],
  ['exec', EXEC, '"pay \\"7\\""', 'pay "7"'],
  ['exec', { ...EXEC, idempotency_key: 'pay-7' }, 'pay-7', 'pay-7'],
  ['transaction', LIST, 'pay-7', 'pay-7'],
])('the header Idempotency-Key is the key of %s %j: %s', async (path, body, header, idempotencyKey) => {
  expect(await send(`/v1/database/${path}`, body, header)).toMatchObject({ status: 200, sent: [{ idempotencyKey }] })
})

test.each([
  ['/v1/database/exec', { ...EXEC, idempotency_key: 'other' }, 'pay-7', 'differ'],
  ['/v1/database/exec', EXEC, '', 'ASCII'],
  ['/v1/database/exec', EXEC, 'k'.repeat(257), 'ASCII'],
  ['/v1/database/exec', EXEC, 'schlüssel', 'ASCII'],
  ['/v1/database/exec', { ...EXEC, idempotency_key: 'a\ud800' }, undefined, 'surrogate'],
  ['/v1/database/transaction', { ...LIST, idempotency_key: 'a\udfff' }, undefined, 'surrogate'],
  ['/v1/database/batch', LIST, 'pay-7', 'takes no Idempotency-Key'],
  ['/v1/database/interact', { ...LIST, end: 'commit' }, 'pay-7', 'takes no Idempotency-Key'],
])('a key that would not protect the write is refused: %s %j %s', async (path, body, header, reason) => {
  expect(await send(path, body, header)).toEqual({ status: 400, text: expect.stringContaining(reason), sent: [] })
})

const pipeline = (sql: string) => ({ requests: [{ type: 'execute', stmt: { sql } }] })

test('a write of a libSQL client fails with the header, and is not sent', async () => {
  const { text, sent } = await send('/db/users/v2/pipeline', pipeline(sql), 'pay-7')
  expect([text, sent]).toEqual([expect.stringMatching(/"type":"error".*takes no Idempotency-Key/), []])
})

test.each([
  ['/v1/database/query', { database: 'users', sql: 'SELECT 1' }],
  ['/v1/database/batch', { database: 'users', queries: ['SELECT 1', 'SELECT 2'] }],
  ['/v1/database/interact', { database: 'users', queries: ['SELECT 1'] }],
  ['/db/users/v2/pipeline', pipeline('SELECT 1')],
])('reads ignore the header: %s', async (path, body) => {
  const { sent } = await send(path, body, 'pay-7')
  expect(sent).toEqual([expect.not.objectContaining({ idempotencyKey: expect.anything() })])
})
