import type { InteractResult, RowsResult, WriteResult } from '@dbcluster/protocol'
import type { World } from '@dbcluster/query/test-world'
import { beforeEach, describe, expect, test } from '@jest/globals'

interface Scene {
  readonly world: World
  setViews(has: boolean): void
}

const FIRE = 'UPDATE firing SET n = n + 1'
const SEEN = 'SELECT id FROM seen'
const PLAIN = 'CREATE TABLE target (k UNIQUE)'
const IGNORING = 'CREATE TABLE target (k UNIQUE ON CONFLICT IGNORE)'
const VIEW = [
  'CREATE VIEW target AS SELECT 1 AS k',
  'CREATE TRIGGER instead INSTEAD OF INSERT ON target BEGIN SELECT 1; END',
]
const UPSERT = 'INSERT INTO firing (id) VALUES (1) ON CONFLICT DO UPDATE SET n = 9'

/** The definitions of `target`, on which a trigger's insert of the existing key 1 sets no rowid, and the write that fires the trigger. */
const SETS_NONE: readonly (readonly [name: string, definitions: readonly string[], fire: string])[] = [
  ['ON CONFLICT IGNORE', [IGNORING], FIRE],
  ['WITHOUT ROWID', ['CREATE TABLE target (k PRIMARY KEY ON CONFLICT REPLACE) WITHOUT ROWID'], FIRE],
  ['RAISE(IGNORE)', [PLAIN, 'CREATE TRIGGER skips BEFORE INSERT ON target BEGIN SELECT RAISE(IGNORE); END'], FIRE],
  ['OR IGNORE of the firing statement', [PLAIN], 'UPDATE OR IGNORE firing SET n = n + 1'],
  [
    'OR IGNORE in another trigger',
    [PLAIN, 'CREATE TRIGGER passes AFTER UPDATE ON owners BEGIN UPDATE OR IGNORE firing SET n = 5; END'],
    'UPDATE owners SET id = 3 WHERE id = 2',
  ],
  ['a view, through a foreign key', VIEW, 'DELETE FROM owners WHERE id = 1'],
]

/** Triggers that call `last_insert_rowid()` after an insert that sets none, on every way of a write. */
export const describeTriggerRowid = (scene: () => Scene): void => {
  const database = 'users'
  const statementsOf = (sqls: readonly string[]) => sqls.map((sql) => ({ sql }))
  const execute = (sql: string) => scene().world.result<WriteResult>({ op: 'execute', database, statement: { sql } })
  const together = (op: 'batch' | 'transaction', sqls: readonly string[], more = {}) =>
    scene().world.result<{ results: WriteResult[] }>({ op, database, statements: statementsOf(sqls), ...more })
  const interact = (sqls: readonly string[], more = {}) =>
    scene().world.result<InteractResult>({ op: 'interact', database, statements: statementsOf(sqls), ...more })
  const seen = async () =>
    (await scene().world.result<RowsResult>({ op: 'query', database, statement: { sql: SEEN } })).rows.flat()
  const another = () => together('transaction', ['REPLACE INTO others (id) VALUES (777)'])
  const define = (definitions: readonly string[]) =>
    together('transaction', [
      'CREATE TABLE owners (id INTEGER PRIMARY KEY)',
      'CREATE TABLE firing (id INTEGER PRIMARY KEY, n, owner REFERENCES owners ON DELETE SET NULL)',
      'CREATE TABLE others (id INTEGER PRIMARY KEY, n)',
      'CREATE TABLE seen (id)',
      'CREATE TRIGGER stores AFTER UPDATE ON firing BEGIN INSERT INTO target VALUES (1); INSERT INTO seen VALUES (last_insert_rowid()); END',
      ...definitions,
      'INSERT INTO owners VALUES (1), (2)',
      'INSERT INTO firing VALUES (1, 0, 1)',
      'INSERT INTO target VALUES (1)',
    ])

  describe('a trigger whose insert sets no rowid', () => {
    beforeEach(async () => {
      scene().setViews(true)
      await execute('DROP VIEW IF EXISTS target').catch(() => execute('DROP TABLE target'))
      await together(
        'transaction',
        ['firing', 'owners', 'others', 'seen'].map((table) => `DROP TABLE IF EXISTS ${table}`),
      )
    })

    test.each(SETS_NONE)('does not see the rowid of another request: %s', async (_, definitions, fire) => {
      await define(definitions)
      await another()
      await together('transaction', [fire])
      expect(await seen()).toEqual([0])
    })

    test('sees the same alone, in a batch, without foreign keys, and among the writes of other callers', async () => {
      await define(VIEW)
      const ways: readonly (() => Promise<unknown>)[] = [
        () => together('batch', [FIRE, 'SELECT 1']),
        () => execute(FIRE),
        () => together('transaction', [FIRE], { foreignKeys: false }),
        () => Promise.all([another(), another(), execute(FIRE), another()]),
      ]
      for (const way of ways) await another().then(way)
      expect(await seen()).toEqual([0, 0, 0, 0])
    })

    test.each([true, false])('commits what its open transaction saw (private views: %s)', async (hasViews) => {
      await define(VIEW)
      scene().setViews(hasViews)
      await another()
      const first = await interact([FIRE, UPSERT, 'INSERT INTO others (id) VALUES (5)'], { immediate: true })
      const undone = ['SAVEPOINT s', 'INSERT INTO others (id) VALUES (6)', 'ROLLBACK TO s']
      const second = await interact(undone, { transaction: first.transaction })
      const unchanged = 'INSERT INTO others (id) VALUES (5) ON CONFLICT DO NOTHING'
      const { results, transaction } = await interact([unchanged, UPSERT, SEEN], { transaction: second.transaction })
      await interact([], { transaction, end: 'commit' })
      expect(results.at(-1)).toMatchObject({ rows: [[0], [0], [5]] })
      expect(await seen()).toEqual([0, 0, 5])
    })

    test('leaves other writes their own last_insert_id', async () => {
      await define(VIEW)
      const upsert = 'INSERT INTO others (id) VALUES (5) ON CONFLICT DO UPDATE SET n = 1'
      const { results } = await together('transaction', [upsert, upsert])
      expect(results.map(({ lastInsertId }) => lastInsertId)).toEqual([5, 0])
    })
  })
}
