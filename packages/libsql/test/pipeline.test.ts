import { DbClusterError } from '@dbcluster/protocol'
import { createSqlPlanner } from '@dbcluster/sql'
import { describe, expect, test } from '@jest/globals'
import { answerPipeline, readBaton, readPipeline, SqlStream } from '../src/index.js'
import { readArguments } from '../src/values.js'
import { SqliteExecutor } from './support/sqlite-executor.js'

interface Answer {
  readonly results: readonly {
    readonly response?: Readonly<Record<string, unknown>>
    readonly error?: Readonly<Record<string, unknown>>
  }[]
}

const open = () => {
  const executor = new SqliteExecutor()
  const stream = new SqlStream({ executor, planner: createSqlPlanner() })
  const send = async (...requests: readonly unknown[]): Promise<Answer> =>
    (await answerPipeline(stream, readPipeline({ requests }).requests)) as Answer
  return { executor, send }
}

const execute = (sql: string, more: object = {}) => ({ type: 'execute', stmt: { sql, ...more } })
const ok = (step: number) => ({ type: 'ok', step })
const not = (cond: object) => ({ type: 'not', cond })
const step = (sql: string, condition?: object) => ({ stmt: { sql }, condition })
const batch = (...steps: readonly object[]) => ({ type: 'batch', batch: { steps } })

/** What became of each step of a batch. */
const fates = (answer: Answer, at = 0): readonly string[] => {
  const result = answer.results[at]?.response?.result as { step_results: unknown[]; step_errors: unknown[] }
  return result.step_results.map((given, index) =>
    given !== null ? 'ok' : result.step_errors[index] !== null ? 'failed' : 'skipped',
  )
}

const rowsOf = (answer: Answer): unknown => {
  const result = answer.results.at(-1)?.response?.result as { readonly rows: { readonly value?: string }[][] }
  return result.rows.map((row) => row.map(({ value }) => value))
}

describe('statements travel together', () => {
  const insert = 'INSERT INTO t VALUES (1)'
  const begun = [step('BEGIN'), step(insert, ok(0)), step(insert, ok(1)), step('COMMIT', ok(2))]
  test.each([
    ['those of a transaction', [...begun, step('ROLLBACK', not(ok(3)))], ['together 2'], 2],
    ['those that nothing depends on', [step(insert), step(insert), step(insert)], ['each 3'], 3],
    ['those that follow each other', [step(insert), step(insert, ok(0)), step(insert, ok(1))], ['together 3'], 3],
    ['a transaction and what comes after', [...begun, step(insert), step(insert)], ['together 2', 'each 2'], 4],
    ['nothing', [step('BEGIN'), step('COMMIT')], [], 0],
  ] as const)('%s', async (_, steps, requests, rows) => {
    const { executor, send } = open()
    await send(execute('CREATE TABLE t (a)'))
    executor.requests.length = 0
    expect(new Set(fates(await send(batch(...steps))))).toEqual(
      new Set(
        steps.some(({ condition }) => condition !== undefined && 'cond' in condition) ? ['ok', 'skipped'] : ['ok'],
      ),
    )
    expect(executor.requests).toEqual(requests)
    expect(rowsOf(await send(execute('SELECT count(*) FROM t')))).toEqual([[String(rows)]])
  })
})

test('a transaction that fails leaves nothing, and tells what each step did', async () => {
  const { send } = open()
  await send(execute('CREATE TABLE t (a UNIQUE)'))
  const answer = await send(
    batch(
      step('BEGIN'),
      step('INSERT INTO t VALUES (1)', ok(0)),
      step('INSERT INTO t VALUES (1)', ok(1)),
      step('COMMIT', ok(2)),
      step('ROLLBACK', not(ok(3))),
      step('SELECT 1', { type: 'is_autocommit' }),
    ),
  )
  expect(fates(answer)).toEqual(['ok', 'ok', 'failed', 'skipped', 'ok', 'ok'])
  expect(rowsOf(await send(execute('SELECT a FROM t')))).toEqual([])
})

