import { oldestVersion, refusingSqliteFaults, type SqlPlanner } from '@dbcluster/sql'
import type { QueryComponents } from './components.js'

/** A planner that refuses what is unsafe for the oldest SQLite of the network, because any node may get a replica and apply each write. */
export const plannerOfNetwork = ({ planner, coordinator }: QueryComponents): SqlPlanner =>
  refusingSqliteFaults(planner, () => {
    const members = new Set(coordinator.roster?.members.map(({ peerId }) => peerId))
    const nodes = coordinator.nodes().filter(({ peerId }) => members.has(peerId))
    return oldestVersion(nodes.map(({ info }) => info.value.sqliteVersion))
  })
