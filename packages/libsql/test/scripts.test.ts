import { DbClusterError } from '@dbcluster/protocol'
import { createSqlPlanner } from '@dbcluster/sql'
import { beforeEach, describe, expect, test } from '@jest/globals'
import { answerPipeline, readBaton, readPipeline, SocketSession, SqlStream } from '../src/index.js'
import { OPEN_SOCKET, SqliteExecutor } from './support/sqlite-executor.js'

interface Result {
  readonly cols?: readonly { readonly name: string }[]
  readonly rows?: readonly (readonly { readonly value: string }[])[]
}
interface Answer {
  readonly response?: { readonly result?: Result }
  readonly error?: { readonly code: string; readonly message: string }
}
type Send = (request: object) => Promise<Answer>

const planner = createSqlPlanner()
let executor: SqliteExecutor

/** Each request reaches a server that knows nothing but the baton. */
const overHttp = async (): Promise<Send> => {
  let baton: string | null = null
  return async (request) => {
    const stream = new SqlStream({ executor, planner }, readBaton(baton))
    const answer = (await answerPipeline(stream, readPipeline({ requests: [request] }).requests)) as {
      baton: string | null
      results: [Answer]
    }
    // The client for Go takes a missing baton for the end of its connection.
    expect(answer.baton).toEqual(expect.any(String))
    baton = answer.baton
    return answer.results[0]
  }
}

const overSocket = async (): Promise<Send> => {
  let last = ''
  const keep = (message: string): void => {
    last = message
  }
  const session = new SocketSession({ planner, executorFor: () => executor, ...OPEN_SOCKET, send: keep }, 'key')
  const send: Send = async (request) => {
    await session.receive(JSON.stringify({ type: 'request', request_id: 1, request: { stream_id: 1, ...request } }))
    return JSON.parse(last)
  }
  await send({ type: 'open_stream' })
  return send
}

const REBUILD = [
  'CREATE TABLE p2 (id INTEGER PRIMARY KEY, n, m)',
  'INSERT INTO p2 SELECT id, n, 0 FROM p',
  'DROP TABLE p',
  'ALTER TABLE p2 RENAME TO p',
]
const COUNTS = "SELECT (SELECT count(*) FROM c), (SELECT count(*) FROM pragma_table_info('p'))"

