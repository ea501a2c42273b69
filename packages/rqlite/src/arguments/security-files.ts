import { X509Certificate } from 'node:crypto'
import { readFile, rmdir, unlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { makePrivateDirectory, namesIn } from '../internals/replica-files.js'
import { CERTIFICATE_LIFETIME_MS } from '../security/raft-authority.js'
import type { ReplicaSpec } from './replica-spec.js'

/** The paths of the credentials and certificates that rqlited reads. */
export interface SecurityFiles {
  readonly directory: string
  /** The path of rqlited's file of users and passwords. For its format, see https://rqlite.io/docs/guides/security/. */
  readonly auth: string
  readonly certificate: string
  readonly privateKey: string
  readonly authorities: string
}

/** The paths of a replica's security files. */
export const securityFiles = (replicaDirectory: string): SecurityFiles => {
  const directory = join(replicaDirectory, 'security')
  return {
    directory,
    auth: join(directory, 'auth.json'),
    certificate: join(directory, 'node.crt'),
    privateKey: join(directory, 'node.key'),
    authorities: join(directory, 'ca.crt'),
  }
}

/** Writes the security files before rqlited starts. Does nothing for a spec without security. */
export const writeSecurityFiles = async (spec: ReplicaSpec, nowMs: number): Promise<void> => {
  const { security, clusterId, certificateLifetimeMs = CERTIFICATE_LIFETIME_MS } = spec
  if (security === undefined) return
  const files = securityFiles(spec.directory)
  const raft = security.certificates(spec, nowMs, certificateLifetimeMs)
  const users = security.credentials(clusterId).map((credential) => ({ ...credential, perms: ['all'] }))
  // An existing file would keep its mode.
  await removeSecurityFiles(spec.directory)
  await makePrivateDirectory(files.directory)
  const options = { mode: 0o600 }
  await Promise.all([
    writeFile(files.auth, `${JSON.stringify(users)}\n`, options),
    writeFile(files.privateKey, raft.privateKey, options),
    writeFile(files.authorities, raft.authorities, options),
    writeFile(files.certificate, raft.certificate, options),
  ])
}

/** Removes the security files of a replica without a process. */
export const removeSecurityFiles = async (replicaDirectory: string): Promise<void> => {
  const { directory } = securityFiles(replicaDirectory)
  const names = namesIn(directory)
  await Promise.all(names.map((name) => unlink(join(directory, name))))
  if (names.length > 0) await rmdir(directory)
}

/** The expiry time of a replica's certificate, as Unix time in milliseconds. Undefined if the certificate is missing or unreadable. */
export const certificateEnd = async (replicaDirectory: string): Promise<number | undefined> => {
  try {
    return Date.parse(new X509Certificate(await readFile(securityFiles(replicaDirectory).certificate)).validTo)
  } catch {
    return undefined
  }
}
