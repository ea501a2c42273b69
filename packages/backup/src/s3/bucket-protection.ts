import { type S3Client, S3Refusal } from './s3-client.js'
import { rootOf, textIn } from './xml.js'

/** What keeps deleted objects in a bucket. A store that lacks the request, or refuses it, counts as having neither. */
export interface BucketProtection {
  /** Versioning is on, or was. */
  readonly hasVersions: boolean
  readonly hasObjectLock: boolean
  /** The store keeps deleted objects by default, and S3 has no request that shows or erases them. */
  readonly mayDeleteSoftly?: true
}

/**
 * Whether a listing of versions may find old ones. Google names no version of S3 in its answers, and its roles for objects may not read
 * the bucket's settings. So there, only a setting that could be read rules them out.
 * @throws as {@link hasVersions} does
 */
export const mayKeepVersions = async (client: S3Client, signal: AbortSignal): Promise<boolean> => {
  if (client.hasSeenVersions) return true
  const setting = rootOf(await settingOf(client, 'versioning', signal), 'VersioningConfiguration')
  return setting === undefined ? client.hasSeenGoogle : Boolean(textIn(setting, 'Status'))
}

/** @throws what the client throws, except refusals */
const hasVersions = async (client: S3Client, signal: AbortSignal): Promise<boolean> =>
  client.hasSeenVersions || Boolean(await versioningOf(client, signal))

/**
 * Whether a listing of versions has failed because the store has none. Cloudflare R2 names a version in each answer to an upload, and
 * answers the listing with 501.
 * @throws as {@link hasVersions} does
 */
export const lacksVersions = async (client: S3Client, failure: unknown, signal: AbortSignal): Promise<boolean> =>
  failure instanceof S3Refusal && failure.status === 501 && (await versioningOf(client, signal)) !== 'Enabled'

/** @throws as {@link hasVersions} does */
export const protectionOf = async (client: S3Client, signal: AbortSignal): Promise<BucketProtection> => {
  const isVersioned = (await hasVersions(client, signal)) && (await listsVersions(client, signal))
  // A lock needs versions.
  const lock = isVersioned ? await settingOf(client, 'object-lock', signal) : new Uint8Array()
  const hasObjectLock = textIn(rootOf(lock, 'ObjectLockConfiguration'), 'ObjectLockEnabled') === 'Enabled'
  return { hasVersions: isVersioned, hasObjectLock, ...(client.hasSeenGoogle && { mayDeleteSoftly: true }) }
}

/** A key that may not list them gets another refusal than a store that has none. */
const listsVersions = (client: S3Client, signal: AbortSignal): Promise<boolean> =>
  client.send({ method: 'GET', query: { versions: '', 'max-keys': '1' } }, signal).then(
    () => true,
    async (error: unknown) => !(await lacksVersions(client, error, signal)),
  )

const versioningOf = async (client: S3Client, signal: AbortSignal): Promise<string | undefined> =>
  textIn(rootOf(await settingOf(client, 'versioning', signal), 'VersioningConfiguration'), 'Status')

const settingOf = async (client: S3Client, name: string, signal: AbortSignal): Promise<Uint8Array> => {
  try {
    return (await client.send({ method: 'GET', query: { [name]: '' } }, signal)).bytes
  } catch (error) {
    if (error instanceof S3Refusal && !error.mayPass) return new Uint8Array()
    throw error
  }
}
