import type { LogFields } from '@dbcluster/protocol'
import { planStatement } from '@dbcluster/sql'
import { afterEach, describe, expect, jest, test } from '@jest/globals'
import { addHistogram, emptyHistogram, observe, quantileMs } from '../../src/usage/histogram.js'
import { QueryPlans, scansTable } from '../../src/usage/query-plans.js'
import type { UsageDelivery } from '../../src/usage/tallies.js'
import { type CountedStatement, REQUEST_READ_MAX_CHARS, UsageCounter } from '../../src/usage/usage-counter.js'
import { UsageLedger } from '../../src/usage/usage-ledger.js'
import { STATEMENTS_MAX, STATEMENTS_PER_DATABASE, UsageTable } from '../../src/usage/usage-table.js'

afterEach(() => void jest.useRealTimers())

test('histograms add up, and give quantiles to within 19 %', () => {
  const [fast, slow] = [emptyHistogram(), emptyHistogram()]
  expect(quantileMs(fast, 0.5)).toBeNull()
  for (let ms = 1_000; ms >= 1; ms -= 1) observe(ms > 500 ? slow : fast, ms)
  addHistogram(slow, fast)
  for (const share of [0.01, 0.5, 0.99])
    expect(Math.abs((quantileMs(slow, share) ?? 0) / (1_000 * share) - 1)).toBeLessThan(0.19)
  expect(quantileMs(slow, 1)).toBe(1_000)
})

describe('the bounds of statements', () => {
  const entryOf = (table: UsageTable, app: string, database: string) =>
    table.entryOf({ app, database, clusterId: `${app}_${database}` })

  test('a database keeps those with the most time', () => {
    const table = new UsageTable()
    const entry = entryOf(table, 'app', 'a')
    table.statementOf(entry, 'costly').totalMs = 100
    for (let at = 0; at < 1_000; at += 1) table.statementOf(entry, `cheap ${at}`).totalMs = 1
    expect(entry.statements.size).toBeLessThanOrEqual(STATEMENTS_PER_DATABASE)
    expect(entry.statements.has('costly')).toBe(true)
  })

  test('an app with many databases takes nothing from a modest one', () => {
    const table = new UsageTable()
    const modest = entryOf(table, 'modest', 'a')
    for (let at = 0; at < 90; at += 1) table.statementOf(modest, `s${at}`)
    for (let at = 0; at < 1.5 * STATEMENTS_MAX; at += 1)
      table.statementOf(entryOf(table, 'greedy', `d${at % 300}`), `s${at}`).totalMs = 1_000
    const sizes = [...table.entries()].map(({ statements }) => statements.size)
    expect(sizes.reduce((sum, size) => sum + size)).toBeLessThanOrEqual(STATEMENTS_MAX)
    expect(modest.statements.size).toBe(90)
  })
})

