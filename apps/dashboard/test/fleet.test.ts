import type { Client, HistoryEntry } from '@dbcluster/client'
import { expect, test } from '@jest/globals'
import { migrationIn, plainRowEdit } from '../src/pages/database/history/plain-forms.js'
import {
  BYTES_MAX,
  FAILURES_MAX,
  type Found,
  nothingFound,
  ROWS_MAX,
  readMany,
  totalOf,
} from '../src/pages/fleet/read-many.js'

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

interface Answer {
  readonly database: string
}

/** Reads as the SDK would give the answers: those after the position. An error among them is thrown. */
const readFrom = async (from: Found, answers: readonly Answer[]): Promise<Found> => {
  function* query(_filters: unknown, _sql: string, { after = '' }): Generator<Answer> {
    for (const one of answers.filter(({ database }) => database > after)) {
      if (one instanceof Error) throw one
      yield one
    }
  }
  const databases = { query } as unknown as Client['databases']
  let last = from
  try {
    for await (const found of readMany(databases, from, new AbortController().signal)) last = found
  } catch (error) {
    if (!answers.includes(error as Answer)) throw error
  }
  return last
}
const begin = (count: number, copies: readonly string[] = []): Found =>
  nothingFound('', { filters: {}, count, templates: [], copies })
const answer = (database: string, column = 'n', values: readonly unknown[][] = [[1]]) => ({
  database,
  columns: [column],
  values,
})

test('a query over many counts a database as read only if the result has its rows', async () => {
  const found = await readFrom(begin(3, ['copy']), [answer('a'), answer('copy'), answer('other', 'm')])
  expect(found).toMatchObject({
    state: 'done',
    read: 1,
    values: [['a', 1]],
    failures: [{ database: 'other', reason: 'Its result has other columns.' }],
  })
  // The third was deleted meanwhile.
  expect(totalOf(found)).toBe(2)
})

test('a query over many continues after an interruption, and has each database once', async () => {
  const lost = Object.assign(new Error('the node is gone'), { database: 'c' })
  const first = await readFrom(begin(3), [answer('a'), answer('b', 'm'), lost])
  expect(first).toMatchObject({ state: 'open', after: 'b' })
  const all = await readFrom(first, [answer('a'), answer('b', 'm'), answer('c')])
  expect(all).toMatchObject({ state: 'done', read: 2, failed: 1, dropped: 0 })
  expect(all.values.map(([database]) => database)).toEqual(['a', 'c'])
})

test.each([
  ['rows', () => Array(ROWS_MAX).fill([1])],
  ['bytes', () => Array(64).fill([new Uint8Array(BYTES_MAX / 64)])],
])('a query over many pauses at its limit of %s, and continues with an empty result', async (_, values) => {
  const answers = [answer('a', 'n', values()), answer('b')]
  const full = await readFrom(begin(2), answers)
  expect([full.state, full.read, full.failed]).toEqual(['full', 1, 0])
  expect(await readFrom(full, answers)).toMatchObject({ state: 'done', read: 2, dropped: 1, values: [['b', 1]] })
  expect((await readFrom(begin(1), answers.slice(0, 1))).state).toBe('done')
})

test('a query over many lists only the first failures, and counts all', async () => {
  const error = new Error('no such table')
  const answers = Array.from({ length: FAILURES_MAX + 5 }, (_, at) => ({ database: `d${at}`, error }))
  const { failures, failed } = await readFrom(begin(answers.length), answers)
  expect([failures.length, failed]).toEqual([FAILURES_MAX, FAILURES_MAX + 5])
})
