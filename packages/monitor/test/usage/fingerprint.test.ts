import { expect, jest, test } from '@jest/globals'
import fc from 'fast-check'
import { FINGERPRINT_MAX_CHARS, fingerprintOf, READ_MAX_CHARS } from '../../src/usage/fingerprint.js'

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
  ['SELECT a FROM t WHERE n = ‘secret word’', 'SELECT a FROM t WHERE n = ? …'],
  ['', ''],
])('%s', (sql, fingerprint) => {
  expect(fingerprintOf(sql)).toBe(fingerprint)
})

test.each([
  'SELECT "a", "b" FROM "t" WHERE "n" IS NOT § AND "m" IS NOT DISTINCT FROM § ORDER BY "a", "b"',
  'SELECT "a" FROM "t" WHERE "n" NOT BETWEEN lower(§) AND § AND "m" = (§) OR ("k" = § AND "l" IS NULL)',
  'SELECT "a" = §, "b" FROM "t" WHERE "n" = coalesce("t"."n", trim(§, §)) GROUP BY "a"',
  'SELECT "j" ->> § AS "k" FROM "t" WHERE "n" LIKE a || § ESCAPE § AND "m" > b + §',
  'SELECT CASE "n" WHEN § THEN § ELSE upper(§) END AS "c", count("a") FROM "t"',
  'SELECT "users"."id" FROM "users" JOIN "b" ON "users"."id" = "b"."id" JOIN "c" USING ("id")',
  'UPDATE "t" SET "a" = CAST(§ AS TEXT), "b" = (SELECT max("b") FROM "u" WHERE "c" = §) RETURNING "a"',
  'INSERT INTO "t" ("a") VALUES (§) ON CONFLICT ("a") DO UPDATE SET ("a", "b") = (§, §) WHERE "c"',
  'CREATE TABLE "t" ("a" TEXT DEFAULT § NOT NULL REFERENCES "u" ("id"), "b" TEXT)',
])('strings in double quotes go, and names stay: %s', (sql) => {
  expect(fingerprintOf(sql.replaceAll('§', '"secret"'))).toBe(sql.replaceAll('§', '?'))
})

test.each([
  ["SELECT * FROM t WHERE n = 'the boys' secret and the girls' '", 'SELECT * FROM t WHERE n = ? …'],
  ['SELECT "say "secret word" ok"', 'SELECT ? …'],
  ['SELECT * FROM t WHERE n = secret@example.com', 'SELECT * FROM t WHERE n = ? …'],
  ['INSERT INTO t (a) VALUES (secret word)', 'INSERT INTO t (a) VALUES (? …'],
  ['SELECT "t"."missing" FROM "t" WHERE a = secret', 'SELECT "t"."missing" FROM ? …'],
  ['PRAGMA key = secret;', 'PRAGMA key = ?'],
])('a statement that was not understood ends at its first value: %s', (sql, fingerprint) => {
  expect(fingerprintOf(sql, true)).toBe(fingerprint)
})

test.each([
  ['INSERT INTO t VALUES ', `(-1, 'it''s', x'ff', "secret") /* secret */, `, 'INSERT INTO t VALUES (?, ?, ?, ?) …'],
  ['SELECT a FROM t WHERE a IN (', `'a secret', -1.5e3, NULL, `, 'SELECT a FROM t WHERE a IN (? …'],
  ["UPDATE t SET a = '", 'secret ', 'UPDATE t SET a = …'],
])('only the start of a long statement is read, and the place of the cut does not matter: %s', (start, item, cut) => {
  const rest = `${item.repeat(READ_MAX_CHARS)}unread`
  for (let shift = 0; shift < item.length; shift += 1) expect(fingerprintOf(' '.repeat(shift) + start + rest)).toBe(cut)
})

test.each(['((IN', '(VALUES'])('the work for rows in rows is linear: %s', (open) => {
  const sql = `SELECT a IN${open.repeat(200)}(a${',a'.repeat(490)})${')'.repeat(400)}`
  const join = jest.spyOn(Array.prototype, 'join')
  fingerprintOf(sql)
  const joined = join.mock.contexts.reduce<number>((sum, parts) => sum + (parts as unknown[]).length, 0)
  join.mockRestore()
  expect(joined).toBeLessThan(2 * sql.length)
})

test('a long fingerprint is cut', () => {
  for (const sql of [`SELECT ${'a, '.repeat(5_000)}b`, `SELECT ${'😀'.repeat(1_000)}`, '('.repeat(5_000)]) {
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
