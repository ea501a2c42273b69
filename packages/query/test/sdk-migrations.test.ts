/** The SDK's migrations against one node's query path and a real rqlited. */
import { createHash } from 'node:crypto'
import { createClientOver, type Database, prepareMigrations, type Transport } from '@dbcluster/client'
import { DbClusterError, fromErrorBody } from '@dbcluster/protocol'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { startReplica, type TestReplica } from './support/rqlited.js'
import { createWorld, recordOf, type World } from './support/world.js'

let rqlited: TestReplica
let world: World
let db: Database
/** Runs once, behind the next request. */
let afterRequest: (() => Promise<unknown>) | undefined

beforeAll(async () => {
  rqlited = await startReplica()
  world = createWorld({ replicas: { app_users: rqlited.replica }, records: [recordOf('app_users')] })
  const call = async (operation: Parameters<World['ask']>[0]): Promise<unknown> => {
    const between = afterRequest
    afterRequest = undefined
    const response = await world.ask(operation)
    await between?.()
    if (!response.ok) throw fromErrorBody(response.error)
    return response
  }
  db = await createClientOver({ call } as unknown as Transport).database('users', { open: false })
})
afterAll(async () => {
  await world.service.drain()
  await rqlited.stop()
})

const column = async (sql: string) => (await db.query(sql)).values.flat()
const given = (sql: string) => db.transaction(sql.split(';'))

beforeEach(async () => {
  const drops = (await db.schema()).tables.map(({ name }) => ({ sql: `DROP TABLE "${name}"` }))
  const all = [{ sql: 'PRAGMA foreign_keys=OFF' }, ...drops, { sql: 'PRAGMA foreign_keys=ON' }]
  await rqlited.replica.client.execute(all)
  await given("CREATE TABLE items (a); INSERT INTO items VALUES ('kept')")
})

test('each migration has its own temporary tables', async () => {
  const copy = 'CREATE TEMP TABLE old AS SELECT a FROM items;\nINSERT INTO items SELECT a FROM temp.old;\n'
  const migrations = await prepareMigrations({ '1.sql': copy, '2.sql': `PRAGMA foreign_keys=OFF;\n${copy}` })
  expect(await migrations.apply(db)).toMatchObject({ applied: ['1', '2'] })
  expect(await column("SELECT count(*) FROM items UNION ALL SELECT 1 FROM sqlite_schema WHERE name = 'old'")).toEqual([
    4,
  ])
})

