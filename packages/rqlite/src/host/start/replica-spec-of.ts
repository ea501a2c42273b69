import type { ReplicaSpec } from '../../arguments/replica-spec.js'
import type { HostedReplicaRequest } from '../replica-host.js'

/** How to start a replica, as decided from the state of its directory. */
export type Launch = Required<Pick<ReplicaSpec, 'start' | 'recovery'>>

/** Converts a request to start a replica into the settings of the replica's rqlited process. */
export const replicaSpecOf = (
  { name, assignment, decree }: Omit<HostedReplicaRequest, 'start'>,
  rest: Launch & Pick<ReplicaSpec, 'directory' | 'timing' | 'security' | 'raftListenHost'>,
): ReplicaSpec => ({
  database: name,
  clusterId: decree.clusterId,
  raftId: assignment.raftId,
  httpPort: assignment.httpPort,
  raftHost: assignment.host,
  raftPort: assignment.raftPort,
  foreignKeys: decree.foreignKeys,
  ...rest,
})
