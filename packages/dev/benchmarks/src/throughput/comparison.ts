import { Samples } from '../samples.js'
import type { TurnReport } from './load.js'
import { type BareName, baselineOf, type TargetName } from './targets.js'
import type { WorkloadName } from './workloads.js'

/** One load at one target. */
export interface Cell {
  readonly target: TargetName
  readonly workload: WorkloadName
  readonly connections: number
}

/** All turns of a cell, in the order of the rounds. */
export interface Measurement extends Cell {
  readonly turns: TurnReport[]
}

/** The median over rounds. @throws RangeError without rounds */
export const median = (values: readonly number[]): number => {
  const samples = new Samples()
  for (const value of values) samples.add(value)
  return samples.percentile(0.5)
}

/**
 * Requests per second as a ratio to a hand-started cluster in the same role, for each round. Other work on the machine
 * affects both sides of a round alike. Empty if that cluster was not measured.
 */
export const roundRatios = (all: readonly Measurement[], one: Measurement, cluster: BareName): readonly number[] => {
  const target = baselineOf(one.target, cluster)
  const baseline = all.find(
    (other) => other.target === target && other.workload === one.workload && other.connections === one.connections,
  )
  return one.turns.flatMap(({ perSecond }, round) => {
    const counterpart = baseline?.turns[round]
    return counterpart === undefined ? [] : [perSecond / counterpart.perSecond]
  })
}

/** The median of {@link roundRatios}; undefined if that cluster was not measured. */
export const ratioTo = (all: readonly Measurement[], one: Measurement, cluster: BareName): number | undefined => {
  const ratios = roundRatios(all, one, cluster)
  return ratios.length === 0 ? undefined : median(ratios)
}
