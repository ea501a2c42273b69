import { ProcessReplicaHost } from './process-replica-host.js'
import type { ReplicaHost, ReplicaHostComponents, ReplicaHostInit } from './replica-host.js'

/** Makes a host. */
export const createReplicaHost =
  (init: ReplicaHostInit) =>
  (components: ReplicaHostComponents): ReplicaHost =>
    new ProcessReplicaHost(init, components)
