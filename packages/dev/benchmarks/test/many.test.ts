import { expect, test } from '@jest/globals'
import { manyReport } from '../src/many/many-report.js'
import { measureRows, type Result, type Row } from '../src/many/measure-rows.js'
import { manyConfig } from '../src/many/options.js'
import { plot } from '../src/many/plot.js'
import { type Point, parsePoints, pointsReport } from '../src/many/points.js'
import { planSweep } from '../src/many/sweep.js'
import { within } from '../src/many/within.js'
import { untilSteady } from '../src/throughput/until-steady.js'

const HEADING = { title: 'reads', unit: 'reads/s', target: { min: 0.7 } }

test('without options, all parts run with the counts of the targets', () => {
  const config = manyConfig(3, {})
  expect(config).toMatchObject({ awake: 100, beside: [1, 20, 60], migrations: 200, runs: 3 })
  expect(config.parts).toHaveLength(4)
})

test('parts run in the order that shares their databases', () => {
  const config = manyConfig(1, { parts: 'migrate,joins,libsql', awake: '60', seconds: '0.5' })
  expect(config).toMatchObject({ parts: ['libsql', 'joins', 'migrate'], awake: 60, seconds: 0.5 })
})

test.each([
  ['parts', 'joins,nap', '--parts nap: there are libsql, beside'],
  ['awake', '0', '--awake 0: a positive integer'],
  ['migrations', '1.5', '--migrations 1.5: a positive integer'],
  ['beside', '20,x', '--beside x: a positive integer'],
  ['migrations', '', '--migrations : a positive integer'],
  ['seconds', 'Infinity', '--seconds Infinity: a positive number'],
  ['profile', '', '--profile: a directory'],
  ['plot', 'a.png', '--plot a.png: a file'],
  ['from', 'a.md', '--from needs --plot'],
  ['databases', '5', '--databases is not an option of many'],
])('--%s "%s" is refused', (option, value, message) => {
  expect(() => manyConfig(1, { [option]: value })).toThrow(message)
})

test.each<[Partial<Result>, string[]]>([
  [{ value: 7_000, base: 10_000 }, ['7,000', '10,000', '0.700', '≥ 0.7', 'met']],
  [{ value: 125, base: 14_300 }, ['125', '14,300', '0.00874', '≥ 0.7', 'missed']],
  [{ value: 18, base: 9, target: { max: 2 } }, ['18.0', '9.00', '2.00', '≤ 2', 'met']],
  [{ value: 166, base: 9, target: { max: 2 } }, ['166', '9.00', '18.4', '≤ 2', 'missed']],
  [{ value: 100, base: 0 }, ['100', '0.00', '', '≥ 0.7', 'missed']],
  [{ value: 100 }, ['100', '', '', '≥ 0.7', '']],
  [{ base: 100, failure: 'timeout' }, ['', '100', '', '≥ 0.7', 'failed']],
  [{ value: 100, base: 100, failure: 'a lost row' }, ['100', '100', '1.00', '≥ 0.7', 'failed']],
])('the row of %j is %j', (result, cells) => {
  const line = manyReport([{ ...HEADING, ...result }]).split('\n')[2] ?? ''
  expect(
    line
      .split('|')
      .slice(3, -1)
      .map((cell) => cell.trim()),
  ).toEqual(cells)
})

test('the reason of a failure is one line, without headers and stack', () => {
  const failure = 'HTTP/1.1 504\r\ncontent-length: 18\r\n\r\n{"code":"TIMEOUT"}\n    at ask (load.js:1)'
  expect(
    manyReport([{ ...HEADING, failure }])
      .split('\n')
      .at(-1),
  ).toBe('- Failed: reads: HTTP/1.1 504 {"code":"TIMEOUT"}')
})

test('a failure ends only its own row', async () => {
  const rows: Row[] = [
    { ...HEADING, measure: () => Promise.reject(new Error('overload')) },
    { ...HEADING, measure: async (figures) => void Object.assign(figures, { value: 8 }) },
  ]
  let resets = 0
  const results = await measureRows(rows, { progress: () => undefined, onFailure: async () => void resets++ })
  expect(results).toMatchObject([{ failure: 'overload' }, { value: 8 }])
  expect(resets).toBe(1)
})

test('each figure is measured once, and the number of databases only rises on each side', () => {
  const plan = planSweep(manyConfig(1, { parts: 'beside', beside: '60,20,60' })).filter(
    ({ metric }) => metric === 'mixed',
  )
  expect(plan.map(({ side, metric, count }) => `${side} ${metric} ${count}`).join(', ')).toBe(
    'ours mixed 20, ours mixed 60, bare mixed 20, bare mixed 60',
  )
})

test('the plot of saved outputs has the latest figures, names failures, and omits what did not run', () => {
  const ours: Point = { side: 'ours', metric: 'reads', count: 20 }
  const earlier = pointsReport([
    { ...ours, value: 99_999 },
    { ...ours, side: 'bare', failure: 'timeout' },
  ])
  const svg = plot(parsePoints(`${earlier}\n${pointsReport([{ ...ours, value: 12_345 }])}`))
  expect(svg).toMatch(/20 databases.*>12,345<.*>failed</s)
  expect(svg).not.toMatch(/99,999|idle|NaN/)
})

test('work that hangs becomes a failure', async () => {
  await expect(within('a turn', new Promise(() => undefined), 1)).rejects.toThrow('not within 1 ms: a turn')
})

test.each([
  [[10, 9, 20, 15, 20, 99], 5],
  [[1, 2, 4, 8, 16, 32, 64], 6],
])('a warm-up with the rates %j ends after %i turns', async (rates, expected) => {
  let turns = 0
  await untilSteady(async () => rates[turns++] ?? 0, { turnsMax: 6, riseMin: 1.05, flatTurns: 2 })
  expect(turns).toBe(expected)
})
