import type { HttpAddress } from '../throughput/protocols.js'
import type { ManyFleet } from './many-fleet.js'
import type { Row } from './measure-rows.js'
import { rates, readsOfOne, SPREAD_READS } from './rates.js'

/** Reads that are spread over many sleeping databases. The row fails if a read wakes one. */
export const asleepRow = (fleet: ManyFleet): Row => ({
  title: `reads over ${fleet.config.sleepers} sleeping databases, each with its own token, to reads of one`,
  unit: 'reads/s',
  target: { min: 0.5 },
  measure: async (figures) => {
    const servers = await fleet.asleep(fleet.config.sleepers)
    const urls = servers.ours.nodes.map(({ url }) => url)
    const addresses = servers.databases.flatMap((database) => {
      const key = fleet.tokenFor(database)
      return urls.map((url): HttpAddress => ({ kind: 'api', url, key, database }))
    })
    const load = { ...SPREAD_READS, address: { kind: 'spread', addresses } } as const
    const [value, base] = await rates(servers, [load, await readsOfOne(servers)], fleet.config)
    Object.assign(figures, { value, base })
    await fleet.checkProcesses().catch((error: unknown) => {
      fleet.noteWoken(servers.databases)
      throw error
    })
  },
})
