import { raftServerName } from '../security/raft-authority.js'
import type { ReplicaSpec } from './replica-spec.js'
import { securityFiles } from './security-files.js'

/**
 * The rqlited arguments for authentication and TLS; empty if the spec has no `security`. Secrets are passed in files,
 * because every user of a machine can read the arguments of its processes.
 */
export const securityArguments = (spec: ReplicaSpec): readonly string[] => {
  const { security, clusterId, directory } = spec
  if (security === undefined) return []
  const files = securityFiles(directory)
  const [{ username }] = security.credentials(clusterId)
  return [
    ...['-auth', files.auth],
    ...['-node-cert', files.certificate],
    ...['-node-key', files.privateKey],
    ...['-node-ca-cert', files.authorities],
    ...['-node-verify-server-name', raftServerName(spec)],
    '-node-verify-client',
    // rqlited uses this flag only when it joins or rejoins a cluster.
    ...['-join-as', username],
  ]
}
