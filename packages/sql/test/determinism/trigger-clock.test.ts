import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals'
import { knownSchemaOf, makeDeterministic, originalDefinition, planStatement, setClock } from '../../src/index.js'
import { type Judge, openJudge } from '../support/sqlite.js'

const NOW_MS = Date.UTC(2026, 1, 28, 23, 59, 58, 876)
const TABLES = {
  notes: 'CREATE TABLE notes (id INTEGER PRIMARY KEY, text, updated_at)',
  log: 'CREATE TABLE log (what, at TEXT NOT NULL DEFAULT CURRENT_TIMESTAMP)',
}

let replica: Judge
let plainSqlite: Judge
beforeAll(async () => {
  replica = await openJudge('SELECT 1')
  plainSqlite = await openJudge('SELECT 1')
})
afterAll(() => {
  jest.restoreAllMocks()
  replica?.close()
  plainSqlite?.close()
})
beforeEach(() => {
  for (const sqlite of [replica, plainSqlite]) {
    for (const [name, sql] of Object.entries(TABLES)) {
      sqlite.rows(`DROP TABLE IF EXISTS ${name}`)
      sqlite.rows(sql)
    }
    sqlite.rows("INSERT INTO notes VALUES (1, 'a', NULL)")
  }
})

const schema = knownSchemaOf(Object.entries(TABLES).map(([name, sql]) => ({ type: 'table', name, table: name, sql })))
const context = { nowMs: 0, randomBytes: (count: number) => new Uint8Array(count), schema }
const stored = (sql: string): string => makeDeterministic(planStatement(sql), undefined, context).sql

const after = (body: string): string => `CREATE TRIGGER touch AFTER UPDATE OF text ON notes BEGIN ${body}; END`
const setting = (value: string): string => after(`UPDATE notes SET updated_at = ${value} WHERE id = NEW.id`)

describe('a trigger reads the clock as SQLite would', () => {
  test.each([
    setting('CURRENT_TIMESTAMP'),
    setting('current_date'),
    setting('CURRENT_TIME || NEW.text'),
    setting("datetime('now')"),
    setting("strftime('%Y-%m-%dT%H:%M:%fZ', 'NOW', '+1 day')"),
    setting("unixepoch('now', 'subsec') * 1000"),
    setting("datetime('now', 'localtime')"),
    after("INSERT INTO log (what, at) SELECT OLD.text, julianday('now') FROM notes"),
    "CREATE TRIGGER touch AFTER UPDATE ON notes WHEN date('now') > '2020' AND NEW.updated_at IS NULL BEGIN UPDATE notes SET updated_at = CURRENT_TIMESTAMP; END",
  ])('%s', (sql) => {
    const text = stored(sql)
    expect(originalDefinition(text)).toBe(sql)
    expect(stored(originalDefinition(text))).toBe(text)
    replica.rows(text)
    plainSqlite.rows(sql)
    replica.rows(setClock(NOW_MS))
    const update = (sqlite: Judge, nowMs: number): unknown => {
      jest.spyOn(Date, 'now').mockReturnValue(nowMs)
      sqlite.rows("UPDATE notes SET text = 'b'")
      return [sqlite.rows('SELECT * FROM notes'), sqlite.rows('SELECT * FROM log')]
    }
    // The clock of the replica itself says something else.
    const found = update(replica, 0)
    expect(found).toEqual(update(plainSqlite, NOW_MS))
    expect(JSON.stringify(found)).toMatch(/2026|23:59|1772323198|246110/)
  })

  test('also for defaults of the tables that it writes', () => {
    const sql = after('INSERT INTO log (what) VALUES (OLD.text); INSERT INTO log (what) SELECT NEW.text')
    const text = stored(sql)
    replica.rows(text)
    replica.rows(setClock(NOW_MS))
    replica.rows("UPDATE notes SET text = 'b'")
    const at = '2026-02-28 23:59:58'
    expect(replica.rows('SELECT * FROM log')).toEqual([
      ['a', at],
      ['b', at],
    ])
    expect(originalDefinition(text)).toBe(sql)
  })
})
