import type { DatabaseSummary } from '@dbcluster/protocol'
import { expect, test } from '@jest/globals'
import { describeUsage } from '../src/commands/db/usage.js'
import { describeRates, ratesBetween, type Sample, sortRates } from '../src/commands/top/rates.js'

const COUNTS = { writes: 0, errors: 0, rows_returned: 0, rows_changed: 0, time_ms: 0, seconds_awake: 0, wakes: 0 }

const sample = (atMs: number, reads: Record<string, number>, over: Partial<Sample> = {}): Sample => {
  const databases = Object.entries(reads).map(([database, count]) => {
    const summary = { app: 'app', database, status: 'active', data_bytes: 4_096, ...COUNTS, reads: count }
    return [`app_${database}`, summary as DatabaseSummary] as const
  })
  return { atMs, databases: new Map(databases), total: databases.length, silentNodes: [], ...over }
}

const readRates = (before: Sample, after: Sample) =>
  sortRates(ratesBetween(before, after), 'requests').databases.map((one) => [one.database, one.reads_per_second])

test('top sorts by what happened between two samples, not by the totals', () => {
  const after = sample(2_000, { old: 1_002, busy: 100, fresh: 10, restarted: 0 })
  expect(readRates(sample(0, { old: 1_000, busy: 0, restarted: 50 }), after)).toEqual([
    ['busy', 50],
    ['fresh', 5],
    ['old', 1],
    ['restarted', 0],
  ])
})

test('top shows no peak for counts that were only missing before', () => {
  const after = sample(1_000, { a: 500 })
  expect(readRates(sample(0, { a: 1 }, { silentNodes: ['peer'] }), after)).toEqual([['a', 0]])
  expect(readRates(sample(0, { b: 1 }, { total: 5_000 }), after)).toEqual([['a', 0]])
})

test('top cuts names, so that the table fits the window', () => {
  const rates = ratesBetween(sample(0, {}), sample(1_000, { ['x'.repeat(60)]: 1, b: 2, c: 3 }))
  const lines = describeRates(rates, { rowsMax: 2, width: 80 })
  expect(lines).toHaveLength(5)
  expect(Math.max(...lines.map(({ length }) => length))).toBe(80)
})

test('db usage prints no control character of a statement', () => {
  const statement = { count: 1_200, errors: 0, rows: 1, own_ms: 25, total_ms: 90_000, p99_ms: 0.08, full_scan: true }
  const statements = [{ fingerprint: 'SELECT "\x1b[2J\n" FROM t', ...statement, plan: null }]
  const usage = { database: 'a', since: '2030-01-01T00:00:00.000Z', ...COUNTS, reads: 1, statements, silent_nodes: [] }
  expect(describeUsage('app_a', usage).split('\n').at(-1)).toBe(
    '25 ms  1.5 min  1,200  0.08 ms     1       0  yes        SELECT "␛[2J␊" FROM t',
  )
})
