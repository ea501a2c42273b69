import type { ManyFleet } from './many-fleet.js'
import type { Row } from './measure-rows.js'
import { rates, withBare } from './rates.js'

const LOADS = (['node', 'rqlited'] as const).map((target) => ({ target, workload: 'insert', connections: 1 }) as const)

/** One insert after the other, in turns with a bare cluster. */
export const writesRow = (fleet: ManyFleet): Row => ({
  title: "single writes at the leader's node, to bare rqlited",
  unit: 'writes/s',
  target: { min: 0.6 },
  measure: async (figures) => {
    const [value, base] = await withBare(await fleet.awake(1), (servers) => rates(servers, LOADS, fleet.config))
    Object.assign(figures, { value, base })
  },
})
