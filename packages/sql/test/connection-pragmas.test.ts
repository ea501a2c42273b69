import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { connectionCalls, foreignKeysPragma, isRead, planStatement } from '../src/index.js'
import { type Judge, openJudge } from './support/sqlite.js'

let judge: Judge
beforeAll(async () => {
  judge = await openJudge('CREATE TABLE t (a)')
})
afterAll(() => judge.close())

test.each([
  ['PRAGMA journal_mode', [['wal']]],
  ["/* driver */ pragma main.'Journal_Mode'(DELETE);", [['wal']]],
  ['PRAGMA busy_timeout = 100', [[5000]]],
  ['PRAGMA database_list', [[0, 'main', '']]],
  ['PRAGMA synchronous', [[2]]],
  ['PRAGMA synchronous = NORMAL', []],
  ['PRAGMA cache_size = -64000', []],
  ['PRAGMA temp_store = MEMORY', []],
  ['PRAGMA mmap_size = 268435456', [[0]]],
  ['PRAGMA wal_checkpoint(TRUNCATE)', [[0, 0, 0]]],
  ['PRAGMA optimize = 0x10002', []],
  ['PRAGMA read_uncommitted', [[0]]],
  ['PRAGMA page_size = 512', []],
  ['PRAGMA encoding = "UTF-8"', []],
  ['PRAGMA foreign_keys == true', []],
  ['PRAGMA legacy_alter_table = OFF', []],
  ['PRAGMA temp.table_info("t")', []],
])('%s is answered by a read that sets nothing', (sql, rows) => {
  const plan = planStatement(sql)
  expect([isRead(plan), judge.rows(plan.sql)]).toEqual([true, rows])
  expect(plan.sql).toMatch(/^SELECT |^PRAGMA (?:no_effect|table_info)$/)
  expect(planStatement(plan.sql)).toEqual(plan)
})

test.each([
  ['PRAGMA foreign_keys = OFF', 'SQL_FORBIDDEN', /foreign_keys cannot be switched off/],
  ['PRAGMA recursive_triggers(1)', 'SQL_FORBIDDEN', /recursive_triggers cannot be switched on/],
  ['PRAGMA case_sensitive_like = true', 'SQL_FORBIDDEN', /case_sensitive_like cannot be switched on/],
  ["PRAGMA encoding = 'UTF-16'", 'SQL_FORBIDDEN', /UTF-8/],
  ['EXPLAIN PRAGMA synchronous = OFF', 'SQL_FORBIDDEN', /not allowed/],
  ['PRAGMA other.journal_mode', 'SQL_FORBIDDEN', /schema main/],
  ['PRAGMA foreign_keys = onn', 'SQL_ERROR', /takes ON or OFF, not "onn"/],
  ['PRAGMA synchronous NORMAL', 'SQL_ERROR', /near "NORMAL": syntax error/],
  ['PRAGMA busy_timeout = ?', 'SQL_ERROR', /near "\?": syntax error/],
  ['BEGIN\nCREATE TABLE t (a)', 'SQL_ERROR', /near "CREATE": syntax error/],
])('%s is refused', (sql, code, message) => {
  expect(() => planStatement(sql)).toThrow(expect.objectContaining({ code, message: expect.stringMatching(message) }))
})

test.each([
  ['PRAGMA foreign_keys=OFF', { on: false }],
  ['-- first\npragma/**/MAIN . "foreign_keys" ( \'no\' ) ; -- last', { on: false }],
  ['PRAGMA [foreign_keys] = +1', { on: true }],
  ['PRAGMA foreign_keys', { on: undefined }],
  ['PRAGMA foreign_keys=OFF; DROP TABLE t', undefined],
  ['PRAGMA defer_foreign_keys=ON', undefined],
  ["SELECT 'PRAGMA foreign_keys=OFF'", undefined],
])('the setting of foreign keys in %j', (sql, found) => {
  expect(foreignKeysPragma(sql)).toEqual(found)
})

test.each([
  [
    'SELECT Changes ( ), "last_insert_rowid"(), \'changes()\', changes FROM t',
    ['Changes ( )', '"last_insert_rowid"()'],
  ],
  ['INSERT INTO changes (a) VALUES (last_insert_rowid());', ['last_insert_rowid()']],
  ['INSERT INTO t SELECT last_insert_rowid()', ['last_insert_rowid()']],
  ['UPDATE t SET a = last_insert_rowid() RETURNING changes()', ['last_insert_rowid()', 'changes()']],
  // Each inserted row sets it.
  ['INSERT INTO t VALUES (1), (last_insert_rowid())', []],
  ['INSERT INTO t SELECT last_insert_rowid() + changes() FROM t', ['changes()']],
  ['INSERT INTO t VALUES (1) RETURNING last_insert_rowid()', []],
  ['CREATE VIEW v AS SELECT changes()', []],
])('what the connection remembers is certain in %s', (sql, calls) => {
  expect(connectionCalls(sql, planStatement(sql)).map(({ start, end }) => sql.slice(start, end))).toEqual(calls)
})
