import { type ConnectionOptions, createSecureContext, type SecureContext } from 'node:tls'
import type { ReplicaSpec } from '../arguments/replica-spec.js'
import { CERTIFICATE_LIFETIME_MS, raftServerName } from '../security/raft-authority.js'

/** The Node.js options for a TLS connection between replicas. Keys and certificates are in PEM. */
export interface RaftTls {
  readonly cert: string
  readonly key: string
  readonly ca: string
  /** The name in the certificate of the other side. */
  readonly servername: string
}

/** Returns the TLS options that let this node identify itself as a replica, as either client or server. Undefined if `spec` has no `security`. */
export const raftTls = (spec: ReplicaSpec): RaftTls | undefined => {
  const raft = spec.security?.certificates(spec, Date.now(), CERTIFICATE_LIFETIME_MS)
  if (raft === undefined) return undefined
  return { cert: raft.certificate, key: raft.privateKey, ca: raft.authorities, servername: raftServerName(spec) }
}

/** The curves that rqlited prefers. OpenSSL may begin with P-384, for which each new rqlited first computes a table. */
const CURVES = 'X25519:P-256'

const contexts = new WeakMap<ReplicaSpec, { readonly cert: string; readonly secureContext: SecureContext }>()

/** Like {@link raftTls}, for frequent connections. It caches the parsed certificates, because parsing costs more than a handshake. */
export const raftClientTls = (spec: ReplicaSpec): ConnectionOptions | undefined => {
  const tls = raftTls(spec)
  if (tls === undefined) return undefined
  const { cert, servername } = tls
  const kept = contexts.get(spec)
  const secureContext = kept?.cert === cert ? kept.secureContext : createSecureContext({ ecdhCurve: CURVES, ...tls })
  contexts.set(spec, { cert, secureContext })
  return { secureContext, servername }
}
