import { expect, test } from '@jest/globals'
import { runSeeds, simulationProgram } from './support/lease-simulation/program.js'

const FIRST_SEED = Number(process.env.DBCLUSTER_TEST_SEED ?? 1)
const SEEDS = 40 * Number(process.env.DBCLUSTER_TEST_REPEAT ?? 1)

test(
  `standing leases allow no stale read and do not stall, in ${SEEDS} seeds from ${FIRST_SEED}`,
  async () => {
    expect(await runSeeds(simulationProgram(), FIRST_SEED, SEEDS)).toBe('clean')
  },
  5_000 * SEEDS,
)
