import { createClient, type Database, type Migration, prepareMigrations } from '@dbcluster/client'
import type { TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'

/** Migrations that each add a row to `runs`, so that a second run shows. The last one rebuilds a table that has child rows and a trigger. */
export const SHOP: readonly Migration[] = [
  {
    name: '1_shop',
    sql: `CREATE TABLE IF NOT EXISTS runs (name TEXT);
      CREATE TABLE IF NOT EXISTS users (id INTEGER PRIMARY KEY, name TEXT);
      CREATE TABLE IF NOT EXISTS orders (user INTEGER REFERENCES users ON DELETE CASCADE, at DEFAULT CURRENT_TIMESTAMP);
      INSERT INTO runs VALUES ('1_shop');`,
  },
  {
    name: '2_rows',
    sql: `BEGIN;
      CREATE TRIGGER IF NOT EXISTS ordered AFTER INSERT ON users BEGIN INSERT INTO orders (user) VALUES (new.id); END;
      INSERT INTO users (name) VALUES ('Ada'), ('Bob'), ('Cy; --');
      DELETE FROM users WHERE name = 'Bob';
      INSERT INTO runs VALUES ('2_rows');
      COMMIT;`,
  },
  {
    name: '10_rebuild',
    sql: `PRAGMA defer_foreign_keys=ON;
      PRAGMA foreign_keys=OFF;
      CREATE TABLE new_users (id INTEGER PRIMARY KEY, name TEXT NOT NULL);
      INSERT INTO new_users SELECT id, name FROM users;
      DROP TABLE users;
      ALTER TABLE new_users RENAME TO users;
      CREATE TRIGGER ordered AFTER INSERT ON users BEGIN INSERT INTO orders (user) VALUES (new.id); END;
      INSERT INTO runs VALUES ('10_rebuild');
      PRAGMA foreign_key_check;
      PRAGMA foreign_keys=ON;
      PRAGMA defer_foreign_keys=OFF;`,
  },
]

/** Checks that a database has each migration of {@link SHOP} exactly once, and its child rows. */
export const expectShop = async (db: Database): Promise<void> => {
  const { values } = await db.query('SELECT (SELECT group_concat(name) FROM runs), group_concat(user) FROM orders')
  expect([db.name, values]).toEqual([db.name, [['1_shop,2_rows,10_rebuild', '1,3']]])
}

/** The SDK's migrations of one database. The tests follow one another. */
export const describeSchemaMigrations = (cluster: () => TestCluster): void =>
  describe('migrations of one database', () => {
    let db: Database
    const after = (sql: string) => prepareMigrations([...SHOP, { name: '11_next.sql', sql }])
    beforeAll(async () => {
      db = await cluster().httpClient().database('migrated', { open: false })
    })
    afterAll(() => cluster().client().databases.delete('migrated'))

    test('a status creates no database; racing runners apply each file once, and child rows stay', async () => {
      const migrations = await prepareMigrations(SHOP.slice(0, 2))
      await expect(migrations.status(db)).rejects.toMatchObject({ code: 'DATABASE_NOT_FOUND' })
      await expect(migrations.apply(db, { create: false })).rejects.toMatchObject({ code: 'DATABASE_NOT_FOUND' })
      const other = await cluster().client().database('migrated', { open: false })
      const results = await Promise.all([db, other, db].map((one) => migrations.apply(one)))
      expect(results.flatMap(({ applied }) => applied).sort()).toEqual(['1_shop', '2_rows'])
    })

    test('a file is applied once if a request is lost, and then arrives behind its repetition whose answer is lost', async () => {
      let late: (() => Promise<Response>) | undefined
      const lossy: typeof fetch = async (url, init) => {
        if (!String(url).endsWith('/transaction')) return await fetch(url, init)
        const send = () => fetch(url, { ...init, signal: null })
        if (late !== undefined) for (const request of [send, late]) await (await request()).text()
        late = send
        throw new TypeError('fetch failed')
      }
      const client = createClient({ url: cluster().gateway.url, apiKey: cluster().key, fetch: lossy })
      const result = await (await prepareMigrations(SHOP)).apply(await client.database('migrated'))
      expect(result.applied).toEqual(['10_rebuild'])
      await expectShop(db)
    })

    test.each([
      ['\nINSERT INTO nowhere VALUES (1)', 'SQL_ERROR', '11_next.sql:3: no such table: nowhere'],
      [
        'PRAGMA foreign_keys=OFF;\nUPDATE users SET name = NULL',
        'SQLITE_CONSTRAINT_NOTNULL',
        '11_next.sql:3: NOT NULL',
      ],
      ['DROP TABLE users', 'SQLITE_CONSTRAINT_FOREIGNKEY', '11_next.sql: it would leave rows whose foreign key has no'],
    ])('a file that fails changes nothing, and names its place: %j', async (sql, code, message) => {
      const migrations = await after(`INSERT INTO runs VALUES ('half');\n${sql}`)
      await expect(migrations.apply(db)).rejects.toMatchObject({ code, message: expect.stringContaining(message) })
      expect((await migrations.status(db)).pending).toEqual(['11_next'])
      await expectShop(db)
    })

    test('files that are changed, missing or out of order stop a run, unless a rule allows them', async () => {
      const [first, second, third] = SHOP as [Migration, Migration, Migration]
      const early = { name: '3_early', sql: 'CREATE TABLE early (a)' }
      const edited = { name: '2_rows', sql: 'DELETE FROM runs' }
      // An earlier release of an application goes on working.
      expect(await (await prepareMigrations([first])).apply(db)).toMatchObject({ missing: ['10_rebuild', '2_rows'] })
      for (const [list, details, rules, result] of [
        [
          [first, second, early, third],
          { outOfOrder: ['3_early'] },
          { allowOutOfOrder: true },
          { applied: ['3_early'] },
        ],
        [[...SHOP, { name: '12', sql: '' }], { missing: ['3_early'] }, { allowMissing: true }, { applied: ['12'] }],
        [[first, edited], { changed: ['2_rows'] }, { acceptChanged: ['2_rows.sql'] }, { recorded: ['2_rows'] }],
      ] as const) {
        const migrations = await prepareMigrations(list)
        await expect(migrations.apply(db)).rejects.toMatchObject({ code: 'CONFLICT', details })
        expect(await migrations.apply(db, rules)).toMatchObject(result)
        expect(await migrations.apply(db)).toMatchObject({ applied: [], recorded: [] })
      }
      await expectShop(db)
    })

    test('a baseline records what another tool has applied, and orphans that were there before stop no file', async () => {
      await db.transaction(['DROP TABLE dbcluster_migrations', 'INSERT INTO orders (user) VALUES (9)'], {
        foreignKeys: false,
      })
      const migrations = await after(
        'PRAGMA foreign_keys=OFF; DROP TABLE early; DELETE FROM orders WHERE user = 9; INSERT INTO orders (user) VALUES (8)',
      )
      expect(await migrations.apply(db, { baseline: '10_rebuild' })).toMatchObject({
        recorded: ['1_shop', '2_rows', '10_rebuild'],
        applied: ['11_next'],
      })
      await db.execute('DELETE FROM orders WHERE user = 8')
      await expectShop(db)
    })
  })
