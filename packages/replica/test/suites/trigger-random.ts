import type { InteractResult, RowsResult, StatementResult, WriteResult } from '@dbcluster/protocol'
import type { TestReplica } from '@dbcluster/query/test-rqlited'
import type { World } from '@dbcluster/query/test-world'
import { beforeEach, describe, expect, test } from '@jest/globals'

interface Scene {
  readonly world: World
  readonly rqlited: TestReplica
  setViews(has: boolean): void
}

const numbers = (n: number): string => `SELECT value FROM generate_series(1, ${n})`

/** Triggers with random values, on every way of a write. */
export const describeTriggerRandom = (scene: () => Scene): void => {
  const database = 'users'
  const statementsOf = (sqls: readonly string[]) => sqls.map((sql) => ({ sql }))
  const execute = (sql: string) => scene().world.result<WriteResult>({ op: 'execute', database, statement: { sql } })
  const together = async (op: 'batch' | 'transaction', sqls: readonly string[], more = {}) =>
    (
      await scene().world.result<{ results: StatementResult[] }>({
        op,
        database,
        statements: statementsOf(sqls),
        ...more,
      })
    ).results
  const interact = (sqls: readonly string[], more = {}) =>
    scene().world.result<InteractResult>({ op: 'interact', database, statements: statementsOf(sqls), ...more })
  const read = async (sql: string) =>
    (await scene().world.result<RowsResult>({ op: 'query', database, statement: { sql } })).rows
  /** The tags, the different ones, and what is left in the hidden tables. */
  const counts = async () => {
    const left = 'SELECT (SELECT count(*) FROM _dbcluster_pool) + (SELECT count(*) FROM _dbcluster_drawn)'
    const [hidden] = (await scene().rqlited.replica.client.query([{ sql: left }])).results
    return [...((await read('SELECT count(*), count(DISTINCT tag) FROM tags'))[0] ?? []), Number(hidden?.rows[0]?.[0])]
  }

  describe('a trigger with random values', () => {
    beforeEach(async () => {
      scene().setViews(true)
      await together('transaction', [
        ...['items', 'shelves', 'tags'].map((table) => `DROP TABLE IF EXISTS ${table}`),
        'CREATE TABLE shelves (id INTEGER PRIMARY KEY)',
        'CREATE TABLE items (n UNIQUE, shelf REFERENCES shelves ON DELETE SET NULL)',
        'CREATE TABLE tags (tag DEFAULT (uuid_blob(uuid4())), n)',
        'CREATE TRIGGER added AFTER INSERT ON items BEGIN INSERT INTO tags (n) VALUES (new.n); END',
        'CREATE TRIGGER moved AFTER UPDATE ON items BEGIN UPDATE tags SET tag = random() WHERE rowid = new.rowid; END',
      ])
    })

    test('gets a value for each of 20,000 rows, also through a cascade', async () => {
      await execute('INSERT INTO shelves VALUES (1)')
      expect(await execute(`INSERT INTO items SELECT value, 1 FROM (${numbers(20_000)})`)).toEqual({
        rowsAffected: 20_000,
        lastInsertId: 20_000,
      })
      await execute('UPDATE items SET shelf = NULL WHERE n > 300')
      await execute('DELETE FROM shelves')
      expect(await read('SELECT DISTINCT typeof(tag) FROM tags')).toEqual([['integer']])
      expect(await counts()).toEqual([20_000, 20_000, 0])
    })

    test.each([true, false])('works in a batch with a failure, and with rows. Views: %s', async (hasViews) => {
      scene().setViews(hasViews)
      const sqls = [
        `INSERT INTO items (n) ${numbers(300)}`,
        'INSERT INTO items (n) VALUES (301), (1)',
        'INSERT OR IGNORE INTO items (n) VALUES (1), (0) RETURNING n',
      ]
      expect(await together('batch', sqls)).toMatchObject([
        { rowsAffected: 300 },
        { error: { code: 'SQLITE_CONSTRAINT_UNIQUE' } },
        { rows: [[0]] },
      ])
      expect(await counts()).toEqual([301, 301, 0])
    })

    test('works in a group, with a key, and without foreign keys', async () => {
      await Promise.all([1, 2, 3, 4].map((n) => execute(`INSERT INTO items (n) VALUES (${n})`)))
      await together('transaction', ['INSERT INTO items (n) VALUES (5)'], { idempotencyKey: 'once-with-a-pool' })
      await together('transaction', [`INSERT INTO items SELECT -value, 9 FROM (${numbers(100)})`], {
        foreignKeys: false,
      })
      expect(await counts()).toEqual([105, 105, 0])
    })

    test.each([true, false])('commits the values that an open transaction has seen. Views: %s', async (hasViews) => {
      scene().setViews(hasViews)
      const all = 'SELECT hex(tag) FROM tags ORDER BY n'
      const undone = ['SAVEPOINT s', 'INSERT INTO items (n) VALUES (0)', 'ROLLBACK TO s']
      const first = await interact([
        `INSERT INTO items (n) ${numbers(50)}`,
        ...undone,
        'UPDATE items SET n = n WHERE n = 7',
        all,
      ])
      expect(first.failure).toBeUndefined()
      expect((await interact([], { transaction: first.transaction, end: 'commit' })).failure).toBeUndefined()
      expect(await read(all)).toEqual(first.results.at(-1)?.rows)
      expect(await counts()).toEqual([50, 50, 0])
    })

    test('survives ALTER COLUMN, hides its tables, and refuses changes() of an earlier statement', async () => {
      await execute('ALTER TABLE items ALTER COLUMN n TO n INTEGER UNIQUE')
      await execute('INSERT INTO items (n) VALUES (1)')
      expect(await counts()).toEqual([1, 1, 0])
      expect(await read("SELECT name FROM sqlite_schema WHERE sql LIKE '%dbcluster%'")).toEqual([])
      await expect(
        together('transaction', ['DELETE FROM tags', 'INSERT INTO items (n) VALUES (changes())']),
      ).rejects.toMatchObject({ code: 'NONDETERMINISTIC_SQL' })
    })
  })
}
