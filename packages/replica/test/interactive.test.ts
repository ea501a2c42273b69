import type { InteractResult, Operation, RowsResult, SqlValue } from '@dbcluster/protocol'
import { startReplica, type TestReplica } from '@dbcluster/query/test-rqlited'
import { createWorld, readerWithViews, recordOf, type World } from '@dbcluster/query/test-world'
import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { WriteQueue } from '../src/writes/write-queue.js'
import { describeTemporaryTables } from './suites/temporary-tables.js'

let rqlited: TestReplica
let world: World
let hasViews = true

beforeAll(async () => {
  rqlited = await startReplica()
  world = createWorld({
    replicas: { app_users: rqlited.replica },
    records: [recordOf('app_users')],
    reader: readerWithViews(() => hasViews),
  })
  for (const sql of [
    'CREATE TABLE accounts (owner TEXT PRIMARY KEY, amount INTEGER CHECK (amount >= 0))',
    'CREATE TABLE notes (id INTEGER PRIMARY KEY, text, at TEXT DEFAULT CURRENT_TIMESTAMP)',
    'CREATE TABLE lines (note REFERENCES notes(id) DEFERRABLE INITIALLY DEFERRED)',
  ]) {
    await execute(sql)
  }
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
})
beforeEach(async () => {
  for (const sql of ['DELETE FROM lines', 'DELETE FROM notes', 'DELETE FROM accounts']) await execute(sql)
  await execute("INSERT INTO accounts VALUES ('ann', 100), ('bob', 0)")
})

const database = 'users'
const execute = (sql: string) => world.result({ op: 'execute', database, statement: { sql } })
const read = async (sql: string): Promise<RowsResult['rows']> =>
  (await world.result<RowsResult>({ op: 'query', database, statement: { sql } })).rows

type Interact = Extract<Operation, { readonly op: 'interact' }>
type Given = Partial<Pick<Interact, 'end' | 'immediate'>>

/** A caller with one transaction. */
const open = () => {
  let transaction: string | undefined
  const send = async (statements: readonly string[], given: Given = {}): Promise<InteractResult> => {
    const named = transaction === undefined ? {} : { transaction }
    transaction = undefined
    const sent = {
      op: 'interact',
      database,
      statements: statements.map((sql) => ({ sql })),
      ...named,
      ...given,
    } as const
    const answer = await world.result<InteractResult>(sent)
    transaction = answer.transaction
    return answer
  }
  return {
    send,
    /** Rows of the last statement. */
    rows: async (...statements: readonly string[]): Promise<readonly (readonly SqlValue[])[] | undefined> => {
      const { results, failure } = await send(statements)
      if (failure !== undefined) throw failure
      return results.at(-1)?.rows
    },
    commit: (...statements: readonly string[]) => send(statements, { end: 'commit' }),
  }
}

const PAY = "UPDATE accounts SET amount = amount - 30 WHERE owner = 'ann'"
const RECEIVE = "UPDATE accounts SET amount = amount + 30 WHERE owner = 'bob'"
const AMOUNTS = 'SELECT amount FROM accounts ORDER BY owner'

