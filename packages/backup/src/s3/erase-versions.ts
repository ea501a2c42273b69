import type { KeptVersions } from '../store/backup-store.js'
import { deleteObjects } from './delete-objects.js'
import { notFromS3, type S3Client } from './s3-client.js'
import { childrenOf, rootOf, textIn } from './xml.js'

/** One entry of `ListObjectVersions` (https://docs.aws.amazon.com/AmazonS3/latest/API/API_ListObjectVersions.html). */
interface Version {
  readonly key: string
  readonly id: string
  readonly isLatest: boolean
  /** It has no content, and hides the older versions. */
  readonly isMarker: boolean
  readonly writtenAtMs: number
}

/**
 * Deletes the versions of objects that were deleted or replaced before a time. It never deletes the present content of an object.
 * @throws Error when a request fails
 */
export const eraseVersions = async (
  client: S3Client,
  { prefix, beforeMs }: { readonly prefix: string; readonly beforeMs: number },
  signal: AbortSignal,
): Promise<KeptVersions> => {
  const old: Version[] = []
  // Deleting begins after the listing: its next page starts at a version, which must still exist.
  for await (const versions of versionsByKey(client, prefix, signal)) {
    const latest = versions.find(({ isLatest }) => isLatest)
    if (latest === undefined || !(latest.writtenAtMs < beforeMs)) continue
    for (const version of versions) if (version.isMarker || !version.isLatest) old.push(version)
  }
  const contents = old.filter(({ isMarker }) => !isMarker)
  const refusals = await deleteObjects(client, contents, signal)
  // Without its marker, a version that is locked would be listed again.
  const locked = new Set(refusals.map(({ key }) => key))
  await deleteObjects(
    client,
    old.filter(({ isMarker, key }) => isMarker && !locked.has(key)),
    signal,
  )
  return { count: refusals.length, reason: refusals[0]?.reason }
}

async function* versionsByKey(
  client: S3Client,
  prefix: string,
  signal: AbortSignal,
): AsyncGenerator<readonly Version[]> {
  const byKey = new Map<string, Version[]>()
  for (let from: Record<string, string> | undefined = {}; from !== undefined; ) {
    const answer = await client.send({ method: 'GET', query: { versions: '', prefix, ...from } }, signal)
    const page = rootOf(answer.bytes, 'ListVersionsResult')
    if (page === undefined) throw notFromS3(answer, 'is no complete listing of versions')
    for (const entry of childrenOf(page, 'Version', 'DeleteMarker')) {
      const [key, id] = [textIn(entry, 'Key'), textIn(entry, 'VersionId')]
      if (!key?.startsWith(prefix) || !id) continue
      const [isLatest, isMarker] = [textIn(entry, 'IsLatest') !== 'false', entry.name === 'DeleteMarker']
      const version = { key, id, isLatest, isMarker, writtenAtMs: Date.parse(textIn(entry, 'LastModified') ?? '') }
      byKey.set(key, [...(byKey.get(key) ?? []), version])
    }
    const [key = '', id = ''] = [textIn(page, 'NextKeyMarker'), textIn(page, 'NextVersionIdMarker')]
    const next: Record<string, string> = { 'key-marker': key, ...(id && { 'version-id-marker': id }) }
    const goesOn = textIn(page, 'IsTruncated') === 'true'
    if (goesOn && (key === '' || JSON.stringify(next) === JSON.stringify(from)))
      throw new Error('the listing of versions is truncated, and does not lead to the rest')
    from = goesOn ? next : undefined
    // The last key may have more versions on the next page.
    const unfinished = goesOn ? [...byKey.keys()].sort().at(-1) : undefined
    for (const [finished, versions] of byKey) {
      if (finished === unfinished) continue
      byKey.delete(finished)
      yield versions
    }
  }
}