describe('a database that another tool has migrated', () => {
  const INIT = 'DROP TABLE IF EXISTS items;\nCREATE TABLE items (a);\n'
  const FILES = { '0001_init.sql': INIT, '0002_more.sql': "INSERT INTO items VALUES ('more')" }
  const JOURNAL = JSON.stringify({
    entries: [
      { tag: '0001_init', when: 1_700_000_000_123 },
      { tag: '0002_more', when: 1_700_000_000_456 },
    ],
  })
  const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex')
  const wrangler = (name: string): string => `CREATE TABLE IF NOT EXISTS d1_migrations
    (id INTEGER PRIMARY KEY, name TEXT UNIQUE, applied_at TIMESTAMP); INSERT INTO d1_migrations (name) VALUES ('${name}')`
  const drizzle = (hash: string, at = 5): string => `CREATE TABLE __drizzle_migrations
    (id SERIAL PRIMARY KEY, hash text NOT NULL, created_at numeric); INSERT INTO __drizzle_migrations VALUES (NULL, '${hash}', ${at})`
  const prisma = (rolledBackAt: string): string => `CREATE TABLE _prisma_migrations
    (migration_name TEXT, finished_at DATETIME, rolled_back_at DATETIME);
    INSERT INTO _prisma_migrations VALUES ('0001_init', 1700000000000, NULL), ('0002_more', NULL, ${rolledBackAt})`

  test.each([
    ['Wrangler', wrangler('0001_init.sql'), {}],
    ['Drizzle, by its hash', drizzle(sha256(INIT)), {}],
    ['Drizzle on Windows', drizzle(sha256(INIT.replaceAll('\n', '\r\n'))), {}],
    ['Drizzle, by its time', drizzle('', 1_700_000_000_123), { 'meta/_journal.json': JOURNAL }],
    ['Drizzle, by its name', `${drizzle('')}; ALTER TABLE __drizzle_migrations ADD name DEFAULT '0001_init'`, {}],
    ['Prisma', prisma('1700000000001'), {}],
  ])('does not get a file again that it got from %s', async (_, record, more) => {
    await given(record)
    const migrations = await prepareMigrations({ ...FILES, ...more })
    expect(await migrations.status(db)).toMatchObject({ toRecord: ['0001_init'], pending: ['0002_more'] })
    expect(await migrations.apply(db)).toMatchObject({ recorded: ['0001_init'], applied: ['0002_more'] })
    expect(await column('SELECT a FROM items')).toEqual(['kept', 'more'])
  })

  test.each([
    ['goose_db_version', 'CREATE TABLE goose_db_version (version_id); INSERT INTO goose_db_version VALUES (0), (1)'],
    ['my_migrations', 'CREATE TABLE my_migrations (name, applied_at); INSERT INTO my_migrations VALUES (1, 1)'],
    ['d1_migrations', 'CREATE TABLE d1_migrations (other); INSERT INTO d1_migrations VALUES (1)'],
    ['has not finished 0002_more', prisma('NULL')],
    ['0001_renamed', wrangler('0001_renamed.sql')],
    ['the hash abc', drizzle('abc')],
  ])('needs a baseline if its record leaves a doubt: %s', async (message, record) => {
    await given(record)
    const migrations = await prepareMigrations(FILES)
    await expect(migrations.apply(db, { allowDrop: true })).rejects.toMatchObject({
      code: 'CONFLICT',
      message: expect.stringContaining(message),
      hint: expect.stringContaining('--baseline'),
    })
    await migrations.apply(db, { baseline: '0001_init' })
    expect(await column('SELECT a FROM items')).toEqual(['kept', 'more'])
  })

  test('may get further files from that tool, whose record cannot replace a lost one', async () => {
    await given(wrangler('0001_init.sql'))
    await (await prepareMigrations(FILES)).apply(db)
    await given(wrangler('0003_again.sql'))
    const migrations = await prepareMigrations({ ...FILES, '0003_again.sql': INIT })
    expect(await migrations.apply(db)).toMatchObject({ recorded: ['0003_again'], applied: [] })
    await given('DROP TABLE dbcluster_migrations')
    await expect(migrations.apply(db)).rejects.toThrow('has lost its table dbcluster_migrations')
  })

  test.each([
    INIT,
    'ALTER TABLE main."Items" RENAME TO [o]; CREATE TABLE items (a); DROP TABLE `O`',
    'DELETE FROM items',
  ])('loses no rows without a record, unless that is allowed: %j', async (sql) => {
    const migrations = await prepareMigrations({ '1_a.sql': 'CREATE TABLE IF NOT EXISTS t (a)', '2_b.sql': sql })
    await expect(migrations.apply(db)).rejects.toThrow('2_b.sql:1 would remove the rows of items')
    expect(await migrations.status(db)).toMatchObject({ applied: [], conflict: { code: 'CONFLICT' } })
    await migrations.apply(db, { allowDrop: true })
    expect(await column('SELECT a FROM items')).toEqual([])
  })

  test('is not assumed for empty tables, or for rows that another runner has just written', async () => {
    await given(`DELETE FROM items; CREATE TABLE schema_migrations (version); CREATE TABLE dbcluster_migrations
      (name PRIMARY KEY, sha256 NOT NULL, applied_at); CREATE TABLE bird_migrations (bird); INSERT INTO bird_migrations VALUES (1)`)
    const migrations = await prepareMigrations(FILES)
    afterRequest = () => migrations.apply(db)
    expect(await migrations.apply(db)).toMatchObject({ applied: [] })
    expect(await column('SELECT a FROM items')).toEqual(['more'])
  })
})