describe.each([
  ['on a view', true],
  ['through rqlited', false],
])('tried %s', (_name, views) => {
  beforeAll(() => {
    hasViews = views
  })
  afterAll(() => {
    hasViews = true
  })

  describeTemporaryTables(() => ({ world, replica: rqlited.replica }))

  test('a long statement commits the random values and the time that it has shown', async () => {
    const one = open()
    const rows = Array(1_000).fill('(hex(randomblob(8)))')
    const shown = await one.rows(`INSERT INTO notes (text) VALUES ${rows} RETURNING id, text, at`)
    await one.commit()
    expect(await read('SELECT id, text, at FROM notes ORDER BY id')).toEqual(shown)
    expect(await read('SELECT count(DISTINCT text), count(DISTINCT at) FROM notes')).toEqual([[1_000, 1]])
    await expect(execute(`INSERT INTO notes (text) VALUES ${rows}, (total_changes())`)).rejects.toMatchObject({
      code: 'NONDETERMINISTIC_SQL',
    })
  })

  test('a read makes the text that a write makes of a REAL', async () => {
    const texts = "(amount / 3.0) || '', json_array(amount / 7.0)"
    const one = open()
    const written = await one.rows(`UPDATE accounts SET amount = 100 WHERE owner = 'ann' RETURNING ${texts}`)
    await one.commit()
    expect(written).toEqual([['33.3333333333333', '[14.2857142857143]']])
    expect(await read(`SELECT ${texts} FROM accounts WHERE owner = 'ann'`)).toEqual(written)
  })

  test('a transaction sees its own writes, and others see them after the commit', async () => {
    const one = open()
    expect(await one.rows(PAY, AMOUNTS)).toEqual([[70], [0]])
    expect(await read(AMOUNTS)).toEqual([[100], [0]])
    expect(await one.rows(`${RECEIVE} RETURNING amount`)).toEqual([[30]])
    expect(await one.commit()).toEqual({ results: [] })
    expect(await read(AMOUNTS)).toEqual([[70], [30]])
  })

  test('one request can begin, write and commit', async () => {
    expect((await open().commit(PAY, RECEIVE)).results.map(({ rowsAffected }) => rowsAffected)).toEqual([1, 1])
    expect(await read(AMOUNTS)).toEqual([[70], [30]])
  })

  test('a statement that fails leaves the transaction open, without what it did', async () => {
    const one = open()
    const answer = await one.send([PAY, "INSERT INTO accounts VALUES ('eve', 1), ('bob', 1)", RECEIVE])
    expect(answer).toMatchObject({
      results: [{ rowsAffected: 1 }],
      failure: { code: 'SQLITE_CONSTRAINT_PRIMARYKEY', statement_index: 1 },
    })
    expect(await one.rows(AMOUNTS)).toEqual([[70], [0]])
    await one.commit(RECEIVE)
    expect(await read(AMOUNTS)).toEqual([[70], [30]])
  })

  test('so does a statement that is refused, and those before it have run', async () => {
    const one = open()
    const answer = await one.send([PAY, 'SAVEPOINT a', 'UPDATE accounts SET amount = total_changes()'])
    expect(answer.failure).toMatchObject({ code: 'NONDETERMINISTIC_SQL', statement_index: 2 })
    await one.commit(RECEIVE)
    expect(await read(AMOUNTS)).toEqual([[70], [30]])
  })

  test.each([
    ['ON CONFLICT ROLLBACK', 'INSERT INTO strict_ones VALUES (1, 2), (1, 3)', true],
    ['RAISE(ROLLBACK)', 'INSERT INTO strict_ones VALUES (13, 1)', true],
    [
      'OR ROLLBACK behind a common table',
      "WITH c AS (SELECT 'ann') INSERT OR ROLLBACK INTO accounts SELECT *, 1 FROM c",
      true,
    ],
    ['another constraint of the same table', 'INSERT INTO strict_ones VALUES (1, 2), (2, 2)', false],
    ['OR ROLLBACK that does not compile', 'INSERT OR ROLLBACK INTO missing VALUES (1)', false],
  ])('it ends exactly where SQLite ends it: %s', async (_, sql, ends) => {
    await execute('CREATE TABLE IF NOT EXISTS strict_ones (a UNIQUE ON CONFLICT ROLLBACK, b UNIQUE)')
    await execute(
      "CREATE TRIGGER IF NOT EXISTS unlucky BEFORE INSERT ON strict_ones WHEN new.a = 13 BEGIN SELECT RAISE(ROLLBACK, 'no'); END",
    )
    const one = open()
    const { transaction, failure } = await one.send([PAY, sql])
    expect([failure?.statement_index, transaction === undefined]).toEqual([1, ends])
    if (!ends) await one.commit(RECEIVE)
    expect(await read(AMOUNTS)).toEqual(ends ? [[100], [0]] : [[70], [30]])
  })

  test('RETURNING * has the columns that the transaction has given the table', async () => {
    const one = open()
    await one.send(['ALTER TABLE accounts RENAME COLUMN owner TO holder'])
    expect(await one.rows("UPDATE accounts SET amount = 1 WHERE holder = 'ann' RETURNING *")).toEqual([['ann', 1]])
    await one.send([], { end: 'rollback' })
  })

  test.each([
    'UPDATE notes SET at = (SELECT count(at) + 1 FROM notes AS other WHERE other.id <> notes.id) WHERE text < 100 RETURNING id, at',
    'UPDATE OR IGNORE notes SET at = 7 WHERE text < 100 RETURNING id, at',
  ])('RETURNING has the rows that the commit stores, although an index has another order: %s', async (sql) => {
    await execute('INSERT INTO notes VALUES (1, 30, NULL), (2, 20, NULL), (3, 10, NULL)')
    const one = open()
    const rows = await one.rows('CREATE INDEX a ON notes (text)', 'CREATE UNIQUE INDEX b ON notes (at)', sql)
    await one.commit('DROP INDEX a', 'DROP INDEX b')
    expect(await read('SELECT id, at FROM notes WHERE at NOT NULL')).toEqual(rows)
  })

  test('a transaction sees the row that its commit changes, if several rows tie', async () => {
    const numbers = (count: number) => `WITH c(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM c WHERE x < ${count})`
    await open().commit(
      'CREATE TABLE a (id INTEGER PRIMARY KEY, p INT, w INT, t TEXT)',
      'CREATE TABLE b (id INTEGER PRIMARY KEY, p INT)',
      'CREATE INDEX ap ON a (p, w)',
      `${numbers(200)} INSERT INTO a SELECT x, x * 7 % 3, x * 37 % 41, 'new' FROM c`,
      `${numbers(40)} INSERT INTO b SELECT x, x * 5 % 3 FROM c`,
    )
    const [one, MINE] = [open(), "SELECT id FROM a WHERE t = 'mine'"]
    await one.rows(
      "UPDATE a SET t = 'mine' WHERE id = (SELECT x.id FROM (SELECT * FROM a ORDER BY p LIMIT 50) AS x JOIN b ON b.p = x.w ORDER BY x.p LIMIT 1)",
    )
    const seen = await one.rows(MINE)
    await one.commit()
    const stored = await read(MINE)
    await open().commit('DROP TABLE a', 'DROP TABLE b')
    expect(stored).toEqual(seen)
  })

  test('changes() counts the rows of a write to a full-text table', async () => {
    const one = open()
    await one.rows('CREATE VIRTUAL TABLE words USING fts5(text)', "INSERT INTO words VALUES ('a'), ('b'), ('c')")
    expect(await one.rows('SELECT changes()')).toEqual([[3]])
    const returned = await one.rows('INSERT INTO notes (text) VALUES (changes()) RETURNING text')
    await one.commit('DROP TABLE words')
    expect(await read('SELECT text FROM notes')).toEqual(returned)
  })

  test('foreign keys stay deferred after a rollback to a savepoint', async () => {
    const one = open()
    await one.rows('CREATE TABLE marks (note INT REFERENCES notes)', 'SAVEPOINT s', 'PRAGMA defer_foreign_keys=ON')
    await one.rows('ROLLBACK TO s', 'INSERT INTO marks VALUES (5)', 'INSERT INTO notes (id) VALUES (5)')
    expect((await one.commit('DROP TABLE marks')).failure).toBeUndefined()
    expect(await read('SELECT id FROM notes')).toEqual([[5]])
  })

  test('savepoints divide it', async () => {
    const one = open()
    await one.send([PAY, 'SAVEPOINT half', 'DELETE FROM accounts', 'ROLLBACK TO half', RECEIVE])
    await one.send(['SAVEPOINT "Other"', 'DELETE FROM accounts'])
    expect(await one.rows('ROLLBACK TO SAVEPOINT other', 'RELEASE half', AMOUNTS)).toEqual([[70], [30]])
    expect((await one.send(['RELEASE half'])).failure?.message).toBe('no such savepoint: half')
    await one.commit()
    expect(await read(AMOUNTS)).toEqual([[70], [30]])
  })

  test('times, random values and tables of its own stay what they were', async () => {
    const one = open()
    const sql = 'INSERT INTO notes (text) VALUES (hex(randomblob(8))) RETURNING text, at'
    const first = await one.rows(sql)
    await one.send([
      'CREATE TABLE young (id INTEGER PRIMARY KEY, at DEFAULT CURRENT_TIMESTAMP)',
      'INSERT INTO young(id) VALUES (5)',
    ])
    const second = await one.rows('SELECT id, at FROM young')
    expect(await one.rows('SELECT text, at FROM notes')).toEqual(first)
    await one.commit('SELECT 1')
    expect(await read('SELECT text, at FROM notes')).toEqual(first)
    expect(await read('SELECT id, at FROM young')).toEqual(second)
    await execute('DROP TABLE young')
  })

  describe('no update is lost', () => {
    test('what it has read must not have changed when it commits', async () => {
      const one = open()
      expect(await one.rows(AMOUNTS)).toEqual([[100], [0]])
      await execute("UPDATE accounts SET amount = 50 WHERE owner = 'ann'")
      await expect(one.commit("UPDATE accounts SET amount = 90 WHERE owner = 'ann'")).rejects.toMatchObject({
        code: 'SQLITE_BUSY_SNAPSHOT',
      })
      expect(await read(AMOUNTS)).toEqual([[50], [0]])
    })

    test('nor by a write that no node knows of', async () => {
      const one = open()
      await one.send([PAY])
      const past = "UPDATE accounts SET amount = 50 WHERE owner = 'ann'"
      await rqlited.replica.client.execute([{ sql: past }, { sql: 'PRAGMA application_id=7' }])
      await expect(one.commit(RECEIVE)).rejects.toMatchObject({ code: 'SQLITE_BUSY_SNAPSHOT' })
      expect(await read(AMOUNTS)).toEqual([[50], [0]])
    })

    test('transactions that write go one after the other, and other writes wait for them', async () => {
      const pay = async (): Promise<void> => {
        const one = open()
        const { results } = await one.send(["SELECT amount FROM accounts WHERE owner = 'ann'"], { immediate: true })
        const amount = Number(results[0]?.rows?.[0]?.[0])
        await one.send([`UPDATE accounts SET amount = ${amount - 1} WHERE owner = 'ann'`])
        await one.commit("UPDATE accounts SET amount = amount + 1 WHERE owner = 'bob'")
      }
      const writes = Array.from({ length: 20 }, (_, at) =>
        at % 2 === 0 ? pay() : execute("UPDATE accounts SET amount = amount + 1 WHERE owner = 'bob'"),
      )
      await Promise.all(writes)
      expect(await read(AMOUNTS)).toEqual([[90], [20]])
    })
  })

  test('a deferred constraint fails the commit, and can be mended', async () => {
    const one = open()
    const answer = await one.commit('INSERT INTO lines VALUES (7)')
    expect(answer).toMatchObject({ results: [{ rowsAffected: 1 }], failure: { code: 'SQLITE_CONSTRAINT_FOREIGNKEY' } })
    expect((await one.commit('INSERT INTO notes (id) VALUES (7)')).failure).toBeUndefined()
    expect(await read('SELECT note FROM lines')).toEqual([[7]])
  })

  test('a transaction that was left alone ends as soon as others wait, and its name is void', async () => {
    const left = (await open().send([PAY])).transaction ?? ''
    await execute(RECEIVE)
    expect(await read(AMOUNTS)).toEqual([[100], [30]])
    const again = { op: 'interact', database, transaction: left, statements: [] } satisfies Interact
    await expect(world.result(again)).rejects.toMatchObject({ code: 'TRANSACTION_NOT_FOUND' })
  })

  test('a commit whose answer was lost is answered once more, and nobody is told that nothing was applied', async () => {
    const first = (await open().send([PAY])).transaction ?? ''
    const ask = (transaction: string, more: Partial<Interact> = {}) =>
      world.result({ op: 'interact', database, transaction, statements: [], ...more } satisfies Interact)
    const { transaction: second = '' } = (await ask(first)) as { transaction?: string }
    await expect(ask(first, { end: 'commit' })).rejects.toMatchObject({
      message: expect.stringContaining('used already'),
    })
    expect(await ask(second, { end: 'commit' })).toEqual({ results: [] })
    expect(await ask(second, { end: 'commit' })).toEqual({ results: [] })
    await expect(ask(second, { statements: [{ sql: PAY }] })).rejects.toMatchObject({
      code: 'TRANSACTION_NOT_FOUND',
      message: expect.stringContaining('its changes are there'),
    })
    await expect(ask('f'.repeat(32))).rejects.toMatchObject({ hint: expect.stringContaining('look whether') })
  })

  test('a REAL becomes the text that the commit stores', async () => {
    const one = open()
    expect(await one.rows("INSERT INTO notes (text) VALUES ((0.1 + 0.2) || '')", 'SELECT text FROM notes')).toEqual([
      ['0.3'],
    ])
    await one.commit()
    expect(await read('SELECT text FROM notes')).toEqual([['0.3']])
  })

  const UNDONE = ['SAVEPOINT a', 'INSERT INTO notes (id) VALUES (8), (9)', 'ROLLBACK TO a']
  const FAILED = ['INSERT INTO notes (id) VALUES (8), (7)']

  test.each([
    ['last_insert_rowid()', UNDONE],
    ['last_insert_rowid()', [...UNDONE, 'ROLLBACK TO a', 'UPDATE notes SET text = 1']],
    ['changes()', UNDONE],
    ['changes()', FAILED],
  ])('%s is refused after %j, because the commit would give another answer', async (call, undone) => {
    const one = open()
    await one.send(['INSERT INTO notes (id) VALUES (7)', ...undone])
    for (const sql of [`SELECT ${call}`, `UPDATE notes SET text = ${call}`])
      expect((await one.send([sql])).failure).toMatchObject({ code: 'NONDETERMINISTIC_SQL' })
    expect(await one.rows('INSERT INTO notes (id) VALUES (1)', `SELECT ${call}`)).toEqual([[1]])
    await one.commit()
  })

  test.each([
    ['a rollback of an update', ['SAVEPOINT a', 'UPDATE notes SET text = 1', 'ROLLBACK TO a']],
    ['a failure', FAILED],
  ])('last_insert_rowid() after %s is that of the last successful insert', async (_, undone) => {
    const one = open()
    await one.send(['INSERT INTO notes (id) VALUES (7)', ...undone])
    const seen = await one.rows("UPDATE notes SET text = last_insert_rowid() || '' RETURNING text")
    await one.commit()
    expect([seen, await read('SELECT text FROM notes')]).toEqual([[['7']], [['7']]])
  })
})

