import type { Operation, OperationResults } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, recordOf, type World } from '@dbcluster/query/test-world'
import type { RqliteClient } from '@dbcluster/rqlite'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'

let rqlited: TestReplica
let world: World
/** The statements that went into the Raft log. */
let logged: string[] = []

const database = 'users'
const statementsOf = (sqls: readonly string[]) => sqls.map((sql) => ({ sql }))
const many = (op: 'batch' | 'transaction' | 'interact', ...sqls: readonly string[]): Operation => ({
  op,
  database,
  statements: statementsOf(sqls),
})
const execute = (sql: string): Operation => ({ op: 'execute', database, statement: { sql } })

/** An endless statement takes a processor for this long. A write reaches the log much sooner. */
const TIMEOUT_MS = 600
const WRITE = 'INSERT INTO notes VALUES (1)'
const ENDLESS = 'WITH c(x) AS (SELECT 1 UNION ALL SELECT x FROM c) SELECT count(*) FROM c'

beforeAll(async () => {
  rqlited = await startReplica()
  const { client } = rqlited.replica
  const watched: RqliteClient = {
    ...client,
    execute: (statements, options) => {
      logged.push(...statements.map(({ sql }) => sql))
      return client.execute(statements, options)
    },
  }
  world = createWorld({
    replicas: { app_users: { ...rqlited.replica, client: watched } },
    records: [recordOf('app_users')],
    limits: { resultBytesMax: 4_000_000 },
  })
  await client.execute(
    statementsOf([
      'CREATE TABLE notes (n)',
      'CREATE TABLE large (id INTEGER PRIMARY KEY, n, text)',
      'WITH c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c LIMIT 30000) INSERT INTO large SELECT x, x, hex(zeroblob(50)) FROM c',
      `CREATE VIEW endless AS ${ENDLESS}`,
    ]),
  )
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
})
beforeEach(() => {
  logged = []
})

describe('a request that only reads never enters the Raft log', () => {
  test.each(['transaction', 'batch', 'interact'] as const)('as %s, it ends at its time limit', async (op) => {
    const answer = await world.ask(many(op, 'SELECT 1', 'SELECT * FROM endless'), { timeoutMs: TIMEOUT_MS })
    expect([logged, answer]).toMatchObject([[], { error: { code: 'TIMEOUT' } }])
  })

  test.each<readonly [string, string, readonly unknown[], unknown]>([
    ['an argument with U+0000', 'SELECT hex(?), typeof(?1)', ['a\0b'], ['610062', 'text']],
    ['many columns', `SELECT ${Array(600).fill(1)}`, [], Array(600).fill(1)],
    ['an infinite value', 'SELECT 1e999', [], [Number.POSITIVE_INFINITY]],
  ])('also with %s', async (_, sql, args, row) => {
    const statement = { sql, args: [...args] }
    const alone = await world.result({ op: 'query', database, statement })
    const together = await world.result({ op: 'transaction', database, statements: [statement, statement] })
    expect([logged, alone, together]).toMatchObject([
      [],
      { rows: [row] },
      { results: [{ rows: [row] }, { rows: [row] }] },
    ])
  })

  test('its assertions hold or fail, and it ends at the first failure', async () => {
    const assert = (sql: string) => ({ sql, assert: true })
    const statements = [assert('SELECT count(*) FROM large'), assert('SELECT 0'), { sql: ENDLESS }]
    const answer = await world.ask({ op: 'transaction', database, statements })
    expect([logged, answer]).toMatchObject([[], { error: { code: 'ASSERTION_FAILED', statement_index: 1 } }])
  })

  test('the statements of a batch fail one by one', async () => {
    const batch = many('batch', 'SELECT changes()', 'SELECT missing', 'SELECT 3')
    expect((await world.result<OperationResults['batch']>(batch)).results).toMatchObject([
      { error: { code: 'NONDETERMINISTIC_SQL', statement_index: 0 } },
      { error: { code: 'SQL_ERROR', statement_index: 1 } },
      { rows: [[3]] },
    ])
  })
})

describe('what may take long is tried on a view, and never reaches the log if it does not end there', () => {
  const JOIN = 'SELECT count(*) FROM large a, large b, large c'
  test.each<readonly [string, Operation]>([
    ['behind a statement that fails', many('batch', 'INSERT INTO missing VALUES (1)', `INSERT INTO notes ${ENDLESS}`)],
    ['a recursive view', execute('INSERT INTO notes SELECT * FROM endless')],
    [
      'a view of the same request',
      many('transaction', `CREATE VIEW v AS ${JOIN}`, 'INSERT INTO notes SELECT * FROM v'),
    ],
    ['a join of large tables', execute(`INSERT INTO notes ${JOIN}`)],
    ['a correlated subquery', execute('UPDATE large SET n = (SELECT count(*) FROM large b WHERE b.n > large.n)')],
    ['a table that doubles', many('batch', WRITE, ...Array(40).fill('INSERT INTO notes SELECT n FROM notes'))],
    [
      'an assertion beside a write',
      {
        op: 'transaction',
        database,
        statements: [{ sql: 'SELECT count(*) FROM large a, large b WHERE a.n + b.n', assert: true }, { sql: WRITE }],
      },
    ],
    ['a read beside a write', many('transaction', WRITE, ENDLESS)],
    ['a read in an open transaction that has written', many('interact', WRITE, JOIN)],
  ])('%s', async (_, operation) => {
    const answer = await world.ask(operation, { timeoutMs: TIMEOUT_MS })
    expect([logged, answer]).toMatchObject([[], { error: { code: 'TIMEOUT' } }])
  })

  test.each(['transaction', 'batch', 'interact'] as const)('nor do too many rows beside a write, as %s', async (op) => {
    const answer = await world.ask(many(op, WRITE, 'SELECT * FROM large', 'SELECT * FROM large'))
    expect([logged, JSON.stringify(answer)]).toEqual([[], expect.stringContaining('RESULT_TOO_LARGE')])
  })

  test('a statement that ends on the view is applied', async () => {
    await world.result(execute('DELETE FROM notes'))
    await world.result(many('batch', WRITE, 'INSERT INTO notes SELECT count(*) FROM notes a, notes b'))
    const { rows } = await world.result<OperationResults['query']>({
      op: 'query',
      database,
      statement: { sql: 'SELECT n FROM notes' },
    })
    expect(rows).toEqual([[1], [1]])
  })
})
