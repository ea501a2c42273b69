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

test('a replica that takes the name of its database while a node starts runs under that name alone', () => {
  const scenario = SCENARIOS.get('seed-storm')
  if (scenario === undefined) throw new Error('there is no seed-storm')
  // In this run, a node learns of the choice while it looks at that replica.
  expect(createSimulator()(scenario, 20_134).violation).toBeUndefined()
})

test('a cancelled newcomer is removed although its database falls asleep for good', () => {
  const scenario = SCENARIOS.get('sleeping-reads')
  if (scenario === undefined) throw new Error('there is no sleeping-reads')
  expect(createSimulator()(scenario, 1_090).violation).toBeUndefined()
})
