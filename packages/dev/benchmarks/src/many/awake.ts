import type { Fleet } from './fleet.js'
import type { Baseline, Row } from './measure-rows.js'
import { rates, SPREAD_READS } from './rates.js'

/** Reads that are spread over many awake databases. */
export const awakeRow = (fleet: Fleet, baseline: Baseline): Row => ({
  title: `reads over ${fleet.config.awake} awake databases, to reads of one`,
  unit: 'reads/s',
  target: { min: 0.7 },
  baseline,
  measure: async (figures) => {
    figures.value = await readsOfAwake(fleet, fleet.config.awake)
  },
})

/** Reads per second over so many databases, while no others are awake. */
export const readsOfAwake = async (fleet: Fleet, count: number): Promise<number> => {
  const [rate = 0] = await rates(await fleet.awake(count), [SPREAD_READS], fleet.config)
  await fleet.checkProcesses()
  return rate
}