describe('a file that drops a table', () => {
  const ROLES = `CREATE TABLE roles (id INTEGER PRIMARY KEY, name); CREATE TABLE grants (role REFERENCES "Roles" ON DELETE CASCADE);
    INSERT INTO roles VALUES (1, 'admin'); INSERT INTO grants VALUES (1)`
  const SWAP = "DELETE FROM roles WHERE id = 1; INSERT INTO roles (name) VALUES ('guest')"
  const REBUILD =
    'CREATE TABLE n (id INTEGER PRIMARY KEY, name); INSERT INTO n SELECT * FROM roles; DROP TABLE roles; ALTER TABLE n RENAME TO roles'
  const apply = async (sql: string) => (await prepareMigrations({ '1_a.sql': sql })).apply(db, { allowDrop: true })

  test.each([
    ['cascades if nothing refers to it', ROLES, `${SWAP}; DROP TABLE items; DROP TABLE IF EXISTS gone`, []],
    [
      'cascades if the child goes first',
      `${ROLES}; CREATE TABLE p (a PRIMARY KEY); CREATE TABLE c (a REFERENCES p)`,
      `DROP TABLE c; DROP TABLE p; ${SWAP}`,
      [],
    ],
    ['keeps the rows that refer to it', ROLES, REBUILD, [1]],
    ['keeps them if it has made the reference itself', 'DELETE FROM items', `${ROLES}; ${REBUILD}`, [1]],
    ['does not cascade if it says so', ROLES, `PRAGMA foreign_keys = OFF; ${SWAP}; DROP TABLE items`, [1]],
    ['may delete the children itself', ROLES, `DELETE FROM grants; ${SWAP}; ${REBUILD}`, []],
  ])('%s', async (_, before, sql, grants) => {
    await given(before)
    await apply(sql)
    expect(await column('SELECT role FROM grants')).toEqual(grants)
  })

  test.each([`${REBUILD};\n${SWAP}`, `PRAGMA foreign_keys=OFF; ${REBUILD}; PRAGMA foreign_keys=ON;\n${SWAP}`])(
    'is refused if it needs foreign keys both off and on (%#)',
    async (sql) => {
      await given(ROLES)
      await expect(apply(sql)).rejects.toMatchObject({ code: 'SQLITE_CONSTRAINT_FOREIGNKEY', details: { line: 2 } })
      expect(await column('SELECT name FROM roles')).toEqual(['admin'])
    },
  )

  describe('beside foreign keys that SQLite cannot check', () => {
    beforeEach(async () => {
      await given(`${ROLES}; CREATE TABLE p (a); CREATE TABLE "it's" (a REFERENCES p (a), role REFERENCES roles);
        CREATE TABLE q (a); CREATE TABLE d (a REFERENCES q (a))`)
      await db.transaction(['INSERT INTO grants VALUES (7)', 'INSERT INTO d VALUES (1)'], { foreignKeys: false })
    })

    test('leaves their tables out of the count, with a note', async () => {
      expect(await apply(REBUILD)).toMatchObject({
        applied: ['1_a'],
        notes: [expect.stringContaining('"d" referencing "q"'), expect.stringContaining(`"it's" referencing "p"`)],
      })
    })

    test('may repair one of them', async () => {
      const { notes } = await apply('DROP TABLE q; CREATE TABLE q (a UNIQUE); INSERT INTO q VALUES (1)')
      expect(notes).toEqual([expect.stringContaining(`"it's"`)])
    })

    test.each([
      ['leaves orphans elsewhere', 'DROP TABLE roles', 'no parent'],
      ['repairs one and leaves orphans there', 'DROP TABLE q; CREATE TABLE q (a UNIQUE)', 'no parent'],
      ['makes another', 'DROP TABLE roles; CREATE TABLE roles (id, name)', 'foreign key mismatch - "grants"'],
    ])('fails if it %s', async (_, sql, message) => {
      await expect(apply(sql)).rejects.toThrow(message)
    })
  })
})

