import type { TestCluster } from '@dbcluster/testkit'
import { afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { type Client, createClient } from '@libsql/client/http'
import { createClient as createWebSocketClient } from '@libsql/client/ws'

/** The keys that the cluster needs. */
export const LIBSQL_KEYS = {
  shop: { app: 'demo', scope: 'write', databases: ['shop'] },
  reader: { app: 'demo', scope: 'read', databases: ['shop'] },
} as const

/** The official libSQL client, at nodes that serve HTTP and at a gateway. */
export const describeLibsql = (of: () => TestCluster): void =>
  describe('libSQL', () => {
    let cluster: TestCluster
    beforeAll(() => {
      cluster = of()
    })

    const client = (url: string, key: string): Client => createClient({ url, authToken: key })
    const nodeUrl = (node = 0): string => cluster.nodes[node]?.url ?? ''
    const shop = (): Client => client(nodeUrl(), cluster.keys.shop ?? '')

    describe('a libSQL client finds its database', () => {
      const addresses: readonly (readonly [string, () => Client])[] = [
        ['by a key for one database, at a node', () => shop()],
        ['by a key for one database, at the gateway', () => client(cluster.gateway.url, cluster.keys.shop ?? '')],
        ['by the path, at a node', () => client(`${nodeUrl(1)}/db/shop/`, cluster.key)],
        ['by the path, at the gateway', () => client(`${cluster.gateway.url}/db/shop/`, cluster.key)],
      ]
      test.each(addresses)('%s', async (_, open) => {
        const db = open()
        await db.execute('CREATE TABLE IF NOT EXISTS visits (place TEXT)')
        await db.execute({ sql: 'INSERT INTO visits VALUES (?)', args: ['here'] })
        const { rows } = await shop().execute('SELECT count(*) > 0 AS isThere FROM visits')
        expect(rows).toEqual([{ isThere: 1 }])
      })

      test('and is told when the address says too little', async () => {
        await expect(client(nodeUrl(), cluster.key).execute('SELECT 1')).rejects.toThrow(/names no database/)
        await expect(client(nodeUrl(), 'dbc_none_none').execute('SELECT 1')).rejects.toMatchObject({
          code: 'UNAUTHENTICATED',
        })
      })
    })

    test('values come back as they went, with the declared types of their columns', async () => {
      const db = shop()
      await db.execute('CREATE TABLE things (id INTEGER PRIMARY KEY, name VARCHAR(20), price REAL, photo BLOB, any)')
      const photo = Uint8Array.from({ length: 256 }, (_, at) => at)
      const inserted = await db.execute({
        sql: 'INSERT INTO things VALUES (:id, :name, :price, :photo, :any)',
        args: { id: 7n, name: 'a "quoted" naïve 🚲', price: 10, photo, any: null },
      })
      expect([inserted.rowsAffected, inserted.lastInsertRowid]).toEqual([1, 7n])
      const read = await db.execute('SELECT *, 9007199254740991 AS large, 1 + 1 AS sum FROM things')
      expect(read.columnTypes).toEqual(['INTEGER', 'VARCHAR(20)', 'REAL', 'BLOB', '', '', ''])
      expect(Array.from(read.rows[0] ?? [])).toEqual([
        7,
        'a "quoted" naïve 🚲',
        10,
        photo.buffer,
        null,
        9007199254740991,
        2,
      ])
      expect(read.lastInsertRowid).toBeUndefined()
    })

    test('a batch is all or nothing, and its error names the statement', async () => {
      const db = shop()
      const batch = (...names: readonly string[]) =>
        db.batch(
          names.map((name) => ({ sql: 'INSERT INTO names VALUES (?) RETURNING name', args: [name] })),
          'write',
        )
      await db.execute('CREATE TABLE names (name TEXT UNIQUE)')
      const results = await batch('ada', 'bob')
      expect(results.map(({ rows }) => rows)).toEqual([[{ name: 'ada' }], [{ name: 'bob' }]])
      await expect(batch('eve', 'ada', 'zoe')).rejects.toMatchObject({ code: 'SQLITE_CONSTRAINT', statementIndex: 1 })
      expect((await db.execute('SELECT count(*) AS n FROM names')).rows).toEqual([{ n: 2 }])
    })

    test('a script runs up to the statement that fails', async () => {
      const db = shop()
      await expect(
        db.executeMultiple(`
      CREATE TABLE steps (n INTEGER UNIQUE); -- a comment; with a semicolon
      INSERT INTO steps VALUES (1), (2);
      BEGIN; INSERT INTO steps VALUES (3); COMMIT;
      INSERT INTO steps VALUES (1);
      INSERT INTO steps VALUES (4);`),
      ).rejects.toMatchObject({ code: 'SQLITE_CONSTRAINT' })
      expect((await db.execute('SELECT n FROM steps')).rows).toEqual([{ n: 1 }, { n: 2 }, { n: 3 }])
    })

    test('a key that may only read reads, also in batches, and changes nothing', async () => {
      const db = client(nodeUrl(), cluster.keys.reader ?? '')
      const [one, two] = await db.batch(['SELECT 1 AS n', 'SELECT 2 AS n'], 'read')
      expect([one?.rows, two?.rows]).toEqual([[{ n: 1 }], [{ n: 2 }]])
      await expect(db.execute('CREATE TABLE mine (a)')).rejects.toMatchObject({ code: 'BLOCKED' })
      await expect(db.batch(['CREATE TABLE mine (a)'], 'write')).rejects.toMatchObject({ code: 'BLOCKED' })
    })

    test('a batch may have thousands of statements', async () => {
      const db = shop()
      await db.execute('CREATE TABLE numbers (n INTEGER)')
      const inserts = Array.from({ length: 4_000 }, (_, n) => ({ sql: 'INSERT INTO numbers VALUES (?)', args: [n] }))
      await db.batch(inserts, 'write')
      expect((await db.execute('SELECT count(*) AS n, sum(n) AS sum FROM numbers')).rows).toEqual([
        { n: 4_000, sum: 7_998_000 },
      ])
    })

    test.each([
      ['small', 1],
      ['large', 20_000_000],
    ])(
      'a migration of a %s database makes a parent table anew and keeps the rows of its children, or changes nothing',
      async (_, bytes) => {
        const db = shop()
        await db.batch([
          'DROP TABLE IF EXISTS children',
          'DROP TABLE IF EXISTS parents',
          `CREATE TABLE ballast_${bytes} AS SELECT zeroblob(${bytes})`,
          'CREATE TABLE parents (id INTEGER PRIMARY KEY, name TEXT)',
          'CREATE TABLE children (parent REFERENCES parents(id) ON DELETE CASCADE)',
          "INSERT INTO parents VALUES (1, 'ann'), (2, 'bob')",
          'INSERT INTO children VALUES (1), (1), (2)',
        ])
        const children = async (): Promise<unknown> => (await db.execute('SELECT count(*) AS n FROM children')).rows
        const anew = [
          // As Drizzle writes it, although it does nothing within a transaction.
          'PRAGMA foreign_keys=OFF;',
          'CREATE TABLE new_parents (id INTEGER PRIMARY KEY, name TEXT NOT NULL, at TEXT DEFAULT CURRENT_TIMESTAMP)',
          'INSERT INTO new_parents (id, name) SELECT id, name FROM parents',
          'DROP TABLE parents',
          'ALTER TABLE new_parents RENAME TO parents',
        ]
        await expect(db.migrate([...anew, 'INSERT INTO missing VALUES (1)'])).rejects.toMatchObject({
          code: 'SQLITE_ERROR',
          statementIndex: anew.length,
        })
        // Without the pragma the children would be gone.
        await expect(db.batch(anew.slice(1), 'write')).rejects.toThrow(/refer to this one: 3 of children/)
        expect((await db.execute('SELECT * FROM parents')).columns).toEqual(['id', 'name'])
        const last = { sql: 'INSERT INTO parents (id, name) VALUES (?, ?)', args: [3, "o'neill"] }
        const results = await db.migrate([...anew, last])
        expect(results.map(({ rowsAffected }) => rowsAffected)).toEqual([0, 0, 2, 0, 0, 1])
        expect(await children()).toEqual([{ n: 3 }])
        expect((await db.execute('SELECT name FROM parents WHERE id = 3')).rows).toEqual([{ name: "o'neill" }])
        await expect(db.execute('INSERT INTO children VALUES (99)')).rejects.toMatchObject({
          code: 'SQLITE_CONSTRAINT',
        })
      },
    )

    test("a script may be SQLite's recipe for rebuilding a table, with a driver's PRAGMAs, a savepoint and VACUUM", async () => {
      const db = shop()
      await db.executeMultiple(`
    PRAGMA journal_mode=WAL; PRAGMA synchronous=NORMAL; PRAGMA busy_timeout=100;
    CREATE TABLE shelves (id INTEGER PRIMARY KEY); CREATE TABLE books (shelf REFERENCES shelves(id) ON DELETE CASCADE);
    SAVEPOINT a; INSERT INTO shelves VALUES (4); RELEASE a;
    VACUUM;
    INSERT INTO books VALUES (last_insert_rowid());
    /* tool */ PRAGMA main.foreign_keys(OFF);
    BEGIN;
    CREATE TABLE new_shelves (id INTEGER PRIMARY KEY, room);
    INSERT INTO new_shelves SELECT id, 'hall' FROM shelves;
    DROP TABLE shelves;
    ALTER TABLE new_shelves RENAME TO shelves;
    PRAGMA foreign_key_check;
    COMMIT;
    PRAGMA foreign_keys=ON;
    PRAGMA optimize;`)
      const [, joined] = await db.migrate(['-- nothing', 'SELECT shelf, room FROM books JOIN shelves ON id = shelf'])
      expect(joined?.rows).toEqual([{ shelf: 4, room: 'hall' }])
      await expect(db.batch(['DELETE FROM books'], 'read')).rejects.toMatchObject({ code: 'SQLITE_READONLY' })
    })

    describe('transactions stay open between requests', () => {
      beforeAll(async () => {
        await shop().batch([
          'CREATE TABLE accounts (owner TEXT, amount INTEGER)',
          "INSERT INTO accounts VALUES ('ann', 100)",
        ])
      })
      const amount = async (): Promise<unknown> => (await shop().execute('SELECT amount FROM accounts')).rows[0]?.amount

      test('whichever node or gateway gets the next one', async () => {
        const urls = [cluster.gateway.url, ...cluster.nodes.map(({ url }) => url)]
        let requests = 0
        const inTurn = (request: Request): Promise<Response> => {
          requests += 1
          const { pathname } = new URL(request.url)
          return fetch(new Request(new URL(pathname, urls[requests % urls.length]), request))
        }
        const db = createClient({ url: nodeUrl(), authToken: cluster.keys.shop ?? '', fetch: inTurn })
        const transaction = await db.transaction('write')
        for (let step = 0; step < 5; step += 1) await transaction.execute('UPDATE accounts SET amount = amount + 1')
        expect((await transaction.execute('SELECT amount FROM accounts')).rows).toEqual([{ amount: 105 }])
        expect(await amount()).toBe(100)
        await transaction.commit()
        expect(await amount()).toBe(105)
        expect(requests).toBeGreaterThan(urls.length)
      })

      test.each(['a node', 'the gateway'])('over a WebSocket to %s', async (place) => {
        const url = place === 'a node' ? nodeUrl() : cluster.gateway.url
        const db = createWebSocketClient({ url: url.replace('http:', 'ws:'), authToken: cluster.keys.shop ?? '' })
        const transaction = await db.transaction('write')
        await transaction.batch([
          'UPDATE accounts SET amount = amount + 10',
          'UPDATE accounts SET amount = amount - 10',
        ])
        expect((await transaction.execute('SELECT amount FROM accounts')).rows).toEqual([{ amount: 105 }])
        await transaction.commit()
        expect((await db.batch(['SELECT 1 AS n', 'SELECT 2 AS n'])).map(({ rows }) => rows)).toEqual([
          [{ n: 1 }],
          [{ n: 2 }],
        ])
        db.close()
        const stranger = createWebSocketClient({ url: url.replace('http:', 'ws:'), authToken: 'dbc_none_none' })
        await expect(stranger.execute('SELECT 1')).rejects.toMatchObject({ code: 'UNAUTHENTICATED' })
        stranger.close()
      })

      test('an error rolls nothing back, and closing does', async () => {
        const transaction = await shop().transaction('write')
        await transaction.execute('UPDATE accounts SET amount = 0')
        await expect(transaction.execute('SELECT missing')).rejects.toMatchObject({ code: 'SQLITE_ERROR' })
        expect((await transaction.execute('SELECT amount FROM accounts')).rows).toEqual([{ amount: 0 }])
        await transaction.rollback()
        expect(await amount()).toBe(105)
      })

      test.each([
        ['libp2p', () => cluster.client()],
        ['HTTP', () => cluster.httpClient()],
      ] as const)('with the SDK over %s, too', async (_, open) => {
        const db = await open().database('shop')
        const seen = await db.transaction(async (transaction) => {
          await transaction.execute('UPDATE accounts SET amount = ?', [1])
          await expect(transaction.execute('SELECT missing')).rejects.toMatchObject({ code: 'SQL_ERROR' })
          return (await transaction.execute('SELECT amount FROM accounts')).rows
        })
        expect(seen).toEqual([{ amount: 1 }])
        const failing = db.transaction(async (transaction) => {
          await transaction.execute('DELETE FROM accounts')
          throw new Error('not today')
        })
        await expect(failing).rejects.toThrow('not today')
        const last = db.begin()
        await last.batch(['UPDATE accounts SET amount = 104', 'UPDATE accounts SET amount = amount + 1'])
        await last.commit()
        await expect(last.commit()).rejects.toMatchObject({ code: 'TRANSACTION_NOT_FOUND' })
        expect(await amount()).toBe(105)
      })

      test('50 clients at once lose no update, although one went away in the middle of its own', async () => {
        const gone = await shop().transaction('write')
        await gone.execute('UPDATE accounts SET amount = 0')
        const pay = async (): Promise<void> => {
          const transaction = await shop().transaction('write')
          const { rows } = await transaction.execute('SELECT amount FROM accounts')
          await transaction.execute({ sql: 'UPDATE accounts SET amount = ?', args: [Number(rows[0]?.amount) - 1] })
          await transaction.commit()
        }
        // On a busy machine the last ones wait for longer than they may.
        const payOnce = (): Promise<void> =>
          pay().catch((error: { readonly code?: string }) =>
            error.code === 'SQLITE_BUSY' ? payOnce() : Promise.reject(error),
          )
        await Promise.all(Array.from({ length: 50 }, payOnce))
        expect(await amount()).toBe(55)
      })
    })

    describe.each([
      ['HTTP', () => shop()],
      [
        'a WebSocket',
        () => createWebSocketClient({ url: nodeUrl().replace('http:', 'ws:'), authToken: cluster.keys.shop ?? '' }),
      ],
    ])('a transfer over %s is whole or absent', (_, open) => {
      const DEBIT = 'UPDATE purses SET amount = amount - 10 WHERE id = 1'
      const CREDIT = 'UPDATE purses SET amount = amount + 10 WHERE id = 2'
      const OTHER_WRITE = 'INSERT INTO purses (amount) VALUES (NULL)'
      const amounts = async (): Promise<readonly unknown[]> =>
        (await shop().execute('SELECT amount FROM purses WHERE id < 3')).rows.map(({ amount }) => amount)
      let db: Client
      beforeEach(async () => {
        db = open()
        await db.batch([
          'CREATE TABLE IF NOT EXISTS purses (id INTEGER PRIMARY KEY ON CONFLICT ROLLBACK, amount INTEGER)',
          'DELETE FROM purses',
          'INSERT INTO purses VALUES (1, 100), (2, 100)',
        ])
      })
      afterEach(() => db.close())

      test('when another client has written since it began to read', async () => {
        const transaction = await db.transaction('deferred')
        await transaction.execute('SELECT * FROM purses')
        await shop().execute(OTHER_WRITE)
        const sent = await Promise.allSettled([transaction.execute(DEBIT), transaction.execute(CREDIT)])
        await transaction.rollback()
        expect(await amounts()).toEqual([100, 100])
        expect(sent).toMatchObject([{ reason: { code: 'SQLITE_BUSY' } }, { reason: { code: 'TRANSACTION_CLOSED' } }])
      })

      test.each([
        ['UPDATE purses SET amount = total_changes()', 'BLOCKED'],
        ['UPDATE purses SET amount = ?', 'SQL_INPUT_ERROR'],
        ['UPDATE OR FAIL purses SET amount = 1', 'BLOCKED'],
      ])('when the application goes on after %s', async (refused, code) => {
        const transaction = await db.transaction('write')
        await expect(transaction.batch([DEBIT, refused])).rejects.toMatchObject({ code, statementIndex: 1 })
        await transaction.execute(CREDIT)
        expect(await amounts()).toEqual([100, 100])
        await transaction.commit()
        expect(await amounts()).toEqual([90, 110])
      })

      test('when it was idle while others waited', async () => {
        const transaction = await db.transaction('write')
        await transaction.execute(DEBIT)
        await shop().execute(OTHER_WRITE)
        await expect(transaction.execute(CREDIT)).rejects.toMatchObject({ code: 'STREAM_EXPIRED' })
        await expect(transaction.execute(CREDIT)).rejects.toMatchObject({ code: 'TRANSACTION_CLOSED' })
        await transaction.rollback()
        expect(await amounts()).toEqual([100, 100])
      })

      test("when a table's definition makes SQLite roll it back", async () => {
        const transaction = await db.transaction('write')
        await transaction.execute(DEBIT)
        await expect(transaction.execute('INSERT INTO purses VALUES (1, 0)')).rejects.toMatchObject({
          code: 'SQLITE_CONSTRAINT',
        })
        await expect(transaction.execute(CREDIT)).rejects.toMatchObject({ code: 'TRANSACTION_CLOSED' })
        await expect(transaction.commit()).rejects.toMatchObject({ code: 'TRANSACTION_CLOSED' })
        expect(await amounts()).toEqual([100, 100])
      })
    })
  })