test('a script keeps what came before the statement that failed', async () => {
  const { send } = open()
  const sql = 'CREATE TABLE t (a UNIQUE); INSERT INTO t VALUES (1); INSERT INTO t VALUES (1); INSERT INTO t VALUES (2)'
  const { results } = await send({ type: 'sequence', sql })
  expect(results[0]?.error).toEqual({
    message: 'UNIQUE constraint failed: t.a',
    code: 'SQLITE_CONSTRAINT',
    extended_code: 'SQLITE_CONSTRAINT_UNIQUE',
  })
  expect(rowsOf(await send(execute('SELECT a FROM t')))).toEqual([['1']])
})

test('"error" means "not ok": it also holds for a step that was skipped', async () => {
  const { send } = open()
  const never = { type: 'or', conds: [] }
  const answer = await send(batch(step('SELECT 1', never), step('SELECT 2', { type: 'error', step: 0 })))
  expect(fates(answer)).toEqual(['skipped', 'ok'])
})

test('a text that was stored runs by its number, until it is closed', async () => {
  const { send } = open()
  const byNumber = { type: 'execute', stmt: { sql_id: 3, args: [{ type: 'integer', value: '41' }] } }
  const { results } = await send(
    { type: 'store_sql', sql_id: 3, sql: 'SELECT ? + 1' },
    byNumber,
    { type: 'close_sql', sql_id: 3 },
    { type: 'close_sql', sql_id: 99 },
    byNumber,
  )
  expect(results.map(({ error }) => error?.code)).toEqual([
    undefined,
    undefined,
    undefined,
    undefined,
    'SQL_INPUT_ERROR',
  ])
})

test('a statement is described without being run', async () => {
  const { send } = open()
  await send(execute('CREATE TABLE t (id INTEGER, name VARCHAR(9))'))
  const about = (sql: string) => ({ type: 'describe', sql })
  const { results } = await send(
    about('SELECT id, name AS called, 1 FROM t WHERE id = :id'),
    about('DELETE FROM t WHERE id = ?'),
    about('EXPLAIN SELECT 1'),
  )
  expect(results.map(({ response }) => response?.result)).toEqual([
    {
      params: [{ name: ':id' }],
      cols: [
        { name: 'id', decltype: 'INTEGER' },
        { name: 'called', decltype: 'VARCHAR(9)' },
        { name: '1', decltype: null },
      ],
      is_explain: false,
      is_readonly: true,
    },
    { params: [{}], cols: [], is_explain: false, is_readonly: false },
    expect.objectContaining({ is_explain: true, is_readonly: true }),
  ])
})

test('a description has the columns of RETURNING, and the error of a write that SQLite cannot compile', async () => {
  const { send } = open()
  await send(execute('CREATE TABLE t (id INTEGER, day DATE)'), execute('BEGIN'), execute('CREATE TABLE u (a TEXT)'))
  const texts = [
    'INSERT INTO t VALUES (?, ?) RETURNING day, id + ?',
    'DELETE FROM u RETURNING *',
    'SELECT id, id FROM t',
    'DELETE FROM nowhere',
  ]
  const { results } = await send(...texts.map((sql) => ({ type: 'describe', sql })))
  expect(results).toMatchObject([
    { response: { result: { cols: [{ name: 'day', decltype: 'DATE' }, { name: 'id + ?' }] } } },
    { response: { result: { cols: [{ name: 'a', decltype: 'TEXT' }] } } },
    { response: { result: { cols: [{ name: 'id' }, { name: 'id' }] } } },
    { error: { code: 'SQLITE_ERROR', message: 'no such table: nowhere' } },
  ])
})

test.each([
  ['no object', []],
  ['an unknown request', { requests: [{ type: 'dance' }] }],
  ['a request after close', { requests: [{ type: 'close' }, { type: 'close' }] }],
  ['a condition on a later step', { requests: [batch(step('SELECT 1', ok(1)), step('SELECT 2'))] }],
  ['a number that is none', { requests: [execute('SELECT ?', { args: [{ type: 'integer', value: '1.5' }] })] }],
])('%s is refused as a whole', (_, body) => {
  expect(() => readPipeline(body)).toThrow(expect.objectContaining({ code: 'INVALID_REQUEST' }))
})

