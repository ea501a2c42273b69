import { describe, expect, test } from '@jest/globals'
import { type Measurement, ratioTo } from '../src/throughput/comparison.js'
import { type ThroughputValues, throughputConfig } from '../src/throughput/options.js'
import { detailTable, goalTable, isAnyFarBelow, summaryTables } from '../src/throughput/throughput-report.js'

const measurement = (
  target: Measurement['target'],
  connections: number,
  rounds: readonly (readonly [perSecond: number, p50Ms: number])[],
): Measurement => ({
  target,
  workload: 'key',
  connections,
  turns: rounds.map(([perSecond, p50Ms]) => ({
    requests: 1,
    perSecond,
    p50Ms,
    p99Ms: 9,
    sent: 0,
    inserted: 0,
    cpuMs: {},
  })),
})

describe('the goals of the data path', () => {
  test('are compared round by round, so that a slow round of the machine changes nothing', () => {
    const bare = measurement('rqlited', 64, [
      [1000, 1],
      [100, 10],
      [1000, 1],
    ])
    const node = measurement('node', 64, [
      [1100, 1],
      [110, 10],
      [200, 5],
    ])
    expect(ratioTo([bare, node], node, 'bare')).toBeCloseTo(1.1)
  })

  test('are met or missed beside bare rqlited with the same flags, in the same role', () => {
    const all = [
      measurement('plain', 1, [[2000, 1]]),
      measurement('rqlited', 1, [[1000, 1]]),
      measurement('node', 1, [[790, 1.2]]),
      measurement('gateway', 1, [[600, 1.4]]),
      measurement('rqlited-follower', 64, [[500, 1]]),
      measurement('follower-libsql', 64, [[800, 1]]),
      measurement('rqlited', 256, [[1000, 1]]),
      measurement('node', 256, [[1100, 1]]),
    ]
    const cells = goalTable(all)
      ?.split('\n')
      .slice(2)
      .map((line) => line.split(/ *\| */).slice(2, -1))
    expect(cells).toEqual([
      ['1', "leader's node, HTTP", '0.8', '0.79', '0.40', 'missed'],
      ['64', "follower's node, libSQL", '1.5', '1.60', '', 'met'],
    ])
  })

  test('say nothing about what was not compared', () => {
    const node = measurement('node', 64, [[1000, 1]])
    expect(goalTable([node])).toBeUndefined()
  })

  test('are far away only where no round reached more than half of one', () => {
    const bare = measurement('rqlited', 64, [
      [1000, 1],
      [100, 10],
    ])
    const slow = [
      measurement('node', 64, [
        [500, 2],
        [40, 20],
      ]),
    ]
    const disturbed = [
      measurement('node', 64, [
        [510, 2],
        [40, 20],
      ]),
    ]
    expect([slow, disturbed].map((ours) => isAnyFarBelow([bare, ...ours]))).toEqual([true, false])
  })
})

describe('--goals', () => {
  const cellsOf = (values: ThroughputValues): readonly string[] =>
    throughputConfig({ goals: true, ...values }).cells.map((one) => `${one.workload} ${one.connections} ${one.target}`)

  test('measures both baselines in the role of each cell', () => {
    expect(cellsOf({ targets: 'follower-libsql', connections: '1' })).toEqual(
      ['key', 'orm'].flatMap((workload) =>
        ['plain-follower', 'rqlited-follower', 'follower-libsql'].map((target) => `${workload} 1 ${target}`),
      ),
    )
  })

  test('refuses a selection without a goal', () => {
    expect(() => cellsOf({ targets: 'gateway' })).toThrow('nothing to measure')
  })
})

describe('the figures of a run', () => {
  const all = [1, 64].flatMap((connections) => [
    measurement('rqlited', connections, [[20_000, 0.1]]),
    measurement('rqlited-follower', connections, [[8000, 0.25]]),
    measurement('follower', connections, [[2000, 1]]),
  ])
  const cellsOf = (table: string): string[][] =>
    table
      .split('\n')
      .filter((line) => line !== '' && !line.includes('---'))
      .map((line) => line.split(/ *\| */).slice(1, -1))

  test("compare a follower's node with a bare follower", () => {
    const ratios = cellsOf(detailTable(all)).map(([, , target, , ratio]) => [target, ratio])
    expect(ratios).toContainEqual(["follower's node, HTTP", '0.25'])
  })

  test('are summed up as latencies for one connection, and as rates for more', () => {
    expect(cellsOf(summaryTables(all))).toEqual([
      ['median ms, 1 connection', 'read by key'],
      ['bare rqlited, leader', '0.10'],
      ['bare rqlited, follower', '0.25'],
      ["follower's node, HTTP", '1.00'],
      ['requests/s, 64 connections', 'read by key'],
      ['bare rqlited, leader', '20,000'],
      ['bare rqlited, follower', '8,000'],
      ["follower's node, HTTP", '2,000'],
    ])
  })
})
