import type { LocalReplicas } from '@dbcluster/replica'
import type { QueryComponents } from './components.js'

/**
 * Hides the replicas of an earlier database of the same name. They run until they are removed, and their leader would still return
 * the old rows and accept writes that are then lost.
 */
export const presentReplicas = ({ replicas, coordinator }: QueryComponents): LocalReplicas => ({
  get: (name) => {
    const replica = replicas.get(name)
    return replica?.clusterId === coordinator.record(name)?.decree.clusterId ? replica : undefined
  },
  file: (name) => replicas.file(name),
  readFile: (name, read) => replicas.readFile(name, read),
  view: (name) => replicas.view(name),
  seeds: replicas.seeds,
  sleepers: replicas.sleepers,
  logs: replicas.logs,
  integrity: replicas.integrity,
})