test.each([
  [{ args: [{ type: 'real', value: 4.5 }] }, /^requests.0.stmt.args.0 is no value .*"type":"real"/],
  [{ named_args: [{ name: 'a', value: { type: 'blob', value: 'AA' } }] }, /named_args.0.value is no value .*"blob"/],
])('the wrong argument of %j is shown', (args, message) => {
  expect(() => readPipeline({ requests: [execute('SELECT ?', args)] })).toThrow(message)
})

test('a BEGIN that fails at the end of a request leaves its hint for the next request', async () => {
  const executor = new SqliteExecutor()
  executor.interact = () => Promise.reject(new DbClusterError('SQLITE_BUSY', 'database is locked', { hint: 'wait' }))
  const send = (baton: string | null, sql: string) => {
    const stream = new SqlStream({ executor, planner: createSqlPlanner() }, readBaton(baton))
    return answerPipeline(stream, readPipeline({ requests: [execute(sql)] }).requests)
  }
  const { baton } = (await send(null, 'BEGIN IMMEDIATE')) as { readonly baton: string }
  expect(await send(baton, 'SELECT 1')).toMatchObject({ results: [{ error: { message: 'database is locked: wait' } }] })
})

test.each([
  ['?3', [undefined, undefined, '?3']],
  ['?, :a, ?2, ?1, ?04, ?4', ['?1', ':a', undefined, '?04']],
])('the parameters of %s have the names that SQLite gives them', async (sql, names) => {
  const { send } = open()
  await send(execute('CREATE TABLE t (a)'))
  const { results } = await send({ type: 'describe', sql: `INSERT INTO t SELECT max(0, ${sql})` })
  expect(results[0]?.response?.result).toMatchObject({ params: names.map((name) => (name ? { name } : {})) })
})

test('an argument may have the name that the description gives to a number', () => {
  const named_args = ['?3', '?1'].map((name) => ({ name, value: { type: 'text', value: name } as const }))
  expect(readArguments({ named_args })).toEqual(['?1', null, '?3'])
})

describe('after SQLite itself has rolled a transaction back', () => {
  const ASK = { type: 'get_autocommit' }
  /** Each request goes to a server that knows only the baton. @returns each answer to `ASK`, error code, or `ok` */
  const answersTo = async (...given: readonly (string | object)[]) => {
    const executor = new SqliteExecutor()
    const answers: unknown[] = []
    let baton: string | null = null
    for (const one of ['CREATE TABLE t (a UNIQUE)', 'BEGIN', 'INSERT INTO t VALUES (1)', ...given]) {
      const stream = new SqlStream({ executor, planner: createSqlPlanner() }, readBaton(baton))
      const { requests } = readPipeline({ requests: [typeof one === 'string' ? execute(one) : one] })
      const answer = (await answerPipeline(stream, requests)) as Answer & { readonly baton: string | null }
      baton = answer.baton
      answers.push(answer.results[0]?.error?.code ?? answer.results[0]?.response?.is_autocommit ?? 'ok')
    }
    return answers.slice(3)
  }

  test('get_autocommit says so, and the client that has asked goes on without ROLLBACK', async () => {
    const answers = await answersTo(
      'INSERT OR ROLLBACK INTO t VALUES (1)',
      ASK,
      'BEGIN',
      'INSERT INTO t VALUES (1)',
      ASK,
    )
    expect(answers).toEqual(['SQLITE_CONSTRAINT', true, 'ok', 'ok', false])
  })

  test('the statements of a client that has not asked fail', async () => {
    const answers = await answersTo('INSERT OR ROLLBACK INTO t VALUES (1)', 'INSERT INTO t VALUES (2)', ASK)
    expect(answers).toEqual(['SQLITE_CONSTRAINT', 'TRANSACTION_CLOSED', true])
  })

  test('but not after an ordinary failure', async () => {
    expect(await answersTo('INSERT INTO t VALUES (1)', ASK)).toEqual(['SQLITE_CONSTRAINT', false])
  })
})

test('get_autocommit is false after the server has ended a transaction, so that the client sends ROLLBACK', async () => {
  const { executor, send } = open()
  executor.interact = () => Promise.reject(new DbClusterError('SQLITE_BUSY', 'database is locked'))
  const { results } = await send(execute('BEGIN'), execute('SELECT 1'), { type: 'get_autocommit' })
  expect(results[2]?.response).toMatchObject({ is_autocommit: false })
})
