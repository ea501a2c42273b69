import { expect, test } from '@jest/globals'
import { manyReport } from '../src/many/many-report.js'
import { measureRows, type Result, type Row } from '../src/many/measure-rows.js'
import { manyConfig } from '../src/many/options.js'
import { within } from '../src/many/within.js'
import { untilSteady } from '../src/throughput/until-steady.js'

const HEADING = { title: 'reads', unit: 'reads/s', target: { min: 0.7 } }

test('without options, all parts run with the counts of the targets', () => {
  const config = manyConfig(3, {})
  expect(config).toMatchObject({ awake: 100, sleepers: 1_000, mixed: [20, 60], led: 30, migrations: 200, runs: 3 })
  expect(config.parts).toHaveLength(10)
})

test('parts run in the order that shares their databases', () => {
  const config = manyConfig(1, { parts: 'asleep,idle,awake', awake: '60', seconds: '0.5' })
  expect(config).toMatchObject({ parts: ['awake', 'idle', 'asleep'], awake: 60, seconds: 0.5 })
})

test.each([
  ['parts', 'awake,nap', '--parts nap: there are writes, libsql'],
  ['awake', '0', '--awake 0: a positive integer'],
  ['sleepers', '1.5', '--sleepers 1.5: a positive integer'],
  ['mixed', '20,x', '--mixed x: a positive integer'],
  ['led', '-1', '--led -1: a positive integer'],
  ['migrations', '', '--migrations : a positive integer'],
  ['seconds', 'Infinity', '--seconds Infinity: a positive number'],
  ['profile', '', '--profile: a directory'],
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

test('baselines run first and once, and a failure ends only its own row', async () => {
  const steps: string[] = []
  const step = (name: string, figure?: number) => async () => {
    steps.push(name)
    if (figure === undefined) throw new Error(name)
    return figure
  }
  const row = (baseline: () => Promise<number>, value: () => Promise<number>): Row => ({
    ...HEADING,
    baseline,
    measure: async (figures) => {
      figures.value = await value()
    },
  })
  const one = step('one', 10)
  const rows = [row(one, step('overload')), row(step('no baseline'), step('skipped', 1)), row(one, step('many', 8))]
  const results = await measureRows(rows, {
    progress: () => undefined,
    onFailure: async () => void steps.push('reset'),
  })
  expect(steps).toEqual(['one', 'no baseline', 'reset', 'overload', 'reset', 'many'])
  expect(results).toMatchObject([{ base: 10, failure: 'overload' }, { failure: 'no baseline' }, { base: 10, value: 8 }])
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
