import { diskSpace } from '@dbcluster/base'
import { databaseHealth, effectiveReplicas, toldCondition } from '@dbcluster/metadata'
import { type DatabaseRecord, LEVEL } from '@dbcluster/protocol'
import type { Watched } from '../node/part.js'
import type { DatabasesHealth, NodeGauges } from './register-gauges.js'

/** What the gauges of one node are read from. */
export interface GaugeSources extends Pick<Watched, 'backups' | 'version' | 'rqliteVersion'> {
  readonly coordinator: Pick<Watched['coordinator'], 'databases' | 'roster' | 'admitted' | 'level'>
  readonly network: Pick<Watched['network'], 'peerId' | 'connectedPeers' | 'health' | 'stats'>
  readonly sizes: Pick<Watched['sizes'], 'of'>
  readonly dataDir: string
}

/** Gauges of one node. They ask no other node: a scrape is quick, and works when the others are down. */
export const nodeGauges = ({
  coordinator,
  network,
  sizes,
  dataDir,
  version,
  rqliteVersion,
  backups,
}: GaugeSources): NodeGauges => {
  const hosted = (): readonly DatabaseRecord[] =>
    coordinator
      .databases('')
      .filter((record) => effectiveReplicas(record).some(({ peerId }) => peerId === network.peerId))
  return {
    databases: () => coordinator.databases('').length,
    health: () => healthOf({ coordinator, network }),
    sizes: async () =>
      new Map(await Promise.all(hosted().map(async ({ name }) => [name, await sizes.of(name)] as const))),
    disk: async () => {
      const { freeBytes, totalBytes } = await diskSpace(dataDir)
      return { free: freeBytes, size: totalBytes }
    },
    admitted: () => coordinator.admitted,
    level: () => coordinator.level,
    versions: () => ({ version, level: LEVEL, rqlite_version: rqliteVersion }),
    members: () => coordinator.roster?.members.length ?? 0,
    connectedNodes: () => {
      const connected = new Set(network.connectedPeers())
      return coordinator.roster?.members.filter(({ peerId }) => connected.has(peerId)).length ?? 0
    },
    backups: () => backups?.status() ?? { failing: 0, failures: 0, lateMs: 0 },
    guestsDisconnected: () => network.stats().guestsDisconnected,
    replicas: () => {
      const counts = new Map<string, number>()
      for (const record of hosted()) {
        const status = toldCondition(record, network.peerId)
        counts.set(status, (counts.get(status) ?? 0) + 1)
      }
      return counts
    },
  }
}

const healthOf = ({ coordinator, network }: Pick<GaugeSources, 'coordinator' | 'network'>): DatabasesHealth => {
  // A node that is not a member yet may reach none of the others: it has no say.
  if (!coordinator.admitted) return { unavailable: 0, replicasMissing: 0 }
  const answering = new Set(network.connectedPeers().filter((peerId) => network.health(peerId).state !== 'unhealthy'))
  answering.add(network.peerId)
  const all = coordinator
    .databases('')
    .map((record) =>
      databaseHealth(record, (peerId) => (answering.has(peerId) ? toldCondition(record, peerId) : 'unreachable')),
    )
  return {
    unavailable: all.filter(({ status }) => status === 'unavailable').length,
    replicasMissing: all.reduce((sum, { replicasMissing }) => sum + replicasMissing, 0),
  }
}
