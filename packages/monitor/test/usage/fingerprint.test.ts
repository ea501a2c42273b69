import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { FINGERPRINT_MAX_CHARS, fingerprintOf } from '../../src/usage/fingerprint.js'

test.each([
  ["SELECT  a,b\nFROM t -- secret\nWHERE a='x' /* secret */ AND b=x'ff';", 'SELECT a, b FROM t WHERE a = ? AND b = ?'],
  ['SELECT count(*), t.a - 1, -2.5e3, 0xff FROM t LIMIT -1', 'SELECT count(*), t.a - ?, ?, ? FROM t LIMIT ?'],
  ['SELECT ?1, :name, @name, $name', 'SELECT ?, ?, ?, ?'],
  ['UPDATE t SET a = NULL, b = true WHERE c IS NOT NULL', 'UPDATE t SET a = ?, b = ? WHERE c IS NOT NULL'],
  ["SELECT 1 FROM t WHERE a IN(1, -2, 'x') AND b IN (?)", 'SELECT ? FROM t WHERE a IN (?) AND b IN (?)'],
  [
    'SELECT 1 WHERE a IN (SELECT "b" FROM u WHERE c IN (1, 2))',
    'SELECT ? WHERE a IN (SELECT "b" FROM u WHERE c IN (?))',
  ],
  ["INSERT INTO t (a, b) VALUES (1, 'x'), (-2, NULL), (3, ?)", 'INSERT INTO t (a, b) VALUES (?, ?)'],
  [
    "INSERT INTO t VALUES (1, lower('A')), (2, lower('B')) RETURNING a",
    'INSERT INTO t VALUES (?, lower(?)) RETURNING a',
  ],
  ['SELECT 1 WHERE (a, b) IN ((1, 2), (3, 4))', 'SELECT ? WHERE (a, b) IN ((?, ?))'],
  [
    'SELECT "a" FROM "t" WHERE "t"."a" = "u"."b" AND "c" = "secret"',
    'SELECT "a" FROM "t" WHERE "t"."a" = "u"."b" AND "c" = ?',
  ],
  ['INSERT INTO "t" ("a") VALUES ("secret")', 'INSERT INTO "t" ("a") VALUES (?)'],
  ["SELEKT 'secret", 'SELEKT ?'],
  ["INSERT INTO t VALUES ('it's a secret')", 'INSERT INTO t VALUES (? …'],
  ["SELECT 'it's a secret of Bob's'", 'SELECT ? …'],
  ['', ''],
])('%s', (sql, fingerprint) => {
  expect(fingerprintOf(sql)).toBe(fingerprint)
})

test('a long list collapses, and a long statement is cut', () => {
  expect(fingerprintOf(`INSERT INTO t VALUES ${"(1, 'a'), ".repeat(5_000)}(2, 'b')`)).toBe(
    'INSERT INTO t VALUES (?, ?)',
  )
  for (const sql of [`SELECT ${'a, '.repeat(5_000)}b`, `SELECT ${'😀'.repeat(5_000)}`, '('.repeat(5_000)]) {
    const fingerprint = fingerprintOf(sql)
    expect(fingerprint.length).toBeLessThanOrEqual(FINGERPRINT_MAX_CHARS)
    expect(fingerprint).toMatch(/[^\p{Surrogate}]…$/u)
  }
})

test('no string changes the fingerprint, and no text makes it throw', () => {
  fc.assert(
    fc.property(fc.string({ unit: 'binary' }), fc.string(), (value, text) => {
      expect(fingerprintOf(`SELECT '${value.replaceAll("'", "''")}' FROM t`)).toBe('SELECT ? FROM t')
      expect(fingerprintOf(text).length).toBeLessThanOrEqual(FINGERPRINT_MAX_CHARS)
    }),
  )
})
