import type { InteractResult, RowsResult } from '@dbcluster/protocol'
import type { World } from '@dbcluster/query/test-world'
import { beforeEach, describe, expect, test } from '@jest/globals'

const SCHEMA = [
  'CREATE TABLE racks (id INTEGER PRIMARY KEY, label)',
  'CREATE TABLE jars (id INTEGER PRIMARY KEY, rack REFERENCES racks ON DELETE CASCADE)',
  'CREATE TABLE lids (jar REFERENCES jars ON DELETE SET NULL)',
  "INSERT INTO racks VALUES (1, 'top'), (2, 'low')",
  'INSERT INTO jars VALUES (1, 1), (2, 2)',
]
const REBUILD = [
  'CREATE TABLE next (id INTEGER PRIMARY KEY, label NOT NULL)',
  'INSERT INTO next SELECT * FROM racks',
  'DROP TABLE racks',
  'ALTER TABLE next RENAME TO racks',
]
const RESTORED = ['CREATE TABLE saved AS SELECT * FROM jars', ...REBUILD, 'INSERT INTO jars SELECT * FROM saved']
const REPLACE = "INSERT OR REPLACE INTO racks VALUES (1, 'new')"

/**
 * The guards against rows that foreign keys delete by accident.
 * @param restartNode replaces the world by a new one on the same replica
 */
