import { type S3Client, S3Refusal } from './s3-client.js'
import { rootOf, textIn } from './xml.js'

/** What keeps deleted objects in a bucket. A store that lacks the request, or refuses it, counts as having neither. */
export interface BucketProtection {
  /** Versioning is on, or was. */
  readonly hasVersions: boolean
  readonly hasObjectLock: boolean
}

/** @throws what the client throws, except refusals */
export const hasVersions = async (client: S3Client, signal: AbortSignal): Promise<boolean> =>
  client.hasSeenVersions ||
  Boolean(textIn(rootOf(await settingOf(client, 'versioning', signal), 'VersioningConfiguration'), 'Status'))

/** @throws as {@link hasVersions} does */
export const protectionOf = async (client: S3Client, signal: AbortSignal): Promise<BucketProtection> => {
  // A lock needs versions.
  if (!(await hasVersions(client, signal))) return { hasVersions: false, hasObjectLock: false }
  const lock = rootOf(await settingOf(client, 'object-lock', signal), 'ObjectLockConfiguration')
  return { hasVersions: true, hasObjectLock: textIn(lock, 'ObjectLockEnabled') === 'Enabled' }
}

const settingOf = async (client: S3Client, name: string, signal: AbortSignal): Promise<Uint8Array> => {
  try {
    return (await client.send({ method: 'GET', query: { [name]: '' } }, signal)).bytes
  } catch (error) {
    if (error instanceof S3Refusal && !error.mayPass) return new Uint8Array()
    throw error
  }
}
