import { open } from 'node:fs/promises'
import type { DbClusterError } from '@dbcluster/protocol'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { createRqliteClient, type ExecuteOptions, type RqliteClient } from '../src/index.js'
import { replicaFiles } from '../src/internals/replica-files.js'
import { createHostBench, type HostBench, type TestHost } from './support/host-bench.js'
import { directoryOf } from './support/replica-rows.js'
import { binaryUnderTest } from './support/rqlited.js'
import { mountSmallDisk } from './support/small-disk.js'
import { testSecurity } from './support/test-security.js'

const binary = await binaryUnderTest()
const disk = await mountSmallDisk(1024 * 1024)
const { skip } = test
const onDisk = disk === undefined ? skip : test

/** Since SQLite 3.47, RAISE takes an expression, in which brackets name a column. */
const takesExpression = Number(binary.sqliteVersion?.split('.')[1]) >= 47

const LARGEST = '9223372036854775807'

let bench: HostBench
let one: TestHost
let client: RqliteClient
const faults: string[] = []

/** A client of the replica that records faults, where the client of the host would restart the replica. */
const clientOn = (directory: string): RqliteClient =>
  createRqliteClient({
    httpPort: one.assignment.httpPort,
    credential: testSecurity('key').credentials('c'.repeat(32))[0],
    onFault: ({ code }) => void faults.push(code),
    capabilities: binary.capabilities,
    directory,
  })

beforeAll(async () => {
  bench = await createHostBench(binary)
  ;[one] = (await bench.hosts(1)) as [TestHost]
  await one.bring({ kind: 'bootstrap' })
  client = clientOn(directoryOf(one))
})
afterAll(async () => {
  await client.close()
  await bench.dispose()
  await disk?.dispose()
})
beforeEach(async () => {
  await errorOf(['PRAGMA max_page_count=1000000', 'DROP TABLE IF EXISTS t', 'DROP TABLE IF EXISTS words'])
  faults.length = 0
})

const errorOf = async (
  texts: readonly string[],
  options: ExecuteOptions = {},
  through = client,
): Promise<DbClusterError | undefined> => {
  const results = await through.execute(
    texts.map((sql) => ({ sql })),
    options,
  )
  return results.find(({ error }) => error !== undefined)?.error
}

const COUNTED = 'CREATE TABLE t (id INTEGER PRIMARY KEY AUTOINCREMENT, v)'
const INSERT = 'INSERT INTO t (v) VALUES (1)'
const raises = (literal: string): string =>
  `CREATE TRIGGER r BEFORE INSERT ON t BEGIN SELECT RAISE(ABORT, ${literal}); END`
/** The index lacks the row, so FTS5 reports a damaged database when the row is deleted. */
const DAMAGED_INDEX = [
  'CREATE TABLE t (id INTEGER PRIMARY KEY, v)',
  "INSERT INTO t VALUES (1, 'some words')",
  "CREATE VIRTUAL /* for the search */ TABLE words USING fts5(v, content='t', content_rowid='id')",
  'DELETE FROM words WHERE rowid = 1',
]

