import { describe, expect, test } from '@jest/globals'
import { createSimulator, SCENARIOS } from '../src/index.js'
import { describeScenarios } from './suites/scenarios.js'

describeScenarios({ first: 1, last: 1 })

describe('a run', () => {
  test('depends on nothing but its seed', () => {
    const scenario = SCENARIOS.get('mayhem')
    if (scenario === undefined) throw new Error('there is no mayhem')
    const traceOf = (seed: number): string[] => {
      const lines: string[] = []
      createSimulator()(scenario, seed, { trace: (line) => lines.push(line) })
      return lines
    }
    expect(traceOf(7)).toEqual(traceOf(7))
    expect(traceOf(7)).not.toEqual(traceOf(8))
  })
})

test('the rush fails on nodes that wake all databases at once', () => {
  const rush = SCENARIOS.get('rush')
  if (rush === undefined) throw new Error('there is no rush')
  const world: typeof rush.world = (pick) => {
    const own = rush.world(pick)
    return { ...own, config: { ...own.config, maxAwake: 100, wakesAtOnce: 1_000 } }
  }
  expect(createSimulator()({ ...rush, world }, 1).violation).toMatch(/I10 turns/)
})

test('a replica that takes the name of its database while a node starts runs under that name alone', () => {
  const scenario = SCENARIOS.get('seed-storm')
  if (scenario === undefined) throw new Error('there is no seed-storm')
  // In this run, a node learns of the choice while it looks at that replica.
  expect(createSimulator()(scenario, 20_134).violation).toBeUndefined()
})

test.each([
  ['it was cancelled', 'sleeping-reads', 1_090],
  ['its node restarted', 'shared-host', 526],
])('a newcomer that is no member goes when its database falls asleep for good: %s', (_, name, seed) => {
  const scenario = SCENARIOS.get(name)
  if (scenario === undefined) throw new Error(`there is no ${name}`)
  expect(createSimulator()(scenario, seed).violation).toBeUndefined()
})
