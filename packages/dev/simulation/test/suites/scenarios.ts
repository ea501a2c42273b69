import { describe, expect, test } from '@jest/globals'
import { createSimulator, replayCommand, SCENARIOS } from '../../src/index.js'

const simulate = createSimulator()

/** Runs each scenario with the seeds from `first` to `last`: always the same, so that a red test is red everywhere. */
export const describeScenarios = ({ first, last }: { readonly first: number; readonly last: number }): void =>
  describe(`no invariant breaks with the seeds ${first} to ${last} of`, () => {
    for (const scenario of SCENARIOS.values()) {
      test(`${scenario.name}: ${scenario.about}`, () => {
        for (let seed = first; seed <= last; seed += 1) {
          const { violation } = simulate(scenario, seed)
          const finding = violation === undefined ? 'none' : `${violation}\n${replayCommand(scenario.name, seed)}`
          expect(finding).toBe('none')
        }
      })
    }
  })
