import { afterAll, afterEach, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { FileReader, type PrivateView, type ViewStep } from '../src/index.js'
import { ViewScheduler } from '../src/views/view-scheduler.js'
import { readerProgram } from './support/reader-program.js'
import { WrittenFile } from './support/written-file.js'

// With the usual budget, a busy machine would move some cheap jobs.
const reader = new FileReader({ program: readerProgram(), processesMax: 2, budgetMs: 200 })
let inProcess: jest.SpiedFunction<ViewScheduler['acquire']>
let written: WrittenFile
beforeEach(() => {
  written = new WrittenFile()
  written.write(`CREATE TABLE t (id INTEGER PRIMARY KEY, x UNIQUE); INSERT INTO t VALUES (1, 1), (2, 2);
    CREATE TABLE child (parent REFERENCES t); INSERT INTO child VALUES (1)`)
  inProcess = jest.spyOn(ViewScheduler.prototype, 'acquire')
})
afterEach(async () => {
  await reader.release(written.file.path)
  written.remove()
  inProcess.mockRestore()
})
afterAll(() => reader.close())

const SUM = 'SELECT sum(x) FROM t'
const INSERT = 'INSERT INTO t (x) VALUES (10) RETURNING id'

/** A transaction that remembers its writes, as an open transaction does. */
const begin = (foreignKeys = true) => {
  const history: ViewStep[] = [{ sql: 'BEGIN' }]
  const source = { path: written.file.path, foreignKeys, spillDirectory: written.directory }
  const view: PrivateView = reader.views.open({ history: () => history, beginsHere: true, ...source })
  const run = async (sql: string, timeLimitMs = 60_000) => {
    const limits = { rowsMax: 100, bytesMax: 1_000_000 }
    const [outcome] = (await view.run({ steps: [{ sql }], stopsAtFailure: true, limits, timeLimitMs })).outcomes
    if (outcome === undefined || 'failure' in outcome) return outcome?.failure
    if (!sql.startsWith('SELECT')) history.push({ sql })
    return outcome.rows
  }
  return { run, close: () => view.close() }
}
const once = async (sql: string, foreignKeys = true) => {
  const { run, close } = begin(foreignKeys)
  return run(sql).finally(close)
}

describe('a cheap view needs no process', () => {
  afterEach(() => expect(inProcess).not.toHaveBeenCalled())

  test('it keeps its moment and its writes, and leaves neither to the next view', async () => {
    const first = begin()
    expect(await first.run(INSERT)).toEqual([[3]])
    written.write('INSERT INTO t (x) VALUES (100)')
    expect([await first.run(SUM), await once(SUM)]).toEqual([[[13]], [[103]]])
    first.close()
    expect([await once(SUM), await once(INSERT), await once(INSERT)]).toEqual([[[103]], [[4]], [[4]]])
  })

  test('it does not wait behind reads that have used up their turns', async () => {
    await once(SUM)
    const job = { file: written.file, statement: { sql: SUM, params: [] }, limits: { rowsMax: 1, bytesMax: 100 } }
    const caller = { signal: new AbortController().signal }
    do await reader.read(job, caller)
    while (typeof reader.readNow(job) === 'string')
    while (reader.readNow(job) !== 'busy');
    const waiting = reader.read(job, caller)
    expect(await Promise.race([waiting.then(() => 'the read'), once(SUM)])).toEqual([[3]])
    await waiting
  })

  test('it has savepoints', async () => {
    const { run } = begin()
    for (const sql of [INSERT, 'SAVEPOINT s0', 'UPDATE t SET x = -x', 'ROLLBACK TO s0']) await run(sql)
    expect(await run(SUM)).toEqual([[13]])
  })

  test('it sees a new schema, and the pages after a checkpoint', async () => {
    const all = 'SELECT * FROM t WHERE id = 1'
    expect(await once(all)).toEqual([[1, 1]])
    written.write('ALTER TABLE t ADD y DEFAULT 7')
    expect(await once(all)).toEqual([[1, 1, 7]])
    written.write('UPDATE t SET y = 8; PRAGMA wal_checkpoint(TRUNCATE)')
    expect(await once(all)).toEqual([[1, 1, 8]])
    written.write('UPDATE t SET y = 9')
    expect(await once(all)).toEqual([[1, 1, 9]])
  })

  test('it takes the plan that new statistics give', async () => {
    const first = 'SELECT id FROM pairs WHERE a > 0 AND b > 0 LIMIT 1'
    const prefer = (index: string) =>
      written.write(`UPDATE sqlite_stat1 SET stat = iif(idx = '${index}', '10 1', '1000000 1000000')`)
    written.write(`CREATE TABLE pairs (id INTEGER PRIMARY KEY, a, b, c); INSERT INTO pairs VALUES (1, 1, 2, 0), (2, 2, 1, 0);
      CREATE INDEX by_a ON pairs (a); CREATE INDEX by_b ON pairs (b); ANALYZE pairs`)
    const chosen = []
    for (const index of ['by_a', 'by_b']) {
      prefer(index)
      chosen.push(await once(first))
    }
    expect(chosen).toEqual([[[1]], [[2]]])
  })
})

describe('a view moves to a process with its moment and its writes', () => {
  test.each([
    ['a slow function', "SELECT sum(x) FROM t WHERE 'a' LIKE 'A'", [[13]]],
    ['a large value', 'SELECT length(zeroblob(100000) || sum(x)) FROM t', [[0]]],
    ['a failure', 'INSERT INTO t (x) VALUES (10)', 'UNIQUE constraint failed: t.x'],
    ['a write that fails after some rows', 'INSERT INTO t (x) VALUES (20), (10)', 'UNIQUE constraint failed: t.x'],
    ['a change of the schema', 'CREATE TABLE u (x)', []],
  ])('for %s', async (_, sql, expected) => {
    const { run } = begin()
    await run(INSERT)
    written.write('INSERT INTO t (x) VALUES (100)')
    expect([await run(sql), await run(SUM)]).toEqual([expected, [[13]]])
    expect(inProcess).toHaveBeenCalled()
    expect(await once(SUM)).toEqual([[103]])
  })

  test('for a write that does not end', async () => {
    written.write(
      `INSERT INTO t WITH n(i) AS (SELECT 3 UNION ALL SELECT i + 1 FROM n WHERE i < 3000) SELECT i, i FROM n`,
    )
    const endless = 'INSERT INTO child SELECT a.id FROM t a, t b, t c'
    await expect(begin().run(endless, 500)).rejects.toMatchObject({ reason: 'timeout' })
    expect(await once('SELECT count(*) FROM child')).toEqual([[1]])
  })

  test('and fails there if a checkpoint has overwritten its pages', async () => {
    const { run } = begin()
    await run(SUM)
    written.write('INSERT INTO child VALUES (2); PRAGMA wal_checkpoint(TRUNCATE)')
    await expect(run('SELECT count(*) FROM child')).rejects.toMatchObject({ reason: 'outdated' })
  })
})

test('each view has its own setting of foreign keys', async () => {
  const orphan = 'INSERT INTO child VALUES (9)'
  expect([await once(orphan, false), await once(orphan), await once(orphan, false)]).toEqual([
    [],
    'FOREIGN KEY constraint failed',
    [],
  ])
})

test.each([
  ['triggers', 'CREATE TRIGGER adopt AFTER DELETE ON t BEGIN INSERT INTO child VALUES (1); END'],
  ['cascades', 'CREATE TABLE follower (parent REFERENCES t ON DELETE CASCADE)'],
])('a write with %s runs here only after a process has run it quickly', async (_, definition) => {
  const remove = 'DELETE FROM t WHERE id = 2 RETURNING x'
  written.write(definition)
  await once(SUM)
  expect(inProcess).not.toHaveBeenCalled()
  expect(await once(remove)).toEqual([[2]])
  expect(inProcess).toHaveBeenCalled()
  do {
    inProcess.mockClear()
    expect(await once(remove)).toEqual([[2]])
  } while (inProcess.mock.calls.length > 0)
})