describe('a counter', () => {
  const start = (slowQueryMs: number) => {
    jest.useFakeTimers()
    const [lines, deliveries]: [(LogFields | undefined)[], UsageDelivery[]] = [[], []]
    const logger = { warn: (_: string, fields?: LogFields) => void lines.push(fields) }
    const counter = new UsageCounter({ slowQueryMs }, { logger, deliver: (one) => void deliveries.push(one) })
    const source = planStatement("SELECT * FROM t WHERE a = 'secret'")
    const count = (app: string, durationMs: number, code?: string): void =>
      counter.count(
        { app, database: 'users', clusterId: app, subject: 'key:abc' },
        { statements: [{ source, isRead: true, rowsReturned: 2, rowsChanged: 0, code }], durationMs, code },
      )
    return { lines, deliveries, counter, count }
  }

  test('delivers each count once, by itself after a second', () => {
    const { deliveries, counter, count, lines } = start(0)
    count('app', 5_000)
    jest.advanceTimersByTime(1_000)
    count('app', 3, 'SQL_ERROR')
    counter.flush()
    counter.flush()
    expect(deliveries.map(({ databases }) => databases[0]?.totals)).toMatchObject([
      { reads: 1, errors: 0, rowsReturned: 2, timeMs: 5_000 },
      { reads: 1, errors: 1, timeMs: 3 },
    ])
    expect(lines).toEqual([])
  })

  const ACCOUNT = { app: 'app', database: 'users', clusterId: 'app', subject: 'key:abc' }
  const read = (sql: string, message?: string): CountedStatement => ({
    ...{
      source: message?.endsWith('syntax error') ? sql : planStatement(sql),
      isRead: true,
      rowsReturned: 1,
      rowsChanged: 0,
    },
    ...{ code: message && 'SQL_ERROR', message },
  })

  test('reads a bounded part of one request for fingerprints, and its totals stay exact', () => {
    const { deliveries, counter } = start(0)
    const statements = Array.from({ length: 80 }, (_, at) => read(`SELECT a${at}, '`.padEnd(1_999, 'x').concat("'")))
    counter.count(ACCOUNT, { statements, durationMs: 80, code: undefined })
    counter.flush()
    const [tally] = deliveries[0]?.databases ?? []
    expect(tally?.totals).toMatchObject({ reads: 80, rowsReturned: 80, timeMs: 80 })
    expect(tally?.statements).toHaveLength(REQUEST_READ_MAX_CHARS / 2_000 + 1)
    expect(tally?.statements.at(-1)).toMatchObject({ fingerprint: '…', count: 30, sample: null })
  })

  test('cuts a statement that SQLite did not understand, also in the log', () => {
    const { deliveries, counter, lines } = start(1)
    const statements = [
      read("SELECT a FROM t WHERE n = 'the boys' secret and the girls' '", 'near "secret": syntax error'),
      read('SELECT a FROM u WHERE n = secret', 'no such column: secret'),
      read('SELECT "a" FROM "v" WHERE n = 1', 'no such table: v'),
    ]
    counter.count(ACCOUNT, { statements, durationMs: 3, code: 'SQL_ERROR' })
    counter.flush()
    expect(deliveries[0]?.databases[0]?.statements.map(({ fingerprint }) => fingerprint)).toEqual([
      'SELECT a FROM t WHERE n = ? …',
      'SELECT a FROM u WHERE n = ?',
      'SELECT "a" FROM "v" WHERE n = ?',
    ])
    expect(lines).toMatchObject([{ fingerprint: 'SELECT a FROM t WHERE n = ? …' }])
  })

  test('passes on how requests ended, and takes a timeout that the caller shortened for a cancellation', () => {
    const { deliveries, counter, count } = start(0)
    const ended = (code: string, timeoutMs: number) => counter.countRequest('app', { durationMs: 1, code, timeoutMs })
    for (let at = 0; at < 3; at += 1) count('app', 1)
    for (const code of ['TIMEOUT', 'OUTCOME_UNKNOWN', 'NO_LEADER']) ended(code, 300)
    ended('TIMEOUT', 29_990)
    counter.flush()
    const onRequests = jest.fn()
    const ledger = new UsageLedger({ database: () => undefined, nowMs: () => 0, onRequests })
    for (const delivery of deliveries) ledger.add(delivery)
    expect(Object.fromEntries(onRequests.mock.calls)).toEqual({ ok: 3, CANCELLED: 2, NO_LEADER: 1, TIMEOUT: 1 })
  })

  test('logs no text in double quotes that may be a string', () => {
    const { lines, counter } = start(1)
    for (const sql of ['SELECT "secret", "t"."a" FROM "t"', `SELECT ${'a, '.repeat(329)}"secret secret"`])
      counter.count(ACCOUNT, { statements: [read(sql)], durationMs: 2, code: undefined })
    expect(lines).toMatchObject([
      { fingerprint: 'SELECT ?, "t"."a" FROM "t"' },
      { fingerprint: expect.stringMatching(/a, \? …$/) },
    ])
  })

  test('logs slow statements without values, and a flood of one app hides no other', () => {
    const { lines, count } = start(1_000)
    count('app', 999)
    for (let at = 0; at < 100; at += 1) count('app', 1_001, 'TIMEOUT')
    count('other', 2_000)
    jest.advanceTimersByTime(1_000)
    count('app', 2_000)
    const line = { app: 'app', database: 'users', key_id: 'abc', fingerprint: 'SELECT * FROM t WHERE a = ?' }
    expect(lines).toEqual([
      ...new Array(5).fill({ ...line, duration_ms: 1_001, code: 'TIMEOUT' }),
      { ...line, app: 'other', duration_ms: 2_000, code: 'ok' },
      { ...line, duration_ms: 2_000, code: 'ok', suppressed: 95 },
    ])
  })
})

describe('full scans', () => {
  test.each([
    [['SCAN users'], true],
    [['SCALAR SUBQUERY 1', '  SCAN users'], true],
    [['SCAN users USING COVERING INDEX by_name'], true],
    [['SEARCH a USING INTEGER PRIMARY KEY (rowid=?)', 'SEARCH b USING AUTOMATIC COVERING INDEX (x=?)'], true],
    [['SEARCH users USING INDEX by_name (name=?)'], false],
    [['SCAN CONSTANT ROW', 'SCAN 2 CONSTANT ROWS', 'SCAN 3-ROW VALUES CLAUSE', 'SCAN (subquery-1)'], false],
    [['CO-ROUTINE c', 'SCAN c', 'SCAN json_each VIRTUAL TABLE INDEX 1:'], false],
  ])('%j: %s', (steps, scans) => {
    expect(scansTable(steps)).toBe(scans)
  })

  test('are remembered until the schema changes, and a failure that may pass is not', async () => {
    const plans = new QueryPlans()
    const of = (definitions: number, explain: () => Promise<string[]>) =>
      plans.of({ clusterId: 'c', definitions }, 'SELECT', explain)
    expect(await of(1, () => Promise.reject(new Error('down')))).toBeNull()
    expect(await of(1, async () => ['SCAN t'])).toEqual(['SCAN t'])
    expect(await of(1, async () => [])).toEqual(['SCAN t'])
    expect(await of(2, async () => [])).toEqual([])
  })
})
