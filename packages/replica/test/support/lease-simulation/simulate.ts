import { randomFaults } from './random-faults.js'
import { TRAPS } from './traps.js'

/** Each trap is played for the seeds up to this one. */
const TRAP_SEEDS = 10

/** @returns the first finding, with its scenario and seed; `clean` without one */
export const simulate = async (firstSeed: number, seeds: number): Promise<string> => {
  // Most requests fail, and their stacks would take much of the time.
  Error.stackTraceLimit = 0
  for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1)
    for (const [scenario, play] of Object.entries({
      ...(seed <= TRAP_SEEDS && TRAPS),
      'random faults': randomFaults,
    })) {
      const finding = await play(seed).catch((error: Error) => error)
      if (finding !== undefined) return `${finding.message} (${scenario}, seed ${seed})`
    }
  return 'clean'
}