describe.each([[false], [true]])('an error that the application causes (in a transaction: %s)', (transaction) => {
  test.each([
    ["'database or disk is full'", 'database or disk is full'],
    ["'disk I/O error'", 'disk I/O error'],
    ['"database disk image is malformed"', 'database disk image is malformed'],
    [takesExpression ? "'out of memory'" : '[out of memory]', 'out of memory'],
    ["'database is locked: it''s closing time'", "database is locked: it's closing time"],
  ])('is no fault of the replica when a trigger raises %s', async (literal, message) => {
    const error = await errorOf([COUNTED, raises(literal), INSERT], { transaction })
    expect(error).toMatchObject({ code: 'SQL_ERROR', message, statementIndex: 2 })
    expect(faults).toEqual([])
  })

  test('is no fault when an earlier request made the trigger', async () => {
    await errorOf([COUNTED, raises("'disk I/O error'")])
    expect(await errorOf([INSERT], { transaction })).toMatchObject({ code: 'SQL_ERROR', message: 'disk I/O error' })
    expect(faults).toEqual([])
  })

  test.each([
    ['an earlier request took the last key', [COUNTED, `INSERT INTO t VALUES (${LARGEST}, 0)`, 'DELETE FROM t'], []],
    ['an update moved a key to the end', [COUNTED, INSERT, `UPDATE t SET id = ${LARGEST}`], []],
    ['the same request takes the last key', [], [COUNTED, `INSERT INTO t VALUES (${LARGEST}, 0)`]],
  ])('is no fault when AUTOINCREMENT has no key left, because %s', async (_, earlier, before) => {
    await errorOf(earlier)
    expect(await errorOf([...before, INSERT], { transaction })).toMatchObject({
      code: 'SQLITE_FULL',
      hint: expect.stringContaining('AUTOINCREMENT'),
      details: { outcome: 'notApplied' },
    })
    expect(faults).toEqual([])
  })

  test('is no fault when a full-text index does not match its table', async () => {
    expect(await errorOf(DAMAGED_INDEX, { transaction })).toMatchObject({ code: 'SQLITE_CORRUPT_VTAB' })
    expect(faults).toEqual([])
  })

  test.each([
    ['an added REAL default', ['ALTER TABLE t ADD score REAL NOT NULL DEFAULT 0.5']],
    [
      'a row that breaks a CHECK',
      [
        'PRAGMA ignore_check_constraints=1',
        'ALTER TABLE t ADD n DEFAULT 0 CHECK (n)',
        'PRAGMA ignore_check_constraints=0',
      ],
    ],
  ])('is no fault when such a table also has %s', async (_, change) => {
    expect(await errorOf([...DAMAGED_INDEX.slice(0, -1), ...change])).toBeUndefined()
    expect(await errorOf(DAMAGED_INDEX.slice(-1), { transaction })).toMatchObject({ code: 'SQLITE_CORRUPT_VTAB' })
    expect(faults).toEqual([])
  })

  test('is no fault when a value is too big', async () => {
    const error = await errorOf([COUNTED, 'INSERT INTO t (v) VALUES (zeroblob(2000000000))'], { transaction })
    expect(error).toMatchObject({ code: 'SQLITE_TOOBIG' })
    expect(faults).toEqual([])
  })
})

describe('a fault of the replica is reported', () => {
  test('when the file cannot grow, though a table has AUTOINCREMENT and a trigger raises a similar text', async () => {
    await errorOf([COUNTED, INSERT, raises("'database or disk is full of cats'"), 'PRAGMA max_page_count=1'])
    const error = await errorOf(['UPDATE t SET v = zeroblob(1000000)'])
    expect(error).toMatchObject({ code: 'SQLITE_FULL', details: undefined })
    expect(faults).toEqual(['SQLITE_FULL'])
  })

  onDisk('when the disk is full, though AUTOINCREMENT has no key left either', async () => {
    await errorOf([COUNTED, `INSERT INTO t VALUES (${LARGEST}, 0)`])
    await disk?.fill()
    const onFullDisk = clientOn(disk?.path ?? '')
    const error = await errorOf([INSERT], {}, onFullDisk).finally(() => onFullDisk.close())
    expect(error).toMatchObject({ code: 'SQLITE_FULL', details: undefined })
    expect(faults).toEqual(['SQLITE_FULL'])
  })

  // The last test of this file: it leaves the database damaged.
  test('when a page of the file is damaged, though the database has a full-text index', async () => {
    await errorOf([...DAMAGED_INDEX.slice(0, -1), 'CREATE TABLE big (v)'])
    // Larger than SQLite's cache, so that the next statement reads the file.
    await errorOf(Array.from({ length: 2_000 }, () => 'INSERT INTO big VALUES (zeroblob(3000))'))
    await client.snapshot()
    const file = await open(replicaFiles(directoryOf(one)).database, 'r+')
    await file.write(Buffer.alloc(100 * 4_096, 0xff), 0, undefined, 200 * 4_096).finally(() => file.close())
    expect(await errorOf(['UPDATE big SET v = 1'])).toMatchObject({ code: 'SQLITE_CORRUPT' })
    expect(faults).toEqual(['SQLITE_CORRUPT'])
  })
})
