import { ProcessReplicaHost } from './process-replica-host.js'
import type { ReplicaHostComponents, ReplicaHostInit, ReplicaHostWithLogs } from './replica-host.js'

/** Makes a host. */
export const createReplicaHost =
  (init: ReplicaHostInit) =>
  (components: ReplicaHostComponents): ReplicaHostWithLogs =>
    new ProcessReplicaHost(init, components)
