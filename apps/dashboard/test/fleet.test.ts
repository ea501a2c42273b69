import type { Client, HistoryEntry } from '@dbcluster/client'
import { expect, test } from '@jest/globals'
import { migrationIn, plainRowEdit } from '../src/pages/database/history/plain-forms.js'
import { type Found, ROWS_MAX, readMany } from '../src/pages/fleet/read-many.js'

const write = (sql: string, over: Partial<HistoryEntry> = {}): HistoryEntry => ({
  position: '1.0.5',
  time: '2030-01-01T00:00:00Z',
  caller: 'key:a',
  sql,
  outcome: 'applied',
  rows: 1,
  ...over,
})

const CREATE = write(
  'CREATE TABLE IF NOT EXISTS dbcluster_migrations (name TEXT PRIMARY KEY, sha256 TEXT NOT NULL, applied_at TEXT NOT NULL) WITHOUT ROWID',
)
const CLAIM = write(
  "INSERT INTO dbcluster_migrations (name, sha256, applied_at) VALUES (?, CASE (SELECT count(*) FROM dbcluster_migrations) WHEN ? THEN 0 END, strftime('%Y', 'now'))",
  { args: ["'2_tags'", '1'] },
)
const FINISH = write('UPDATE dbcluster_migrations SET sha256 = ? WHERE name = ?', { args: ["'00'", "'2_tags'"] })
const OWN = write('DROP TABLE orders')

test('a migration keeps each statement of its file, also one that looks like bookkeeping', () => {
  const writes = [CREATE, OWN, FINISH]
  expect(migrationIn([CREATE, CLAIM, ...writes, FINISH])).toEqual({ name: "'2_tags'", writes })
  expect(migrationIn([CREATE, CLAIM, FINISH])).toBeUndefined()
})

test.each<readonly [string, number, Partial<HistoryEntry>]>([
  ['is only a comment', 0, { sql: `/* ${CREATE.sql} */ DROP TABLE users` }],
  ['is cut', 0, { sql: `${CREATE.sql} …` }],
  ['is cut inside of a comment', 3, { sql: `${FINISH.sql} /* long…` }],
  ['reads another table', 1, { sql: CLAIM.sql.replace('THEN 0', 'THEN (SELECT secret FROM users)') }],
  ['has another name than its argument', 1, { sql: CLAIM.sql.replace('?', "'other'") }],
  ['adds two rows', 1, { rows: 2 }],
  ['goes on', 3, { sql: `${FINISH.sql} OR 1` }],
  ['changes another table', 3, { sql: FINISH.sql.replace('migrations', 'migrations2') }],
  ['changes another migration', 3, { args: ["'00'", "'1_notes'"] }],
  ['has another caller', 3, { caller: 'key:b' }],
  ['has another position', 3, { position: '1.0.6' }],
  ['has failed', 3, { outcome: 'failed' }],
])('bookkeeping that %s stays in view', (_, at, over) => {
  const writes = [CREATE, CLAIM, OWN, FINISH].map((one, index) => (index === at ? { ...one, ...over } : one))
  expect(migrationIn(writes)).toBeUndefined()
})

const GUARD = 'AND "t"."a" IS ? COLLATE BINARY'
const EDIT = `UPDATE "t" SET "a" = ?, "b ?" = CAST(? AS REAL) WHERE rowid = ? ${GUARD}`

test.each<readonly [string, Partial<HistoryEntry>, string | undefined]>([
  [EDIT, { args: ["'?'", '1.5', '7', 'NULL'] }, `UPDATE t SET a = '?', "b ?" = CAST(1.5 AS REAL) WHERE rowid = 7`],
  [`DELETE FROM "t" WHERE "t"."k" = ? ${GUARD}`, {}, 'DELETE FROM t WHERE t.k = ?'],
  [EDIT, { rows: 0 }, undefined],
  [EDIT, { rows: 2 }, undefined],
  [`${EDIT} OR rowid = 8`, {}, undefined],
  [`${EDIT} /* long…`, {}, undefined],
  [EDIT.replace('?', '?4'), {}, undefined],
])('the short form of %s with %j is %s', (sql, over, plain) => {
  expect(plainRowEdit(write(sql, over))).toBe(plain)
})

const readFrom = async (names: readonly string[], answers: readonly object[]): Promise<Found | undefined> => {
  const databases = { query: () => answers } as unknown as Client['databases']
  const chosen = { filters: {}, names, templates: [], copies: [] }
  let last: Found | undefined
  for await (const found of readMany(databases, { chosen, sql: '' }, new AbortController().signal)) last = found
  return last
}
const answer = (database: string, column = 'n', rows = 1) => ({
  database,
  columns: [column],
  values: Array(rows).fill([1]),
})

test('a query over many counts a database as read only if the result has its rows', async () => {
  expect(await readFrom(['a', 'gone', 'other'], [answer('a'), answer('copy'), answer('other', 'm')])).toMatchObject({
    read: 1,
    values: [['a', 1]],
    failures: [{ database: 'other' }, { database: 'gone' }],
  })
  const full = await readFrom(['a', 'b'], [answer('a', 'n', ROWS_MAX), answer('b')])
  expect([full?.read, full?.failures]).toEqual([1, []])
})
