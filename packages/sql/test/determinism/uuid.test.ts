import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { originalDefinition } from '../../src/index.js'
import { dropAll, runRewritten } from '../support/replica.js'
import { type Judge, openJudge } from '../support/sqlite.js'
import { withCode } from '../support/with-code.js'

const TABLE = 'CREATE TABLE t (n, uuid TEXT DEFAULT (uuid()))'
const VERSION_4 = /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/

let sqlite: Judge
beforeAll(async () => {
  // The WebAssembly build warns of each failing step.
  jest.spyOn(console, 'warn').mockImplementation(() => undefined)
  sqlite = await openJudge('SELECT 1')
})
afterAll(() => {
  jest.restoreAllMocks()
  sqlite?.close()
})
beforeEach(() => {
  dropAll(sqlite)
  runRewritten(sqlite, TABLE)
})

describe('uuid(), which this SQLite lacks as rqlited does,', () => {
  test.each([
    [['INSERT INTO t (n) VALUES (1), (2)'], 2],
    [['INSERT INTO t VALUES (1, "UUID" /**/ ())'], 1],
    [["INSERT INTO t (n) SELECT value FROM json_each('[1,2,3,4,5,6]')"], 6],
    [['INSERT INTO t VALUES (1, 0), (2, 0), (3, 0)', 'UPDATE t SET uuid = uuid()'], 3],
  ])('gives each row its own text: %s', (statements, count) => {
    for (const sql of statements) runRewritten(sqlite, sql)
    const ids = sqlite.rows("SELECT DISTINCT uuid FROM t WHERE typeof(uuid) = 'text'").flat()
    expect(ids).toEqual(Array.from({ length: count }, () => expect.stringMatching(VERSION_4)))
  })

  test('has the names of Turso too, and version 7 begins with the time', () => {
    const nowMs = 1_700_000_000_123
    runRewritten(sqlite, 'INSERT INTO t VALUES (1, uuid4()), (2, gen_random_uuid()), (3, uuid7()), (4, 0), (5, 0)', {
      nowMs,
    })
    runRewritten(sqlite, 'UPDATE t SET uuid = uuid7() WHERE n > 3', { nowMs })
    const version7 = /^018bcfe5-687b-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/
    expect(sqlite.rows('SELECT DISTINCT uuid FROM t ORDER BY n').flat()).toEqual(
      [VERSION_4, VERSION_4, version7, version7, version7].map((form) => expect.stringMatching(form)),
    )
  })

  test.each(['INSERT INTO t VALUES (1, uuid7(1000))', 'UPDATE t SET uuid = uuid7(n)'])(
    'does not ignore a time as its argument: %s',
    (sql) => expect(() => runRewritten(sqlite, sql)).toThrow('wrong number of arguments to function uuid7()'),
  )

  test('is shown as a default as it was written', () => {
    expect(originalDefinition(String(sqlite.rows('SELECT sql FROM sqlite_schema')))).toBe(TABLE)
  })

  test.each([
    'CREATE VIEW v AS SELECT uuid()',
    'CREATE TABLE u (a CHECK (a <> uuid()))',
    'CREATE TRIGGER g AFTER DELETE ON t BEGIN DELETE FROM t WHERE n = uuid7(); END',
  ])('is refused where each replica would call it: %s', (sql) => {
    expect(() => runRewritten(sqlite, sql)).toThrow(withCode('NONDETERMINISTIC_SQL'))
  })
})
