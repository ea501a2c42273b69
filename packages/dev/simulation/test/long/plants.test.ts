import { describe, expect, test } from '@jest/globals'
import { findPlant, PLANTS, type Plant } from '../../src/plants.js'
import { createSimulator } from '../../src/run.js'

const simulate = createSimulator()

/** This tests the simulation, and not the product. So CI plants the first fault for each invariant, and the run before a release all. */
const invariantOf = ({ breaks }: Plant): string | undefined => breaks.split(' ')[0]
const isFirst = (plant: Plant): boolean => plant === PLANTS.find((other) => invariantOf(other) === invariantOf(plant))
const played = process.env.DBCLUSTER_TEST_VARIANTS === 'first' ? PLANTS.filter(isFirst) : PLANTS

describe('a fault that is planted on purpose is found:', () => {
  for (const plant of played) {
    test(plant.name, () => {
      const { violation = 'none' } = findPlant(simulate, plant) ?? {}
      expect(violation.slice(0, plant.breaks.length)).toBe(plant.breaks)
    })
  }

  test('one or more for each of the invariants that a run can break', () => {
    const broken = PLANTS.map(({ breaks }) => breaks)
    for (const invariant of ['I1 ', 'I2 ', 'I3 ', 'I4 ', 'I5 ', 'I6 ', 'I7 ', 'I8 ', 'I9 '])
      expect(broken.some((breaks) => breaks.startsWith(invariant))).toBe(true)
  })
})
