import { X509Certificate } from 'node:crypto'
import { chmod, mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { replaceFile } from '../internals/replica-files.js'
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

/** Writes the security files before rqlited starts, unless they are up to date. Does nothing for a spec without security. */
export const writeSecurityFiles = async (spec: ReplicaSpec, nowMs: number): Promise<void> => {
  const { security, clusterId, certificateLifetimeMs = CERTIFICATE_LIFETIME_MS } = spec
  if (security === undefined) return
  const files = securityFiles(spec.directory)
  const raft = security.certificates(spec, nowMs, certificateLifetimeMs)
  // If the certificate is up to date, so are the other files, because the certificate is written last.
  if ((await readFile(files.certificate, 'utf8').catch(() => '')) === raft.certificate) return
  const users = security.credentials(clusterId).map((credential) => ({ ...credential, perms: ['all'] }))
  await mkdir(files.directory, { recursive: true, mode: 0o700 })
  await chmod(files.directory, 0o700)
  await Promise.all([
    replaceFile(files.auth, `${JSON.stringify(users)}\n`),
    replaceFile(files.privateKey, raft.privateKey),
    replaceFile(files.authorities, raft.authorities),
  ])
  await replaceFile(files.certificate, raft.certificate)
}

/** The expiry time of a replica's certificate, as Unix time in milliseconds. Undefined if the certificate is missing or unreadable. */
export const certificateEnd = async (replicaDirectory: string): Promise<number | undefined> => {
  try {
    return Date.parse(new X509Certificate(await readFile(securityFiles(replicaDirectory).certificate)).validTo)
  } catch {
    return undefined
  }
}
