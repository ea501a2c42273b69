import { DbClusterError } from '@dbcluster/protocol'
import { createSqlPlanner } from '@dbcluster/sql'
import { beforeEach, expect, test } from '@jest/globals'
import { answerPipeline, readBaton, readPipeline, SocketSession, SqlStream } from '../src/index.js'
import { OPEN_SOCKET, SqliteExecutor } from './support/sqlite-executor.js'

const planner = createSqlPlanner()
const BUSY = new DbClusterError('SQLITE_BUSY', 'database is locked')
const UNAVAILABLE = new DbClusterError('NO_LEADER', 'there is no leader')

let executor: SqliteExecutor
let baton: string | null
const run = (sql: string) => executor.run({ sql, args: [], isRead: sql.startsWith('SELECT') })
const rows = (): unknown => (run('SELECT a FROM t') as { rows: unknown }).rows

beforeEach(() => {
  executor = new SqliteExecutor()
  baton = null
  run('CREATE TABLE t (a UNIQUE)')
})

/** One HTTP request, at a server that knows nothing but the baton. @returns `ok` or the error's code for each request */
const send = async (...given: readonly (string | object)[]): Promise<readonly string[]> => {
  const requests = given.map((one) => (typeof one === 'string' ? { type: 'execute', stmt: { sql: one } } : one))
  const stream = new SqlStream({ executor, planner }, readBaton(baton))
  const answer = (await answerPipeline(stream, readPipeline({ requests }).requests)) as {
    baton: string | null
    results: { error?: { code: string } }[]
  }
  baton = answer.baton
  return answer.results.map(({ error }) => error?.code ?? 'ok')
}

/** Lets the next call of a function of the executor fail. */
const failNext = (name: 'each' | 'together' | 'interact', error: DbClusterError): void => {
  Object.assign(executor, {
    [name]: async () => {
      Reflect.deleteProperty(executor, name)
      throw error
    },
  })
}

test.each([BUSY, UNAVAILABLE])(
  'after $code, every statement fails until ROLLBACK, also in later requests',
  async (error) => {
    await send('BEGIN', 'INSERT INTO t VALUES (1)')
    failNext('interact', error)
    expect(await send('INSERT INTO t VALUES (2)', 'INSERT INTO t VALUES (3)')).toEqual([
      error.code,
      'TRANSACTION_CLOSED',
    ])
    expect(await send('INSERT INTO t VALUES (4)', 'COMMIT', 'SELECT 1')).toEqual(Array(3).fill('TRANSACTION_CLOSED'))
    expect(await send('ROLLBACK', 'INSERT INTO t VALUES (5)')).toEqual(['ok', 'ok'])
    expect([readBaton(baton).transaction, rows()]).toEqual([undefined, [[5]]])
  },
)

test('a BEGIN that could not get its lock fails the statements of the next request', async () => {
  failNext('interact', BUSY)
  await send('BEGIN IMMEDIATE')
  expect(await send('INSERT INTO t VALUES (1)', 'INSERT INTO t VALUES (2)')).toEqual([
    'SQLITE_BUSY',
    'TRANSACTION_CLOSED',
  ])
  expect(rows()).toEqual([])
})

test('a batch that fails before its BEGIN does not leave the next statements in autocommit', async () => {
  failNext('each', UNAVAILABLE)
  const steps = ['SELECT 1', 'BEGIN'].map((sql) => ({ stmt: { sql } }))
  const sent = await send({ type: 'batch', batch: { steps } }, 'INSERT INTO t VALUES (1)', 'ROLLBACK')
  expect([sent, rows()]).toEqual([['NO_LEADER', 'TRANSACTION_CLOSED', 'ok'], []])
})

test('each statement of a script that is reported as done is applied, also if others write between two attempts', async () => {
  run('INSERT INTO t VALUES (3)')
  const together = executor.together.bind(executor)
  executor.together = (...given) => together(...given).finally(() => run('INSERT OR IGNORE INTO t VALUES (2)'))
  const sql = 'INSERT INTO t VALUES (1); INSERT INTO t VALUES (2); INSERT INTO t VALUES (3)'
  expect(await send({ type: 'sequence', sql })).toEqual(['SQLITE_CONSTRAINT'])
  expect(rows()).toEqual(expect.arrayContaining([[1]]))
})

test('a statement that a node refuses fails alone, and those before it run', async () => {
  const refusal = new DbClusterError('NONDETERMINISTIC_SQL', 'replicas would differ', { statementIndex: 1 })
  failNext('each', refusal)
  const steps = [1, 2, 3].map((n) => ({ stmt: { sql: `INSERT INTO t VALUES (${n})` } }))
  expect(await send({ type: 'batch', batch: { steps } })).toEqual(['ok'])
  failNext('together', refusal)
  const sql = [4, 5, 6].map((n) => `INSERT INTO t VALUES (${n});`).join('')
  expect(await send({ type: 'sequence', sql })).toEqual(['BLOCKED'])
  expect(rows()).toEqual([[1], [3], [4]])
})

test('a read of a script that is refused among its writes runs by itself', async () => {
  failNext('together', new DbClusterError('NONDETERMINISTIC_SQL', 'replicas would differ', { statementIndex: 1 }))
  const sql = 'INSERT INTO t VALUES (1); SELECT sqlite_version(); INSERT INTO t VALUES (2)'
  expect([await send({ type: 'sequence', sql }), rows()]).toEqual([['ok'], [[1], [2]]])
})

test('a refused statement between BEGIN and COMMIT does not hide what the batch committed before', async () => {
  const refusal = new DbClusterError('NONDETERMINISTIC_SQL', 'replicas would differ', { statementIndex: 0 })
  failNext('together', refusal)
  failNext('interact', refusal)
  const sqls = ['INSERT INTO t VALUES (1)', 'BEGIN', 'INSERT INTO t VALUES (2)', 'COMMIT', 'ROLLBACK']
  const steps = sqls.map((sql) => ({ stmt: { sql }, ...(sql === 'COMMIT' && { condition: { type: 'ok', step: 2 } }) }))
  const stream = new SqlStream({ executor, planner }, readBaton(null))
  const answer = await answerPipeline(
    stream,
    readPipeline({ requests: [{ type: 'batch', batch: { steps } }] }).requests,
  )
  const step_errors = [null, null, { code: 'BLOCKED' }, null, null]
  expect(answer).toMatchObject({ results: [{ response: { result: { step_errors } } }] })
  expect(await stream.answer({ type: 'get_autocommit' })).toMatchObject({ is_autocommit: true })
  expect(rows()).toEqual([[1]])
})

test('a stream of a socket cannot be opened again in the middle of its transaction', async () => {
  const components = { planner, executorFor: () => executor, ...OPEN_SOCKET, send: () => undefined }
  const session = new SocketSession(components, 'key')
  const execute = (sql: string) => ({ type: 'execute', stream_id: 1, stmt: { sql } })
  const open = { type: 'open_stream', stream_id: 1 }
  for (const request of [open, execute('BEGIN'), open, execute('INSERT INTO t VALUES (1)'), execute('ROLLBACK')]) {
    await session.receive(JSON.stringify({ type: 'request', request_id: 1, request }))
  }
  expect(rows()).toEqual([])
})

test('a ROLLBACK does not succeed while the commit of an earlier request may be applied', async () => {
  await send('BEGIN', 'INSERT INTO t VALUES (1)')
  failNext('interact', new DbClusterError('OUTCOME_UNKNOWN', 'the commit has begun', { details: { fate: 'inDoubt' } }))
  expect(await send('ROLLBACK')).toEqual(['OUTCOME_UNKNOWN'])
})
