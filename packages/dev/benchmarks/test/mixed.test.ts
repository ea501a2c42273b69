import { expect, test } from '@jest/globals'
import { countsSince, parseCounts } from '../src/mixed/counts.js'
import { mixedReport } from '../src/mixed/mixed-report.js'
import { mixedConfig } from '../src/mixed/options.js'
import { plot } from '../src/mixed/plot.js'
import { type Output, Run } from '../src/mixed/run.js'

const TURN = { requests: 1_000, sent: 1_100, inserted: 55, perSecond: 500, p50Ms: 2, p99Ms: 9 }
const OUTPUT: Output = {
  machine: 'a machine',
  rqlite: '8.43.4',
  plan: mixedConfig(1, { rows: '1,3' }).plan,
  figures: {
    mixed: { value: 500, turns: [{ ...TURN, cpuMs: { node: 2_000, load: 100 }, counts: { forwarded: 550 } }] },
    mixedBare: { value: 2_000 },
    inserts: { value: 100 },
    insertsBare: { failure: 'no leader' },
  },
}

test.each([
  ['rows', '1,10', '--rows 10: there are 1, 2'],
  ['databases', '0', '--databases 0: a positive integer'],
  ['led', '-1', '--led -1: a positive integer'],
  ['warm-up', 'x', '--warm-up x: a positive number'],
  ['json', '', '--json: a path'],
  ['plot', 'a.png', '--plot a.png: a file'],
  ['parts', 'idle', '--parts is not an option of mixed'],
])('--%s "%s" is refused', (option, value, message) => {
  expect(() => mixedConfig(1, { [option]: value })).toThrow(message)
})

test('a run measures only what its rows need, and a failure keeps what was measured', async () => {
  const run = new Run(mixedConfig(1, { rows: '1,3', alone: true }).plan, undefined)
  await run.attempt(['mixed', 'sdk', 'inserts'], async () => {
    for (const name of ['mixed', 'mixedBare', 'sdk'] as const) await run.record(name, async () => ({ value: 1 }))
    throw new Error('overload')
  })
  expect(run.figures).toEqual({ mixed: { value: 1 }, inserts: { failure: 'overload' } })
})

test('counts are sums over the nodes; a kind without samples is 0, and an unknown metric is missing', () => {
  const name = 'dbcluster_peer_messages_total'
  const node = (count: number): string => `# TYPE ${name} counter\n${name}{kind="lease"} ${count}\n`
  const counts = countsSince(parseCounts(node(1) + node(2)), parseCounts(node(10) + node(20)))
  expect(counts).toEqual({ 'forward messages': 0, 'lease messages': 27, heartbeats: 0 })
})

test('the report divides times by the measured requests, and counts by all that were sent', () => {
  const report = mixedReport(OUTPUT).replaceAll(/ +/g, ' ')
  expect(report).toContain('| 500 | 2,000 | 0.250 | ≥ 1 | missed |')
  expect(report).toContain('bare clusters: no leader')
  expect(report).toContain('| 1.05 | 2.000 | | | | | 0.100 |')
  expect(report).toMatch(/\| 0\.050 (\| not reported ){7}\| 0\.500 \|/)
})

test('the plot has one scale, names failures, and omits what did not run', () => {
  const svg = plot(OUTPUT)
  expect(svg).toMatch(/width="120".*>500<.*width="480".*>2,000<.*>failed</s)
  expect(svg).not.toMatch(/SDK|NaN/)
  expect(() => plot({ ...OUTPUT, figures: {} })).toThrow('no figures')
})