describe.each([
  ['HTTP', overHttp],
  ['a WebSocket', overSocket],
])('a stream over %s', (_, open) => {
  let send: Send
  /** The error, or the rows with commas between their values. */
  const told = ({ error, response }: Answer): string =>
    error === undefined
      ? (response?.result?.rows ?? []).map((row) => row.map(({ value }) => value)).join(' ')
      : `${error.code}: ${error.message}`
  const script = async (sql: string): Promise<string> => told(await send({ type: 'sequence', sql }))
  /** One request for each statement. @returns what those gave that gave anything */
  const each = async (...sqls: readonly string[]): Promise<readonly string[]> => {
    const all: string[] = []
    for (const sql of sqls) all.push(told(await send({ type: 'execute', stmt: { sql } })))
    return all.filter((one) => one !== '')
  }

  beforeEach(async () => {
    executor = new SqliteExecutor()
    send = await open()
    await script(`CREATE TABLE p (id INTEGER PRIMARY KEY, n UNIQUE); CREATE TABLE c (p REFERENCES p(id) ON DELETE CASCADE);
      INSERT INTO p VALUES (1, 1); INSERT INTO c VALUES (1)`)
    executor.requests.length = 0
  })

  test("runs SQLite's recipe for rebuilding a table as a script, in one request", async () => {
    const recipe = ['PRAGMA foreign_keys=OFF', 'BEGIN', ...REBUILD, 'PRAGMA foreign_key_check', 'COMMIT']
    expect(await script(`${recipe.join(';')}; PRAGMA foreign_keys=ON;`)).toBe('')
    // The ON also ends an earlier OFF of another stream.
    expect(executor.requests).toEqual(['interact 5 commit', 'interact 0 rollback'])
    expect(await each(COUNTS, 'PRAGMA foreign_keys')).toEqual(['1,3', '1'])
  })

  test('runs it statement by statement, and shows what the check finds', async () => {
    const check = ['INSERT INTO c VALUES (5)', 'PRAGMA foreign_key_check', 'DELETE FROM c WHERE p = 5']
    const given = await each(
      '/* app */ PRAGMA main.foreign_keys(0)',
      'PRAGMA foreign_keys',
      'BEGIN',
      ...REBUILD,
      ...check,
    )
    expect([given, await each('COMMIT', COUNTS)]).toEqual([['0', 'c,2,p,0'], ['1,3']])
  })

  test('reports that a database cannot switch foreign keys on, but lets a migration end', async () => {
    executor.each = async () => [{ error: new DbClusterError('SQL_FORBIDDEN', 'they are off') }]
    expect(await each('PRAGMA foreign_keys=ON')).toEqual([expect.stringContaining('they are off')])
    expect(await each('PRAGMA foreign_keys=OFF', 'PRAGMA foreign_keys=ON')).toEqual([])
  })

  test.each([
    [['PRAGMA foreign_keys=OFF'], [false]],
    [['PRAGMA foreign_keys=OFF; SELECT 1'], [false]],
    [
      ['PRAGMA foreign_keys=OFF', 'PRAGMA foreign_keys=ON'],
      [false, true],
    ],
    [
      ['PRAGMA foreign_keys=OFF', 'SELECT 1', 'DELETE FROM p', 'DELETE FROM p'],
      [false, true],
    ],
    [['PRAGMA foreign_keys=OFF; DELETE FROM p'], []],
    [['PRAGMA foreign_keys=ON'], []],
  ])('after the scripts %j, has reported foreign keys as %j to the leader', async (scripts, expected) => {
    const reports: unknown[] = []
    const interact = executor.interact.bind(executor)
    executor.interact = (given) => {
      if (given.statements.length === 0) reports.push(given.foreignKeys)
      return interact(given)
    }
    for (const sql of scripts) expect(await script(sql)).toBe('')
    expect(reports).toEqual(expected)
  })

  test('refuses a lone PRAGMA of a caller that cannot switch foreign keys off', async () => {
    executor.interact = () => Promise.reject(new DbClusterError('FORBIDDEN', 'a narrow token'))
    expect(await each('PRAGMA foreign_keys=OFF')).toEqual([expect.stringContaining('a narrow token')])
  })

  test('keeps foreign keys off for a write behind a read', async () => {
    expect(await script('PRAGMA foreign_keys=OFF; SELECT 1; DELETE FROM p')).toBe('')
    expect(await each(COUNTS)).toEqual(['1,2'])
  })

  test.each([
    ['INSERT INTO missing VALUES (1)', /^SQLITE_ERROR: no such table: missing/],
    ['INSERT INTO p VALUES (1, 1, 1)', /^SQLITE_CONSTRAINT: UNIQUE/],
    ['SELEC 1', /^SQL_PARSE_ERROR: near "SELEC"/],
    ['COMMIT now', /^SQL_PARSE_ERROR: near "now"/],
    ['SAVEPOINT 1', /^SQL_PARSE_ERROR: near "1"/],
    ['CREATE TEMP VIEW t AS SELECT 1', /^BLOCKED: .*temporary/i],
    ['PRAGMA foreign_keys = of', /takes ON or OFF/],
    ['BEGIN', /cannot start a transaction within a transaction/],
    ['RELEASE a', /no such savepoint: a/],
  ])('names the mistake %s in a migration, which changes nothing', async (mistake, message) => {
    expect(await script(['PRAGMA foreign_keys=OFF', 'BEGIN', ...REBUILD, mistake, 'COMMIT'].join(';'))).toMatch(message)
    expect(await each('ROLLBACK', COUNTS)).toEqual(['1,2'])
  })

  test('passes a temporary table on only between BEGIN and COMMIT', async () => {
    const fill = 'CREATE TEMP TABLE ids AS SELECT 1; DELETE FROM temp.ids; DROP TABLE temp.ids'
    expect(await script(`BEGIN; ${fill}; COMMIT`)).toBe('')
    for (const before of ['', 'SELECT 1;', 'PRAGMA foreign_keys=OFF;'])
      expect(await script(before + fill)).toMatch(/^BLOCKED: .*within one transaction/)
  })

  test('passes over blank steps', async () => {
    const sqls = ['PRAGMA foreign_keys=OFF', 'BEGIN', '', ...REBUILD, '\n-- the end', ';', 'COMMIT']
    const answer = await send({ type: 'batch', batch: { steps: sqls.map((sql) => ({ stmt: { sql } })) } })
    expect(answer.response?.result).toMatchObject({ step_errors: sqls.map(() => null) })
    expect(executor.requests).toEqual(['together 4'])
  })

  test('begins a transaction with SAVEPOINT, and commits it with the RELEASE of that one', async () => {
    await each(
      'SAVEPOINT a',
      'INSERT INTO p VALUES (2, 2)',
      'SAVEPOINT A',
      'DELETE FROM p',
      'ROLLBACK TO a',
      'RELEASE a',
    )
    expect(executor.isInTransaction).toBe(true)
    expect(await each('RELEASE a', 'SELECT id FROM p', 'RELEASE a')).toEqual([
      '1 2',
      'SQLITE_ERROR: no such savepoint: a',
    ])
  })

  test('runs VACUUM in a script, also without foreign keys', async () => {
    expect(await script('INSERT INTO p VALUES (2, 2); VACUUM; PRAGMA foreign_keys=0; VACUUM; DELETE FROM p')).toBe('')
    expect(await each('SELECT count(*) FROM p')).toEqual(['0'])
  })

  test('keeps what a script did before a deferred foreign key failed', async () => {
    const table = 'CREATE TABLE d (p REFERENCES p(id) DEFERRABLE INITIALLY DEFERRED)'
    const inserts = [1, 1, 9, 1].map((p) => `INSERT INTO d VALUES (${p})`)
    expect(await script([table, ...inserts].join(';'))).toMatch(/FOREIGN KEY/)
    expect(await each('SELECT p FROM d')).toEqual(['1 1'])
  })

  test('blames no other statement of a script for the rows that a DROP TABLE loses', async () => {
    const together = executor.together.bind(executor)
    const error = new DbClusterError('SQLITE_CONSTRAINT_FOREIGNKEY', 'DROP TABLE would also delete rows: 1 of c')
    // A node judges the loss after the last statement.
    executor.together = async (statements, foreignKeys) =>
      statements.some(({ sql }) => sql.includes('DROP')) && statements.at(-1)?.sql.includes('DELETE')
        ? [...statements.slice(1).map(() => ({ rowsAffected: 0, lastInsertId: 0 })), { error }]
        : together(statements, foreignKeys)
    expect(await script([...REBUILD, 'INSERT INTO c VALUES (1)', 'DELETE FROM c'].join(';'))).toBe('')
    expect(await each(COUNTS)).toEqual(['0,3'])
  })

  test('refuses writes in a transaction of the mode read', async () => {
    const refused = expect.stringMatching(/^SQLITE_READONLY/)
    expect(await script('BEGIN TRANSACTION READONLY; SELECT 1; DELETE FROM c; COMMIT')).toEqual(refused)
    expect(await each('DROP TABLE c', 'COMMIT', COUNTS, 'BEGIN', 'DELETE FROM c', 'COMMIT', COUNTS)).toEqual([
      refused,
      '1,2',
      '0,2',
    ])
  })

  test('remembers last_insert_rowid() and changes()', async () => {
    const both = 'SELECT last_insert_rowid(), changes()'
    expect(
      await each(
        ...['INSERT INTO p VALUES (40, 2)', both, 'UPDATE p SET n = n + 10', both],
        ...[
          'INSERT INTO c VALUES (last_insert_rowid())',
          'SELECT p FROM c',
          'INSERT OR IGNORE INTO p VALUES (1, 1)',
          both,
        ],
      ),
    ).toEqual(['40,1', '40,2', '1 40', '2,0'])
    for (const request of [
      { type: 'execute', stmt: { sql: both } },
      { type: 'describe', sql: both },
    ]) {
      const { cols } = (await send(request)).response?.result ?? {}
      expect(cols?.map(({ name }) => name)).toEqual(['last_insert_rowid()', 'changes()'])
    }
  })

  test.each(['BEGIN', 'SAVEPOINT a', 'PRAGMA foreign_keys=OFF', 'PRAGMA synchronous=NORMAL'])(
    'describes %s, as the clients for Rust and Python need it',
    async (sql) => {
      expect((await send({ type: 'describe', sql })).response?.result).toMatchObject({ params: [], cols: [] })
    },
  )
})