export const describeLostChildren = (world: () => World, restartNode: () => Promise<void>): void => {
  const database = 'users'
  let subject = 'test'
  const asCaller = () => ({ hops: 1, principal: { subject } })
  const statementsOf = (sqls: readonly string[]) => sqls.map((sql) => ({ sql }))
  const whole = async (sqls: readonly string[], more = {}): Promise<void> =>
    void (await world().result({ op: 'transaction', database, statements: statementsOf(sqls), ...more }, asCaller()))
  const interact = (sqls: readonly string[], more = {}) =>
    world().result<InteractResult>({ op: 'interact', database, statements: statementsOf(sqls), ...more }, asCaller())
  const open = async (sqls: readonly string[]): Promise<void> => {
    let { transaction } = await interact([])
    for (const sql of [...sqls, undefined]) {
      const step = await interact(sql === undefined ? [] : [sql], {
        transaction,
        ...(sql === undefined && { end: 'commit' }),
      })
      transaction = step.transaction
      if (step.failure === undefined) continue
      await interact([], { transaction, end: 'rollback' })
      throw step.failure
    }
  }
  const jars = async () =>
    (await world().result<RowsResult>({ op: 'query', database, statement: { sql: 'SELECT count(*) FROM jars' } }))
      .rows[0]?.[0]
  const refusal = (words: string) => ({ code: 'SQLITE_CONSTRAINT_FOREIGNKEY', message: expect.stringContaining(words) })

  describe.each([
    ['whole', whole],
    ['open', open],
  ])('a transaction that is %s', (kind, send) => {
    beforeEach(() => {
      subject = 'test'
      const drops = ['lids', 'jars', 'racks', 'saved', 'pots'].map((table) => `DROP TABLE IF EXISTS ${table}`)
      return whole([...drops, ...SCHEMA], { foreignKeys: false })
    })

    test('may drop a parent if it restores the children, or drops them too', async () => {
      await send(RESTORED)
      expect(await jars()).toBe(2)
      await send(['DROP TABLE racks', 'DROP TABLE jars'])
      await expect(jars()).rejects.toMatchObject({ message: expect.stringContaining('no such table') })
    })

    test('may drop a parent and its children, and create them anew', async () => {
      await send(['DROP TABLE racks', 'DROP TABLE jars', ...SCHEMA.slice(0, 2)])
      expect(await jars()).toBe(0)
    })

    test('is refused if it copies the emptied table through a view', async () => {
      await whole(['CREATE VIEW all_jars AS SELECT * FROM jars'])
      const copying = send(['DROP TABLE racks', 'CREATE TABLE pots AS SELECT * FROM all_jars', 'DROP TABLE jars'])
      await expect(copying.finally(() => whole(['DROP VIEW all_jars']))).rejects.toMatchObject(refusal('2 of jars'))
    })

    test('is refused if it copies the emptied table through a trigger', async () => {
      const copies = 'CREATE TRIGGER copies AFTER INSERT ON saved BEGIN INSERT INTO pots SELECT id FROM jars; END'
      await whole(['CREATE TABLE saved (n)', 'CREATE TABLE pots (id)', copies])
      const copying = send(['DROP TABLE racks', 'INSERT INTO saved VALUES (1)', 'DROP TABLE jars'])
      await expect(copying).rejects.toMatchObject(refusal('2 of jars'))
    })

    test('may read a view of other tables before it drops the children', async () => {
      await whole(['CREATE VIEW one AS SELECT 1'])
      const dropping = send(['DROP TABLE racks', 'SELECT * FROM one', 'DROP TABLE jars'])
      await expect(dropping.finally(() => whole(['DROP VIEW one']))).resolves.toBeUndefined()
    })

    test.each([
      ['keeps no children', REBUILD, '2 of jars'],
      ['restores some', [...RESTORED, 'DELETE FROM jars WHERE id = 2'], '1 of jars'],
      ['adds others', [...REBUILD, 'INSERT INTO jars VALUES (3, 1), (4, 1)'], '1 of jars'],
      ['forgets grandchildren', ['INSERT INTO lids VALUES (1)', ...RESTORED], '1 of lids'],
      ['renames the emptied table', [...REBUILD, 'ALTER TABLE jars RENAME TO pots'], '2 of jars'],
      [
        'copies the emptied table',
        [...REBUILD, 'CREATE TABLE pots AS SELECT * FROM jars', 'DROP TABLE jars'],
        '2 of jars',
      ],
    ])('is refused if it drops a parent and %s', async (_, sqls, lost) => {
      await expect(send(sqls)).rejects.toMatchObject(refusal(lost))
      expect(await jars()).toBe(2)
    })

    test('fires no action of a foreign key after PRAGMA foreign_keys=OFF on another connection', async () => {
      subject = `migrates ${kind}`
      const afterPragma = async (...sqls: readonly string[]): Promise<void> => {
        await interact([], { foreignKeys: false, end: 'rollback' })
        await send(sqls)
      }
      const many = Array<string>(101).fill('UPDATE lids SET jar = jar')
      await expect(afterPragma(...many, REPLACE)).rejects.toMatchObject(refusal('another connection'))
      // With and without foreign keys, these change equally many rows in all.
      for (const sql of [REPLACE, 'DELETE FROM racks'])
        await expect(afterPragma(sql, 'UPDATE jars SET id = id')).rejects.toMatchObject(refusal('another connection'))
      await afterPragma(
        "INSERT INTO racks VALUES (3, 'new')",
        'ALTER TABLE jars ADD size',
        'DELETE FROM racks WHERE id = 3',
      )
      expect(await jars()).toBe(2)
      subject = 'another caller'
      await send([REPLACE])
      expect(await jars()).toBe(1)
    })
  })

  test('after that PRAGMA, no kind of write fires an action until an ON, also at a node that has not seen it', async () => {
    subject = 'sends it alone'
    await whole([...['lids', 'jars', 'racks'].map((table) => `DROP TABLE IF EXISTS ${table}`), ...SCHEMA], {
      foreignKeys: false,
    })
    const schema = { op: 'query', database, statement: { sql: 'SELECT * FROM sqlite_schema' } } as const
    const before = await world().result(schema)
    const execute = (sql: string) => world().result({ op: 'execute', database, statement: { sql } }, asCaller())
    await interact([], { foreignKeys: false, end: 'rollback' })
    await restartNode()
    for (const sql of ['DELETE FROM racks', REPLACE]) {
      await expect(execute(sql)).rejects.toMatchObject(refusal('another connection'))
      const statements = statementsOf(['INSERT INTO racks VALUES (1, 1)', sql])
      const batch = world().result({ op: 'batch', database, statements }, asCaller())
      await expect(batch).rejects.toMatchObject(refusal('another connection'))
    }
    await execute("UPDATE racks SET label = 'new'")
    expect([await jars(), await world().result(schema)]).toEqual([2, before])
    await interact([], { foreignKeys: true, end: 'rollback' })
    await execute('DELETE FROM racks')
    expect(await jars()).toBe(0)
  })
}
