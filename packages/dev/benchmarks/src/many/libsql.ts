import type { ManyFleet } from './many-fleet.js'
import type { Row } from './measure-rows.js'
import { rates } from './rates.js'

const LOADS = (['node-libsql', 'node'] as const).map(
  (target) => ({ target, workload: 'key', connections: 64 }) as const,
)

/** Reads at the leader's node over both protocols, in turns. */
export const libsqlRow = (fleet: ManyFleet): Row => ({
  title: 'reads of one database over libSQL, to the HTTP API',
  unit: 'reads/s',
  target: { min: 0.9 },
  measure: async (figures) => {
    const [value, base] = await rates(await fleet.awake(1), LOADS, fleet.config)
    Object.assign(figures, { value, base })
  },
})
