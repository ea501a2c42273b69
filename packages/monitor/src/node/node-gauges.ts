import { diskSpace } from '@dbcluster/base'
import { databaseHealth, toldCondition } from '@dbcluster/metadata'
import { LEVEL } from '@dbcluster/protocol'
import { type Census, namesOf } from '../census.js'
import { recentSetBacks } from '../health/disk-conditions.js'
import { roomOf } from '../health/room.js'
import { groupsInOneZone } from '../health/zone-majority.js'
import { DATABASE_LABELS_MAX } from '../metrics/database-labels.js'
import type { DatabasesHealth, NodeGauges } from '../metrics/register-gauges.js'
import type { ScrubGauges } from '../metrics/scrub-metrics.js'
import { stuckWritesOf } from './health.js'
import type { Watched } from './part.js'
import { hostedActivity } from './usage.js'

/** The gauges of one node. They read only local state, so a scrape is quick, and works while other nodes are down. */
export const nodeGauges = (watched: Watched, census: Census, scrub: ScrubGauges): NodeGauges => {
  const { config, coordinator, network, backups, clock } = watched
  const { diskBytes } = hostedActivity(watched)
  const members = (): readonly string[] => coordinator.roster?.members.map(({ peerId }) => peerId) ?? []
  /** The local replicas whose size is reported. A node with over `DATABASE_LABELS_MAX` replicas reports only the awake or recently used ones. */
  const measured = (used: readonly string[]): readonly string[] => {
    const groups = census.groupsOn(network.peerId)
    if (groups.reduce((sum, { names }) => sum + names.size, 0) <= DATABASE_LABELS_MAX) return namesOf(groups)
    const usedHere = used.filter((name) => groups.some(({ names }) => names.has(name)))
    return [...new Set([...census.awakeOn(network.peerId), ...usedHere])]
  }
  return {
    databases: () => census.size,
    behind: () => census.stamps.behind().length,
    inOneZone: () => {
      const groups = groupsInOneZone(census.groups(), coordinator.nodes(), members())
      return groups.reduce((sum, { names }) => sum + names.size, 0)
    },
    health: () => healthOf(watched, census),
    sizes: async (used = []) =>
      new Map(await Promise.all(measured(used).map(async (name) => [name, await diskBytes(name)] as const))),
    disk: async () => {
      const { freeBytes, totalBytes } = await diskSpace(config.node.dataDir)
      return { free: freeBytes, size: totalBytes }
    },
    room: () =>
      coordinator.admitted
        ? roomOf(coordinator.nodes(), members(), config.database.replicationFactor)?.share
        : undefined,
    diskCopies: () => ({
      old: coordinator.doubtedMembers?.old.length ?? 0,
      cloned: coordinator.doubtedMembers?.cloned.length ?? 0,
      setBacks: recentSetBacks(backups?.status().setBacks, clock.nowMs()),
    }),
    restoreTests: () => watched.restoreTests?.status(),
    clockSkewMs: () => clock.skewMs,
    isNameUnresolved: () => watched.ownName.unresolved !== undefined,
    scrub,
    wakesRefused: () => watched.gates.refusals,
    stuckWrites: () => stuckWritesOf(watched, census).length,
    places: () => coordinator.places,
    admitted: () => coordinator.admitted,
    level: () => coordinator.level,
    versions: () => ({ version: watched.version, level: LEVEL, rqlite_version: watched.rqliteVersion }),
    members: () => members().length,
    connectedNodes: () => {
      const connected = new Set(network.connectedPeers())
      return members().filter((peerId) => connected.has(peerId)).length
    },
    backups: () => backups?.status() ?? { failing: 0, failures: 0, lateMs: 0 },
    guestsDisconnected: () => network.stats().guestsDisconnected,
    placement: () => coordinator.nodes().find(({ peerId }) => peerId === network.peerId)?.info.value,
    replicas: () => {
      const counts = new Map<string, number>()
      for (const { sample, names } of census.groupsOn(network.peerId)) {
        const status = toldCondition(sample, network.peerId)
        counts.set(status, (counts.get(status) ?? 0) + names.size)
      }
      return counts
    },
  }
}

const healthOf = ({ coordinator, network }: Watched, census: Census): DatabasesHealth => {
  // Report no problems until this node is a member. Before that it may reach no other node, so it cannot judge the health of databases.
  if (!coordinator.admitted) return { unavailable: 0, replicasMissing: 0 }
  const answering = new Set(network.connectedPeers().filter((peerId) => network.health(peerId).state !== 'unhealthy'))
  answering.add(network.peerId)
  const health = { unavailable: 0, replicasMissing: 0 }
  for (const { sample, names } of census.groups()) {
    const { status, replicasMissing } = databaseHealth(sample, (peerId) =>
      answering.has(peerId) ? toldCondition(sample, peerId) : 'unreachable',
    )
    if (status === 'unavailable') health.unavailable += names.size
    health.replicasMissing += replicasMissing * names.size
  }
  return health
}
