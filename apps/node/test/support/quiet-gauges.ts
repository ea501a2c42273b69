import type { NodeMetrics } from '@dbcluster/monitor/node'

const nothing = (): undefined => undefined

/** The gauges of a node that has nothing to tell. */
export const QUIET_GAUGES: Parameters<NodeMetrics['watch']>[0] = {
  databases: () => 0,
  health: () => ({ unavailable: 0, replicasMissing: 0 }),
  sizes: async () => new Map(),
  disk: async () => ({ free: 0, size: 0 }),
  admitted: () => true,
  level: () => 2,
  versions: () => ({ version: '0.2.0', level: 2, rqlite_version: '8.26.7' }),
  members: () => 1,
  connectedNodes: () => 0,
  backups: () => ({ failing: 0, failures: 0, lateMs: 0 }),
  guestsDisconnected: () => 0,
  replicas: () => new Map(),
  ...{ places: nothing, room: nothing, restoreTests: nothing, placement: nothing, isNameUnresolved: () => false },
  ...{ wakesRefused: () => 0, behind: () => 0, inOneZone: () => 0, stuckWrites: () => 0, clockSkewMs: () => 0 },
  diskCopies: () => ({ old: 0, cloned: 0, setBacks: 0 }),
  scrub: () => ({ ageMs: 0, intervalMs: 0, unverified: 0, visits: {}, found: {}, damaged: [] }),
}
