import type { BareCluster } from '@dbcluster/testkit'
import { countInserted, countInsertedOfBare, type Servers } from '../throughput/clusters.js'
import { type Location, locate, locateBare } from '../throughput/locate.js'
import type { Counts } from './counts.js'
import { processesByKind, type WatchedFleet } from './watched-fleet.js'

/** One side of a comparison: servers, and the way of the load to them. */
export interface Side {
  readonly kind: 'ours' | 'bare'
  /** Called before each turn, because leaders move and processes start. */
  locate(): Promise<Location>
  /** The rows that inserts have added to all databases. */
  countRows(): Promise<number>
  counts?(): Promise<Counts>
}

/** To a random node, or through an SDK that has all URLs. */
export type WayToAll = 'spread' | 'sdk-http'

/** Our nodes. */
export const ourSide = (
  { counts }: WatchedFleet,
  servers: Servers,
  way: WayToAll | 'node' | 'node-libsql' | 'gateway',
): Side => ({
  kind: 'ours',
  counts,
  countRows: () => countInserted(servers, 'ours'),
  locate: async () => {
    const { ours, databases } = servers
    const processes = processesByKind(ours)
    if (way === 'sdk-http')
      return { address: { kind: way, urls: ours.nodes.map(({ url }) => url), key: ours.key, databases }, processes }
    const found = await locate(way, servers)
    return { address: found.address, processes: { ...processes, gateway: found.processes.gateway ?? [] } }
  },
})

/** The leader of the first bare cluster, or all members of all. */
export const bareSide = (clusters: readonly BareCluster[], role: 'leader' | 'all'): Side => ({
  kind: 'bare',
  countRows: () => countInsertedOfBare(clusters),
  locate: async () => {
    const { address, processes } = await locateBare(clusters, role)
    return { address, processes: { rqlited: Object.values(processes).flat() } }
  },
})
