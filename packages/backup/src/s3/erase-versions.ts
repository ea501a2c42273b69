import type { KeptVersions } from '../store/backup-store.js'
import { deleteObjects } from './delete-objects.js'
import { notFromS3, type S3Client } from './s3-client.js'
import { childrenOf, rootOf, textIn } from './xml.js'

/** One entry of `ListObjectVersions` (https://docs.aws.amazon.com/AmazonS3/latest/API/API_ListObjectVersions.html). */
interface Version {
  readonly key: string
  readonly id: string
  /** The id is a generation of Google Cloud Storage. */
  readonly isGeneration: boolean
  readonly isLatest: boolean
  /** It has no content, and hides the older versions. */
  readonly isMarker: boolean
  readonly writtenAtMs: number
  /** When it was deleted or replaced. Only Google says so; it has no markers, and a deleted object has no latest version. */
  readonly endedAtMs: number | undefined
}

/** The names in a listing of versions. Google has its own (https://cloud.google.com/storage/docs/xml-api/get-bucket-list). */
// biome-ignore format: a table
const FORMATS = [
  { root: 'ListVersionsResult', id: 'VersionId',  nextKey: 'NextKeyMarker', nextId: 'NextVersionIdMarker',  fromKey: 'key-marker', fromId: 'version-id-marker' },
  { root: 'ListBucketResult',   id: 'Generation', nextKey: 'NextMarker',    nextId: 'NextGenerationMarker', fromKey: 'marker',     fromId: 'generation-marker' },
] as const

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
    for (const version of versions) {
      // A version whose end is unknown goes only when all must go.
      const endedAtMs = version.endedAtMs || latest?.writtenAtMs || Number.MAX_VALUE
      if ((version.isMarker || !version.isLatest) && endedAtMs < beforeMs) old.push(version)
    }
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
    const [found] = FORMATS.flatMap((format) => {
      const page = rootOf(answer.bytes, format.root)
      // A store that ignores `versions` lists its present objects as `Contents`.
      return page === undefined || childrenOf(page, 'Contents').length > 0 ? [] : { format, page }
    })
    if (found === undefined) throw notFromS3(answer, 'is no complete listing of versions')
    const { format, page } = found
    for (const entry of childrenOf(page, 'Version', 'DeleteMarker')) {
      const [key, id] = [textIn(entry, 'Key'), textIn(entry, format.id)]
      if (!key?.startsWith(prefix)) continue
      if (!id) throw notFromS3(answer, `lists a version of ${key} without an id`)
      const ended = textIn(entry, 'DeletedTime')
      const version = {
        key,
        id,
        isGeneration: format.id === 'Generation',
        isLatest: !ended && textIn(entry, 'IsLatest') !== 'false',
        isMarker: entry.name === 'DeleteMarker',
        writtenAtMs: Date.parse(textIn(entry, 'LastModified') ?? ''),
        endedAtMs: ended ? Date.parse(ended) : undefined,
      }
      byKey.set(key, [...(byKey.get(key) ?? []), version])
    }
    const [key = '', id = ''] = [textIn(page, format.nextKey), textIn(page, format.nextId)]
    const next: Record<string, string> = { [format.fromKey]: key, ...(id && { [format.fromId]: id }) }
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
