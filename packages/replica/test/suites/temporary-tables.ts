import { MetadataTable } from '@dbcluster/metadata'
import type { InteractResult, Operation, RowsResult } from '@dbcluster/protocol'
import { createWorld, recordOf, type World } from '@dbcluster/query/test-world'
import type { HostedReplica } from '@dbcluster/rqlite'
import { describe, expect, test } from '@jest/globals'

const database = 'users'
const WAYS = {
  whole: { op: 'transaction' },
  open: { op: 'interact', end: 'commit' },
  'open without foreign keys': { op: 'interact', end: 'commit', foreignKeys: false },
  'whole without foreign keys': { op: 'transaction', foreignKeys: false },
} as const
type Way = keyof typeof WAYS
const ALL = Object.keys(WAYS) as Way[]
const CREATE = 'CREATE TEMP TABLE tmp (a)'

const operationOf = (given: object, sqls: readonly string[]): Operation =>
  ({ database, statements: sqls.map((sql) => ({ sql })), ...given }) as Operation

/** Needs the tables `accounts`, with ann and bob, `notes` and `lines`. */
export const describeTemporaryTables = (of: () => { readonly world: World; readonly replica: HostedReplica }): void =>
  describe('a temporary table', () => {
    const send = (given: object, ...sqls: readonly string[]) =>
      of().world.result<InteractResult>(operationOf(given, sqls))

    /** @throws the failure, after it has ended the transaction */
    const run = async (way: Way, sqls: readonly string[], world = of().world) => {
      const { results, failure, transaction } = await world.result<InteractResult>(operationOf(WAYS[way], sqls))
      if (transaction !== undefined)
        await world.result(operationOf({ op: 'interact', transaction, end: 'rollback' }, []))
      if (failure !== undefined) throw failure
      return results
    }
    const read = async (sql: string) =>
      (await of().world.result<RowsResult>({ op: 'query', database, statement: { sql } })).rows
    const left = () => read("SELECT name FROM sqlite_schema WHERE name LIKE '%tmp%' OR name = 'sqlite_sequence'")

    test.each(ALL)('is gone after the commit: %s', async (way) => {
      const results = await run(way, [
        'DROP TABLE IF EXISTS temp.accounts',
        'CREATE TEMP TABLE IF NOT EXISTS tmp AS SELECT owner FROM accounts WHERE amount > 0',
        'CREATE TEMPORARY TABLE IF NOT EXISTS TMP (other)',
        'CREATE TABLE temp."tmp ""2" (id INTEGER PRIMARY KEY, at DEFAULT CURRENT_TIMESTAMP, r DEFAULT (random()))',
        'CREATE UNIQUE INDEX temp.tmp_owner ON tmp (owner)',
        'ALTER TABLE temp.tmp ADD n DEFAULT 7',
        'INSERT INTO temp."tmp ""2" (id) VALUES (4), (5)',
        'UPDATE accounts SET amount = temp.tmp.n FROM temp.tmp WHERE tmp.owner = accounts.owner',
        'INSERT INTO notes (id, text) SELECT id, typeof(at) || typeof(r) FROM "tmp ""2"',
      ])
      expect(results.map(({ rowsAffected }) => rowsAffected)).toEqual([0, 0, 0, 0, 0, 0, 2, 1, 2])
      expect(await read('SELECT amount FROM accounts ORDER BY owner')).toEqual([[7], [0]])
      expect(await read('SELECT DISTINCT text FROM notes')).toEqual([['textinteger']])
      expect(await left()).toEqual([])
    })

    test.each(ALL)('is gone after a failure: %s', async (way) => {
      const sqls = ['CREATE TEMP TABLE tmp (a UNIQUE)', 'INSERT INTO tmp VALUES (1), (1)']
      await expect(run(way, sqls)).rejects.toMatchObject({ message: 'UNIQUE constraint failed: tmp.a' })
      expect(await left()).toEqual([])
    })

    test.each(['whole', 'open'] as const)('shows in the schema temp, and only there: %s', async (way) => {
      const results = await run(way, [
        'CREATE TEMP TABLE tmp (a DEFAULT CURRENT_DATE)',
        'INSERT INTO temp.tmp VALUES (1) RETURNING a',
        'SELECT temp.tmp.a, (SELECT count(*) FROM temp.tmp) FROM tmp',
        'SELECT name, sql FROM sqlite_temp_master',
        "SELECT count(*) FROM sqlite_master m WHERE m.name IN ('tmp', 'notes')",
        'PRAGMA temp.table_info(tmp)',
        'PRAGMA main.table_info(tmp)',
        'DROP TABLE temp.tmp',
        'SELECT name FROM sqlite_temp_master',
      ])
      expect(results.slice(1)).toMatchObject([
        { rows: [[1]] },
        { columns: ['a', '(SELECT count(*) FROM temp.tmp)'], rows: [[1, 1]] },
        { columns: ['name', 'sql'], rows: [['tmp', 'CREATE TABLE tmp (a DEFAULT CURRENT_DATE)']] },
        { rows: [[1]] },
        { rows: [[0, 'a', '', 0, 'CURRENT_DATE', 0]] },
        { rows: [] },
        {},
        { rows: [] },
      ])
    })

    test('follows savepoints over several requests, and nobody else sees it', async () => {
      let last = await send({ op: 'interact' }, CREATE, 'SAVEPOINT s', 'DROP TABLE tmp')
      const next = () => ({ op: 'interact', transaction: last.transaction })
      last = await send(next(), 'CREATE TEMP TABLE kept (a)', 'ROLLBACK TO s', 'INSERT INTO temp.tmp VALUES (3)')
      await expect(read('SELECT * FROM tmp')).rejects.toMatchObject({ message: 'no such table: tmp' })
      last = await send(next(), 'CREATE TEMP TABLE kept (a, a)')
      expect(last.failure).toBeDefined()
      await send({ ...next(), end: 'commit' }, 'CREATE TABLE kept AS SELECT * FROM tmp')
      expect([await read('SELECT * FROM kept'), await left()]).toEqual([[[3]], []])
      await run('whole', ['DROP TABLE kept'])
    })

    test.each([
      ['CREATE TEMP TABLE IF NOT EXISTS Accounts (a)', 'the table "accounts" of the database uses that name'],
      ['CREATE VIEW v AS SELECT * FROM tmp2; CREATE TEMP TABLE tmp2 (a)', 'the view "v" of the database'],
      ['CREATE INDEX IF NOT EXISTS notes ON tmp (a)', 'uses that name'],
      ['CREATE TABLE IF NOT EXISTS tmp (a)', '"tmp" is temporary'],
      ['CREATE TABLE c (a REFERENCES tmp)', '"tmp" is temporary'],
      ['CREATE VIEW v AS SELECT * FROM tmp', '"tmp" is temporary'],
      ['CREATE TRIGGER g AFTER INSERT ON tmp BEGIN SELECT 1; END', '"tmp" is temporary'],
      ['CREATE TRIGGER g AFTER INSERT ON notes BEGIN DELETE FROM tmp; END', '"tmp" is temporary'],
      ["CREATE VIRTUAL TABLE f USING fts5(a, content='tmp')", '"tmp" is temporary'],
      ['ALTER TABLE tmp RENAME TO kept', '"tmp" is temporary'],
      ['ALTER TABLE tmp ADD b REFERENCES notes', 'cannot have REFERENCES'],
      ['CREATE TEMP TABLE tmp2 (id INTEGER PRIMARY KEY AUTOINCREMENT)', 'AUTOINCREMENT'],
      ['CREATE TEMP VIEW v AS SELECT 1', 'temporary objects are not allowed'],
      ['CREATE TEMP TRIGGER g AFTER INSERT ON notes BEGIN SELECT 1; END', 'temporary objects are not allowed'],
      ['CREATE VIRTUAL TABLE temp.f USING fts5(a)', 'the schema temp cannot be written'],
      ['CREATE TEMP TABLE _dbcluster_insert (a)', 'reserved name'],
      ['DROP TABLE temp._dbcluster_insert', 'reserved name'],
      ['PRAGMA table_list', 'cannot have PRAGMA table_list'],
      ['DELETE FROM temp.accounts', 'no such table: temp.accounts'],
      ['DELETE FROM main.tmp', 'no such table: main.tmp'],
      ['SELECT * FROM main.tmp', 'no such table: main.tmp'],
    ])('is refused with the reason: %s', async (text, words) => {
      const sqls = [CREATE, ...text.split(/; (?=CREATE)/)]
      for (const way of ['whole', 'open'] as const)
        await expect(run(way, sqls)).rejects.toMatchObject({ message: expect.stringContaining(words) })
    })

    test('needs a transaction, and a key that can write', async () => {
      await expect(send({ op: 'batch' }, CREATE)).rejects.toMatchObject({ hint: expect.stringContaining('BEGIN') })
      const replicas = { app_users: of().replica }
      const reading = createWorld({ replicas, records: [recordOf('app_users')], principal: { scope: 'read' } })
      for (const way of ALL) await expect(run(way, [CREATE], reading)).rejects.toMatchObject({ code: 'FORBIDDEN' })
    })

    test.each(ALL)('counts for max_size: %s', async (way) => {
      const table = new MetadataTable({ actor: 'test' })
      table.merge([recordOf('app_users')])
      const records = [table.putSettings('app_users', { max_size: 1_000_000 }) ?? recordOf('app_users')]
      const limited = createWorld({ replicas: { app_users: of().replica }, records })
      const fill = (bytes: number) =>
        run(way, [CREATE, `INSERT INTO tmp VALUES (zeroblob(${bytes}))`, 'DROP TABLE tmp'], limited)
      await fill(1_000)
      await expect(fill(1_100_000)).rejects.toMatchObject({ code: 'DATABASE_FULL' })
      await limited.service.drain()
    })
  })
