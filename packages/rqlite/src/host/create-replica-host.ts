import { createNodeProcessHost } from '../process/node-process-host.js'
import { ProcessReplicaHost } from './process-replica-host.js'
import type { ReplicaHostComponents, ReplicaHostInit, ReplicaHostWithLogs } from './replica-host.js'

/** Makes a host, with defaults for the components that a program leaves out. */
export const createReplicaHost =
  (init: ReplicaHostInit) =>
  (components: ReplicaHostComponents): ReplicaHostWithLogs =>
    new ProcessReplicaHost(init, {
      ...components,
      releaseFile: components.releaseFile ?? (async () => undefined),
      beforeVotersChange: components.beforeVotersChange ?? (async () => undefined),
      fetchFile: components.fetchFile ?? (() => Promise.reject(new Error('this host reaches no other node'))),
      pace: components.pace ?? (() => ({ turn: async () => undefined })),
      processes: components.processes ?? createNodeProcessHost(),
    })
