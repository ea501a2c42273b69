import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestCluster } from '@dbcluster/testkit'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { type Client, createClient } from '@libsql/client'
import { DatabaseSync } from '@photostructure/sqlite'
import { hibernate } from '../support/asleep.js'
import { databaseHashes, distinct } from '../support/dump.js'
import { EmbeddedClient } from '../support/embedded-client.js'
import { hasImage, now } from '../support/history/moments.js'
import { nodeAt } from '../support/placement.js'

const RETAG =
  'CREATE TRIGGER retag AFTER UPDATE OF body ON pages BEGIN UPDATE pages SET etag = hex(randomblob(12)) WHERE id = new.id; END'
const PAGES = [
  'CREATE TABLE pages(id INTEGER PRIMARY KEY, body TEXT, etag TEXT)',
  "INSERT INTO pages(body) VALUES('a'),('b'),('c')",
  RETAG,
]
const SHELVES = [
  'CREATE TABLE shelves(id INTEGER PRIMARY KEY, label TEXT)',
  'CREATE TABLE jars(id INTEGER PRIMARY KEY, shelf INTEGER REFERENCES shelves(id) ON DELETE CASCADE)',
  "INSERT INTO shelves VALUES(1,'top'),(2,'low')",
  'INSERT INTO jars VALUES(1,1),(2,2)',
]

interface Case {
  readonly name: string
  readonly setup: readonly string[]
  /** How the setup gets into the database. @default statement by statement */
  readonly from?: 'file' | 'text'
  readonly how: 'libsql' | 'http' | 'batch' | 'transaction'
  readonly sql: readonly string[]
  readonly check: string
  readonly rows: readonly (readonly unknown[])[]
}

const CASES: readonly Case[] = [
  {
    name: 'a trigger draws for each row',
    setup: PAGES,
    how: 'libsql',
    sql: ["UPDATE pages SET body = body || '!'"],
    check: 'SELECT count(DISTINCT etag), min(length(etag)) FROM pages',
    rows: [[3, 24]],
  },
  {
    name: 'so does an imported one',
    setup: PAGES,
    from: 'file',
    how: 'http',
    sql: ["UPDATE pages SET body = 'z' WHERE id < 3"],
    check: 'SELECT count(DISTINCT etag) FROM pages',
    rows: [[2]],
  },
  {
    name: 'a trigger omits a random default',
    setup: [
      'CREATE TABLE stock(item TEXT)',
      'CREATE TABLE trail(id TEXT PRIMARY KEY DEFAULT (hex(randomblob(8))), item TEXT)',
      'CREATE TRIGGER noted AFTER INSERT ON stock BEGIN INSERT INTO trail(item) VALUES(new.item); END',
    ],
    how: 'http',
    sql: ["INSERT INTO stock VALUES('nut'),('bolt')"],
    check: 'SELECT item, length(id) FROM trail ORDER BY item',
    rows: [
      ['bolt', 16],
      ['nut', 16],
    ],
  },
  {
    name: 'a trigger draws in an open transaction',
    setup: [
      'CREATE TABLE seats(n INTEGER PRIMARY KEY, lot INTEGER)',
      'CREATE TRIGGER draw AFTER INSERT ON seats WHEN new.lot IS NULL BEGIN UPDATE seats SET lot = random() WHERE n = new.n; END',
    ],
    how: 'transaction',
    sql: ['INSERT INTO seats(n) VALUES(1)', 'INSERT INTO seats(n) VALUES(2)'],
    check: 'SELECT count(DISTINCT lot) FROM seats',
    rows: [[2]],
  },
  {
    name: 'uuid4() is a default',
    setup: ['CREATE TABLE teams(id TEXT PRIMARY KEY DEFAULT (uuid4()), title TEXT)'],
    how: 'libsql',
    sql: ["INSERT INTO teams(title) VALUES('a'),('b')"],
    check: 'SELECT count(DISTINCT id), min(length(id)), min(substr(id, 15, 1)) FROM teams',
    rows: [[2, 36, '4']],
  },
  {
    name: 'uuid7() is a value',
    setup: ['CREATE TABLE ticks(id TEXT)'],
    how: 'http',
    sql: ['INSERT INTO ticks VALUES(uuid7()),(uuid7())'],
    check: 'SELECT count(DISTINCT id), min(substr(id, 15, 1)) FROM ticks',
    rows: [[2, '7']],
  },
  {
    name: 'a read converts UUIDs',
    setup: ['CREATE TABLE t(a)'],
    how: 'libsql',
    sql: [],
    check: "SELECT uuid_str(x'00112233445566778899aabbccddeeff'), length(uuid_blob(gen_random_uuid()))",
    rows: [['00112233-4455-6677-8899-aabbccddeeff', 16]],
  },
  {
    name: 'uuid4() is an imported default',
    setup: ['CREATE TABLE carts(id TEXT DEFAULT (uuid4()), n INTEGER)', "INSERT INTO carts VALUES('old', 1)"],
    from: 'text',
    how: 'http',
    sql: ['INSERT INTO carts(n) VALUES(2)'],
    check: 'SELECT length(id) FROM carts ORDER BY n',
    rows: [[3], [36]],
  },
  {
    name: 'a rebuild restores the children',
    setup: SHELVES,
    how: 'batch',
    sql: [
      'CREATE TABLE saved AS SELECT * FROM jars',
      'CREATE TABLE next(id INTEGER PRIMARY KEY, label TEXT NOT NULL)',
      'INSERT INTO next SELECT * FROM shelves',
      'DROP TABLE shelves',
      'ALTER TABLE next RENAME TO shelves',
      'INSERT INTO jars SELECT * FROM saved',
      'DROP TABLE saved',
    ],
    check: 'SELECT * FROM jars',
    rows: [
      [1, 1],
      [2, 2],
    ],
  },
  {
    name: 'parent and child are dropped',
    setup: SHELVES,
    how: 'batch',
    sql: ['DROP TABLE shelves', 'DROP TABLE jars'],
    check: 'SELECT count(*) FROM sqlite_schema',
    rows: [[0]],
  },
]

