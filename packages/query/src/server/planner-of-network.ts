import { createEvaluator } from '@dbcluster/reader'
import { commonEngine, Dialect, type Engine, readBuild, refusingSqliteFaults, type SqlPlanner } from '@dbcluster/sql'
import type { QueryComponents } from './components.js'

/** A planner that refuses what is unsafe for the oldest SQLite of the network. */
export const plannerOfNetwork = ({ planner, coordinator }: QueryComponents): SqlPlanner =>
  refusingSqliteFaults(planner, () => engineOf(coordinator).version)

/** Gives statements the form that all rqliteds of the network need. */
export const dialectOfNetwork = ({ coordinator }: QueryComponents): Dialect =>
  new Dialect({ engine: () => engineOf(coordinator), evaluate: createEvaluator() })

/** The SQLite features that all members have. Any member may get a replica, and must then apply every write. */
const engineOf = (coordinator: QueryComponents['coordinator']): Engine => {
  const members = new Set(coordinator.roster?.members.map(({ peerId }) => peerId))
  const infos = coordinator.nodes().flatMap(({ peerId, info }) => (members.has(peerId) ? [info.value] : []))
  return commonEngine(
    infos.map(({ sqliteVersion, rqliteVersion }) => ({
      version: sqliteVersion,
      options: readBuild(rqliteVersion).options,
    })),
  )
}
