import { Samples } from '../samples.js'
import type { TurnReport } from './load.js'
import type { TargetName } from './targets.js'
import type { WorkloadName } from './workloads.js'

/** All turns of one load at one target, in the order of the rounds. */
export interface Measurement {
  readonly target: TargetName
  readonly workload: WorkloadName
  readonly connections: number
  readonly turns: TurnReport[]
}

/** The median over rounds. @throws RangeError without rounds */
export const median = (values: readonly number[]): number => {
  const samples = new Samples()
  for (const value of values) samples.add(value)
  return samples.percentile(0.5)
}

/** The same load at another target. */
export const sameLoad = (
  all: readonly Measurement[],
  { workload, connections }: Measurement,
  target: TargetName,
): Measurement | undefined =>
  all.find((one) => one.target === target && one.workload === workload && one.connections === connections)

/**
 * Compares two targets round by round and takes the median, so that what else the machine did in a round meets both.
 * @param compare of a round
 */
export const compareRounds = (
  one: Measurement,
  other: Measurement,
  compare: (one: TurnReport, other: TurnReport) => number,
): number =>
  median(
    one.turns.flatMap((turn, round) => {
      const counterpart = other.turns[round]
      return counterpart === undefined ? [] : [compare(turn, counterpart)]
    }),
  )
