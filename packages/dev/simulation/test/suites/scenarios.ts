import { describe, expect, test } from '@jest/globals'
import { createSimulator, replayCommand, SCENARIOS } from '../../src/index.js'

const simulate = createSimulator()

interface ScenariosInit {
  readonly first: number
  readonly last: number
  /** 2 plays every second scenario. @default 1 */
  readonly step?: number
}

/** Runs each scenario with the seeds from `first` to `last`: always the same, so that a red test is red everywhere. */
export const describeScenarios = ({ first, last, step = 1 }: ScenariosInit): void =>
  describe(`no invariant breaks with the seeds ${first} to ${last} of`, () => {
    for (const scenario of [...SCENARIOS.values()].filter((_, at) => at % step === 0)) {
      test(`${scenario.name}: ${scenario.about}`, () => {
        for (let seed = first; seed <= last; seed += 1) {
          const { violation } = simulate(scenario, seed)
          const finding = violation === undefined ? 'none' : `${violation}\n${replayCommand(scenario.name, seed)}`
          expect(finding).toBe('none')
        }
      })
    }
  })
