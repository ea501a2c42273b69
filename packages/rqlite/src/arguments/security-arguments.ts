import { raftServerName } from '../security/raft-authority.js'
import type { ReplicaSpec } from './replica-spec.js'
import { securityFiles } from './security-files.js'

/** Builds rqlited's arguments for authentication and TLS, if configured. Secrets go in files, because any local user can read process arguments. */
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