/** SQL that real applications send. The nodes need HTTP and a store for backups. */
export const describeApplicationSql = (of: () => TestCluster): void =>
  describe('the SQL of applications', () => {
    let cluster: TestCluster
    let folder: string
    const configOf = (database: string, node = 1) => ({
      url: `${nodeAt(cluster, node).url}/db/${database}/`,
      authToken: cluster.key,
    })
    const rowsOf = async (client: Client, sql: string): Promise<unknown[][]> =>
      (await client.execute(sql)).rows.map((row) => Array.from(row))

    beforeAll(async () => {
      folder = await mkdtemp(join(tmpdir(), 'dbcluster-application-sql-'))
      cluster = of()
    })
    afterAll(() => rm(folder, { recursive: true }))

    const fileOf = async (script: string): Promise<Uint8Array> => {
      const file = new DatabaseSync(join(folder, 'imported.db'))
      file.exec(script)
      file.close()
      return new Uint8Array(await readFile(join(folder, 'imported.db')))
    }

    test.each(CASES)('$name', async ({ setup, from, how, sql, check, rows }) => {
      const database = from === undefined ? 'cases' : `cases-${from}`
      const [client, script] = [createClient(configOf(database)), setup.join(';\n')]
      if (from === undefined) for (const one of setup) await client.execute(one)
      else await cluster.httpClient().databases.import(database, from === 'file' ? await fileOf(script) : `${script};`)
      const open = how === 'transaction' ? await client.transaction('write') : undefined
      if (how === 'batch') await client.batch([...sql], 'write')
      else if (how === 'http') await (await cluster.httpClient().database(database)).execute(sql.join())
      else for (const one of sql) await (open ?? client).execute(one)
      await open?.commit()
      expect(await rowsOf(client, check)).toEqual(rows)
      const tables = await rowsOf(client, "SELECT name FROM sqlite_schema WHERE type = 'table'")
      await client.migrate(tables.map(([name]) => `DROP TABLE ${name}`))
    })

    test('the random values of triggers are equal after a sleep and at a moment, and an export works in SQLite', async () => {
      const [client, sdk] = [createClient(configOf('tags')), cluster.httpClient()]
      const etags = (database: string) => rowsOf(createClient(configOf(database)), 'SELECT etag FROM pages')
      await client.batch(PAGES, 'write')
      await hasImage(cluster, 'tags')
      await client.batch(
        ['INSERT INTO pages (body) SELECT value FROM generate_series(1, 100)', "UPDATE pages SET body = 'x'"],
        'write',
      )
      const [early, at] = [await etags('tags'), await now()]
      expect(new Set(early.flat()).size).toBe(103)
      await hibernate(cluster, 0, 'tags')
      await client.execute("UPDATE pages SET body = 'y' WHERE id < 50")
      expect(distinct(await databaseHashes(cluster, 'tags'))).toEqual({ nodes: 1, rqliteds: 1 })

      await sdk.backups.restore('tags', { at, as: 'tags-early' })
      expect(await etags('tags-early')).toEqual(early)
      await createClient(configOf('tags-early')).execute("UPDATE pages SET body = 'z' WHERE id = 1")
      expect((await etags('tags-early'))[0]).not.toEqual(early[0])

      await writeFile(join(folder, 'export.db'), await (await sdk.database('tags')).export())
      const plain = new DatabaseSync(join(folder, 'export.db'), { returnArrays: true })
      plain.exec("UPDATE pages SET body = 'plain'")
      expect(plain.prepare('SELECT sql FROM sqlite_schema ORDER BY type').all()).toEqual([[PAGES[0]], [RETAG]])
      plain.close()
    })

    test('migrate() of an embedded replica deletes no children, and a harmless one succeeds', async () => {
      const { url: syncUrl, authToken } = configOf('shelves')
      const client = createClient(configOf('shelves', 0))
      await client.batch(SHELVES, 'write')
      await using embedded = new EmbeddedClient({ url: `file:${join(folder, 'shelves.db')}`, syncUrl, authToken })
      const replace = ["INSERT OR REPLACE INTO shelves (id, label) VALUES (1, 'new')"]
      await expect(embedded.call('migrate', replace)).rejects.toThrow('came on another connection')
      await expect(embedded.call('migrate', ['DROP TABLE shelves'])).rejects.toThrow('without syncUrl')
      await embedded.call('migrate', ['ALTER TABLE shelves ADD height', 'UPDATE shelves SET height = 2'])
      await client.migrate(replace)
      expect(await rowsOf(client, 'SELECT label, height, (SELECT count(*) FROM jars) FROM shelves')).toEqual([
        ['new', null, 2],
        ['low', 2, 2],
      ])
    })
  })
