import type { InteractResult, RowsResult, WriteResult } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, readerWithViews, recordOf, type World } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { testAlterColumn } from './suites/alter-column.js'
import { describeLostChildren } from './suites/lost-children.js'
import { describeTriggerRandom } from './suites/trigger-random.js'
import { describeTriggerRowid } from './suites/trigger-rowid.js'

let rqlited: TestReplica
let world: World
let hasViews = true

const startNode = (): void => {
  world = createWorld({
    replicas: { app_users: rqlited.replica },
    records: [recordOf('app_users')],
    reader: readerWithViews(() => hasViews),
  })
}

beforeAll(async () => {
  rqlited = await startReplica()
  startNode()
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
})

const database = 'users'
const statementsOf = (sqls: readonly string[]) => sqls.map((sql) => ({ sql }))
const together = async (op: 'batch' | 'transaction', ...sqls: readonly string[]): Promise<readonly WriteResult[]> =>
  (await world.result<{ results: WriteResult[] }>({ op, database, statements: statementsOf(sqls) })).results
const read = async (sql: string): Promise<RowsResult['rows']> =>
  (await world.result<RowsResult>({ op: 'query', database, statement: { sql } })).rows

/** A caller with one transaction without foreign keys. */
const open = () => {
  let named: { transaction: string } | { foreignKeys: false } = { foreignKeys: false }
  return async (sqls: readonly string[], end?: 'commit' | 'rollback'): Promise<InteractResult> => {
    const operation = { op: 'interact', database, statements: statementsOf(sqls), ...named } as const
    const answer = await world.result<InteractResult>({ ...operation, ...(end && { end }) })
    named = { transaction: answer.transaction ?? '' }
    return answer
  }
}

const REBUILD = [
  'CREATE TABLE p2 (id INTEGER PRIMARY KEY, n UNIQUE, m)',
  'INSERT INTO p2 SELECT id, n, 0 FROM p',
  'DROP TABLE p',
  'ALTER TABLE p2 RENAME TO p',
]
const COUNTS = "SELECT (SELECT count(*) FROM c), (SELECT count(*) FROM pragma_table_info('p'))"

const expectForeignKeys = (): Promise<void> =>
  expect(together('transaction', 'INSERT INTO c VALUES (99)')).rejects.toMatchObject({
    code: 'SQLITE_CONSTRAINT_FOREIGNKEY',
  })

beforeEach(() =>
  together(
    'transaction',
    ...['DROP TABLE IF EXISTS c', 'DROP TABLE IF EXISTS p', 'CREATE TABLE p (id INTEGER PRIMARY KEY, n UNIQUE)'],
    ...[
      'CREATE TABLE c (p REFERENCES p(id) ON DELETE CASCADE)',
      'INSERT INTO p VALUES (1, 1)',
      'INSERT INTO c VALUES (1)',
    ],
  ),
)