describe('a file that rebuilds a table with a trigger or an index', () => {
  const TRIGGER = 'CREATE TRIGGER "Logs" AFTER INSERT ON Items BEGIN INSERT INTO log VALUES (new.a); END'
  const FIRST = `CREATE TABLE log (a); ${TRIGGER}`
  const REBUILD =
    'CREATE TABLE n (a); INSERT INTO n SELECT a FROM items;\nDROP TABLE `items`; ALTER TABLE n RENAME TO items'
  const VIEW = 'CREATE VIEW v AS SELECT a FROM items'
  const apply = async (...files: string[]) =>
    (await prepareMigrations(Object.fromEntries(files.map((sql, at) => [`${at + 1}.sql`, sql])))).apply(db, {
      allowDrop: true,
    })
  const triggers = () => column("SELECT name FROM sqlite_schema WHERE type = 'trigger'")

  test.each([
    ['as Drizzle and Prisma do', FIRST, `PRAGMA foreign_keys=OFF; ${REBUILD}`],
    ['by renaming it first', FIRST, 'ALTER TABLE items RENAME TO o; CREATE TABLE items (a);\nDROP TABLE o'],
    ['from a copy', FIRST, 'CREATE TABLE o AS SELECT * FROM items;\nDROP TABLE main.items; CREATE TABLE items (a)'],
    [
      'while the old table has the name of the trigger',
      FIRST,
      `ALTER TABLE items RENAME TO o; CREATE TABLE items (a); ${TRIGGER.replace('"', 'IF NOT EXISTS "')};\nDROP TABLE o`,
    ],
    ['after it has made the trigger', FIRST, `DROP TRIGGER logs; ${TRIGGER}; ${REBUILD}`],
    [
      'which is a view',
      `${VIEW}; CREATE TRIGGER "Logs" INSTEAD OF INSERT ON v BEGIN INSERT INTO items VALUES (new.a); END`,
      `\nDROP VIEW IF EXISTS v; ${VIEW}`,
    ],
  ])('is refused: %s', async (_, first, sql) => {
    await expect(apply(first, sql)).rejects.toMatchObject({
      code: 'CONFLICT',
      hint: expect.stringContaining('DROP TRIGGER'),
      details: { migration: '2', line: 2, triggers: ['logs'] },
    })
    expect([await triggers(), await column('SELECT name FROM dbcluster_migrations')]).toEqual([['Logs'], ['1']])
    await db.execute('DROP VIEW IF EXISTS v')
  })

  test.each([
    ['creates the trigger again', `${REBUILD}; ${TRIGGER}`, ['Logs']],
    ['drops the trigger', `DROP TRIGGER IF EXISTS main.[LOGS]; ${REBUILD}`, []],
    ['drops the table for good', 'DROP TABLE items', []],
    ['rebuilds another table', 'DROP TABLE log; CREATE TABLE log (a)', ['Logs']],
  ])('runs if it %s', async (_, sql, left) => {
    await apply(FIRST, sql)
    expect(await triggers()).toEqual(left)
  })

  const [BEGUN, FINISHED] = [REBUILD.replace(/; ALTER.*/, ''), '\nALTER TABLE n RENAME TO items']
  const SET_ASIDE = 'ALTER TABLE items RENAME TO o; CREATE TABLE items (a)'
  const OTHER = 'CREATE TABLE other (a)'

  test.each([
    ['a rename follows', [BEGUN, FINISHED], '2'],
    ['a rename follows later', [BEGUN, OTHER, FINISHED], '2'],
    ['a new table follows', ['\nDROP TABLE items', 'CREATE TABLE items (a)'], '2'],
    ['the old table was renamed before', [SET_ASIDE, OTHER, '\nDROP TABLE o'], '4'],
  ])('is refused over several files: %s', async (_, files, migration) => {
    await expect(apply(FIRST, ...files)).rejects.toMatchObject({
      code: 'CONFLICT',
      details: { migration, line: 2, table: 'items', triggers: ['logs'] },
    })
    expect(await triggers()).toEqual(['Logs'])
  })

  test('is refused at its second file if the first one ran before that was written', async () => {
    await apply(FIRST, BEGUN)
    await expect(apply(FIRST, BEGUN, FINISHED)).rejects.toMatchObject({
      code: 'CONFLICT',
      details: { migration: '3', line: 2, triggers: ['logs'] },
    })
    await apply(FIRST, BEGUN, `${FINISHED}; ${TRIGGER}`)
    expect(await triggers()).toEqual(['Logs'])
  })

  test.each([
    ['the last one creates the trigger', [BEGUN, `${FINISHED}; ${TRIGGER}`], ['Logs']],
    ['the last one drops the trigger', [BEGUN, `DROP TRIGGER IF EXISTS logs; ${FINISHED}`], []],
    ['the first one moves the trigger', [`${SET_ASIDE}; DROP TRIGGER logs; ${TRIGGER}`, 'DROP TABLE o'], ['Logs']],
    ['a much later one uses the name again', ['DROP TABLE items', OTHER, 'CREATE TABLE items (b)'], []],
  ])('runs over several files if %s', async (_, files, left) => {
    await apply(FIRST, ...files)
    expect(await triggers()).toEqual(left)
  })

  test('may leave the trigger to a later file only while the table is empty', async () => {
    await expect(apply(FIRST, REBUILD, TRIGGER)).rejects.toMatchObject({ code: 'CONFLICT' })
    await given('DELETE FROM items')
    expect(await apply(FIRST, REBUILD, TRIGGER)).toMatchObject({ applied: ['2', '3'] })
  })

  const UNIQUE = 'CREATE UNIQUE INDEX one ON items (a)'
  const indexes = () => column("SELECT name FROM sqlite_schema WHERE type = 'index' AND tbl_name = 'items'")

  test.each([
    ['no file has it', 'CREATE INDEX one ON items (a)', [OTHER, REBUILD]],
    ['it is unique', '', [UNIQUE, REBUILD]],
    ['it is partial', '', ['CREATE UNIQUE INDEX "one" ON "items"("a") WHERE "a" > 0', REBUILD]],
    ['it has an expression', 'CREATE UNIQUE INDEX one ON items (lower(a))', [OTHER, REBUILD]],
    ['its column gets another name', UNIQUE, [OTHER, REBUILD.replace('n (a)', 'n (b)')]],
    ['its successor is not unique', UNIQUE, [OTHER, `${REBUILD}; CREATE INDEX two ON items (a)`]],
    ['the rebuild has several files', '', [UNIQUE, BEGUN, FINISHED]],
    [
      'the old table still has its name',
      UNIQUE,
      [OTHER, `${SET_ASIDE}; ${UNIQUE.replace('one', 'IF NOT EXISTS one')};\nDROP TABLE o`],
    ],
  ])('is refused for an index that was made by hand: %s', async (_, byHand, files) => {
    if (byHand !== '') await given(byHand)
    await expect(apply(...files)).rejects.toMatchObject({
      code: 'CONFLICT',
      hint: expect.stringContaining('DROP INDEX'),
      details: { migration: '2', line: 2, table: 'items', indexes: ['one'] },
    })
    expect(await indexes()).toEqual(['one'])
  })

  test.each([
    ['it creates the index again', [UNIQUE, `${REBUILD}; ${UNIQUE}`], ['one']],
    ['a later file creates the index again', [UNIQUE, REBUILD, UNIQUE], ['one']],
    ['it renames the index', [UNIQUE, `${REBUILD}; ${UNIQUE.replace('one', 'two')}`], ['two']],
    ['it drops the index', [UNIQUE, `DROP INDEX IF EXISTS one; ${REBUILD}`], []],
    ['it drops the column', ['ALTER TABLE items ADD b; CREATE UNIQUE INDEX one ON items (a, b DESC)', REBUILD], []],
    ['Prisma gives up its own index', ['CREATE UNIQUE INDEX "items_a_key" ON "items"("a")', REBUILD], []],
    ['Drizzle gives up its own index', ['CREATE UNIQUE INDEX `one` ON `items` (`a`)', REBUILD], []],
    ['the files give up their index that is no constraint', ['CREATE INDEX one ON items (a)', REBUILD], []],
  ])('runs if %s', async (_, files, left) => {
    await apply(...files)
    expect(await indexes()).toEqual(left)
  })
})

test.each(['FORBIDDEN', 'CANCELLED'] as const)('a migration stays in doubt if its retry is %s', async (last) => {
  const codes = ['OUTCOME_UNKNOWN', last] as const
  let sent = 0
  const call = async (operation: Parameters<World['ask']>[0]): Promise<unknown> => {
    if (JSON.stringify(operation).includes('UPDATE items')) throw new DbClusterError(codes[sent++] ?? last, 'no')
    const response = await world.ask(operation)
    if (!response.ok) throw fromErrorBody(response.error)
    return response
  }
  const lossy = await createClientOver({ call } as unknown as Transport).database('users', { open: false })
  await expect((await prepareMigrations({ '1_a.sql': 'UPDATE items SET a = 1' })).apply(lossy)).rejects.toMatchObject({
    code: 'OUTCOME_UNKNOWN',
    details: { migration: '1_a' },
    cause: { code: last },
  })
})