test('a write that has no end is ended at its time limit, also in an open transaction', async () => {
  const sql = 'WITH c(x) AS (SELECT 1 UNION ALL SELECT x FROM c) INSERT INTO notes (text) SELECT x FROM c'
  const endless: Operation = { op: 'interact', database, statements: [{ sql }] }
  expect(await world.ask(endless, { timeoutMs: 3_000 })).toMatchObject({ ok: false, error: { code: 'TIMEOUT' } })
  expect(await execute("INSERT INTO notes (text) VALUES ('the next one')")).toMatchObject({ rowsAffected: 1 })
})

describe('no transaction takes what others need', () => {
  const interact = (more: Partial<Interact>): Interact => ({ op: 'interact', database, statements: [], ...more })
  const SELECT = [{ sql: 'SELECT 1' }]

  test('a credential that cannot write does not keep writers waiting', async () => {
    const asReader = { hops: 1, principal: { scope: 'read' } } as const
    const begun = await world.result<InteractResult>(interact({ immediate: true, statements: SELECT }), asReader)
    await execute(PAY)
    // If it held the gate, the write would have waited until the node ended it.
    const goesOn = await world.ask(interact({ transaction: begun.transaction ?? '' }), asReader)
    expect(goesOn).toMatchObject({ ok: true })
  })

  test('one that is never idle ends after 60 s', async () => {
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask', 'hrtime', 'Date'] })
    try {
      const timed = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
      let answer = await timed.ask(interact({ immediate: true }))
      let seconds = 0
      for (; answer.ok && seconds < 70; seconds += 1) {
        jest.advanceTimersByTime(1_000)
        answer = await timed.ask(interact({ transaction: (answer.result as InteractResult).transaction ?? '' }))
      }
      expect([seconds, answer]).toMatchObject([60, { error: { code: 'TRANSACTION_NOT_FOUND' } }])
    } finally {
      jest.useRealTimers()
    }
  })

  test.each([
    { lagMs: 2_500, expected: { ok: true } },
    { lagMs: 4_000, expected: { error: { code: 'TRANSACTION_NOT_FOUND' } } },
  ])('a node that lags keeps an idle, blocking transaction for at most 4 s: $lagMs ms', async ({ lagMs, expected }) => {
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask', 'hrtime', 'Date', 'performance'] })
    const now = jest.spyOn(performance, 'now').mockReturnValue(Math.ceil(performance.now()))
    try {
      const timed = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
      const { transaction = '' } = await timed.result<InteractResult>(interact({ immediate: true }))
      const isWanted = jest.spyOn(WriteQueue.prototype, 'isWanted', 'get').mockReturnValue(true)
      now.mockReturnValue(performance.now() + lagMs)
      jest.advanceTimersByTime(100)
      isWanted.mockRestore()
      expect(await timed.ask(interact({ transaction, end: 'commit' }))).toMatchObject(expected)
    } finally {
      now.mockRestore()
      jest.useRealTimers()
    }
  })

  test('its writes have a limit together, and it can still commit those within the limit', async () => {
    const limited = createWorld({
      replicas: { app_users: rqlited.replica },
      records: [recordOf('app_users')],
      limits: { statementsMax: 2 },
    })
    const first = await limited.result<InteractResult>(interact({ statements: [{ sql: PAY }, { sql: RECEIVE }] }))
    const second = await limited.result<InteractResult>(
      interact({ transaction: first.transaction ?? '', statements: [{ sql: PAY }] }),
    )
    expect(second.failure).toMatchObject({ code: 'REQUEST_TOO_LARGE', message: expect.stringContaining('3 writes') })
    await limited.result(interact({ transaction: second.transaction ?? '', end: 'commit' }))
    expect(await read(AMOUNTS)).toEqual([[70], [30]])
    const large = { sql: 'INSERT INTO notes (text) VALUES (?)', args: ['x'.repeat(21 * 1024 * 1024)] }
    const third = await limited.result<InteractResult>(interact({ statements: [large] }))
    expect(third.failure).toMatchObject({ code: 'REQUEST_TOO_LARGE', message: expect.stringContaining('bytes') })
    await limited.service.drain()
  })

  test('an app with as many open ones as it may have leaves room for another app', async () => {
    const shared = createWorld({
      replicas: { app_users: rqlited.replica, other_users: rqlited.replica },
      records: [recordOf('app_users'), recordOf('other_users')],
    })
    const begin = (app: string) => shared.ask(interact({}), { hops: 1, principal: { app } })
    let opened = 0
    while ((await begin('app')).ok) opened += 1
    expect([opened, (await begin('other')).ok]).toEqual([1_000, true])
    const customer = { hops: 1, principal: { app: 'other', databases: [database] } }
    for (opened = 0; (await shared.ask(interact({}), customer)).ok; ) opened += 1
    expect([opened, (await begin('other')).ok]).toEqual([250, true])
    await shared.service.drain()
  })
})