describe.each([
  ['on a view', true],
  ['through rqlited', false],
])('an open transaction without foreign keys, tried %s,', (_name, views) => {
  beforeAll(() => {
    hasViews = views
  })
  afterAll(() => {
    hasViews = true
  })

  test('rebuilds a table and checks it, in one request', async () => {
    const { results, failure } = await open()([...REBUILD, 'PRAGMA foreign_key_check', COUNTS], 'commit')
    expect([failure, results.slice(-2).map(({ rows }) => rows)]).toEqual([undefined, [[], [[1, 3]]]])
    expect(await read(COUNTS)).toEqual([[1, 3]])
    await expectForeignKeys()
  })

  test('shows what the check finds, and leaves nothing after a rollback', async () => {
    const send = open()
    for (const sql of [...REBUILD, 'DELETE FROM p']) await send([sql])
    expect((await send(['PRAGMA foreign_key_check'])).results[0]?.rows).toEqual([['c', 1, 'p', 0]])
    await send([], 'rollback')
    expect(await read(COUNTS)).toEqual([[1, 2]])
    await expectForeignKeys()
  })

  test('commits what it has seen, also the time that a trigger reads', async () => {
    const send = open()
    await send([
      `CREATE TRIGGER g AFTER INSERT ON p BEGIN INSERT INTO c VALUES (strftime('%H:%M:%f', 'now')); END`,
      'INSERT INTO p VALUES (2, random()) RETURNING n',
    ])
    const all = 'SELECT n FROM p UNION ALL SELECT p FROM c'
    const { results } = await send([all], 'commit')
    expect(results[0]?.rows).toHaveLength(4)
    expect(await read(all)).toEqual(results[0]?.rows)
  })

  test('applies nothing behind a statement that makes SQLite roll back', async () => {
    const answer = await open()([
      'INSERT INTO c VALUES (7)',
      'INSERT OR ROLLBACK INTO p VALUES (2, 1)',
      'DELETE FROM c',
    ])
    expect([answer.transaction, answer.failure?.statement_index]).toEqual([undefined, 1])
    expect(await read('SELECT p FROM c')).toEqual([[1]])
    await expectForeignKeys()
  })

  test('is not committed after a write that passed its lock', async () => {
    const send = open()
    await send(REBUILD)
    await rqlited.replica.client.execute([{ sql: 'INSERT INTO p VALUES (2, 2)' }, { sql: 'PRAGMA application_id=7' }])
    await expect(send([], 'commit')).rejects.toMatchObject({ code: 'SQLITE_BUSY_SNAPSHOT' })
    expect(await read(COUNTS)).toEqual([[1, 2]])
  })

  test("answers a driver's PRAGMAs as every other way does, and rqlited's connection stays as it is", async () => {
    const settings = statementsOf(['synchronous', 'cache_size', 'busy_timeout'].map((name) => `PRAGMA ${name}`))
    const ofRqlited = async (): Promise<unknown> => {
      const results = await rqlited.replica.client.execute([{ sql: 'DELETE FROM c' }, ...settings], {
        returnsRows: true,
      })
      return results.slice(1).map(({ rows }) => rows)
    }
    const before = await ofRqlited()
    const pragmas = [
      'synchronous=3',
      'cache_size=7',
      'busy_timeout=1',
      'journal_mode=OFF',
      'optimize',
      'foreign_keys=1',
    ]
    const sqls = pragmas.map((pragma) => `PRAGMA ${pragma}`)
    const rows = [[], [], [[5000]], [['wal']], [], []]
    const rowsOf = (results: readonly WriteResult[]): unknown => results.slice(1).map((result) => result.rows)
    expect(await Promise.all(sqls.map(read))).toEqual(rows)
    for (const first of ['SELECT 1', 'DELETE FROM c']) {
      expect(rowsOf(await together('batch', first, ...sqls))).toEqual(rows)
      expect(rowsOf(await together('transaction', first, ...sqls))).toEqual(rows)
      expect(rowsOf((await open()([first, ...sqls], 'commit')).results)).toEqual(rows)
    }
    expect(await ofRqlited()).toEqual(before)
  })
})

test('a migration stores the text of an index as it was written', async () => {
  const index = 'CREATE INDEX by_parent ON c (p)'
  await world.result({
    op: 'transaction',
    database,
    statements: statementsOf([`${index} -- last`]),
    foreignKeys: false,
  })
  expect(await read("SELECT sql FROM sqlite_schema WHERE name = 'by_parent'")).toEqual([[index]])
})

test('changes() in a transaction without foreign keys counts the rows of the write before it', async () => {
  const NOTE = 'INSERT INTO counted VALUES (changes())'
  await open()(
    ['CREATE TABLE counted (n)', 'DELETE FROM counted', NOTE, 'INSERT INTO counted VALUES (7), (8)', NOTE],
    'commit',
  )
  expect((await read('SELECT n FROM counted')).flat()).toEqual([0, 7, 8, 2])
})

describeLostChildren(
  () => world,
  () => world.service.drain().then(startNode),
)

describeTriggerRowid(() => ({
  world,
  setViews: (value) => {
    hasViews = value
  },
}))

describeTriggerRandom(() => ({
  world,
  rqlited,
  setViews: (value) => {
    hasViews = value
  },
}))

describe('ALTER COLUMN', () =>
  testAlterColumn(
    () => world,
    (value) => {
      hasViews = value
    },
  ))
