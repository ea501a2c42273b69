import type { StoredEntry } from '../store/backup-store.js'
import { notFromS3, type S3Answer, tagOf, textOf } from './s3-client.js'

/** One page of a bucket's listing. */
export interface Listing {
  readonly entries: readonly StoredEntry[]
  /** Where the request had a delimiter: the keys up to it. */
  readonly folders: readonly string[]
  /** The token of the next page; undefined on the last. */
  readonly next: string | undefined
}

/**
 * Reads an answer of `ListObjectsV2` (https://docs.aws.amazon.com/AmazonS3/latest/API/API_ListObjectsV2.html).
 * @throws Error when it is no whole listing: the backups that it lacks would count as missing
 */
export const parseListing = (answer: S3Answer): Listing => {
  const xml = textOf(answer.bytes)
  if (!xml.includes('</ListBucketResult>')) throw notFromS3(answer, 'is no complete listing')
  const entries = [...xml.matchAll(/<Contents>.*?<\/Contents>/gs)].flatMap(([object]) => {
    const key = tagOf(object, 'Key')
    return key === undefined ? [] : { key, bytes: Number(tagOf(object, 'Size') ?? 0) }
  })
  const folders = [...xml.matchAll(/<CommonPrefixes>.*?<\/CommonPrefixes>/gs)].flatMap(
    ([one]) => tagOf(one, 'Prefix') ?? [],
  )
  if (tagOf(xml, 'IsTruncated') !== 'true') return { entries, folders, next: undefined }
  const next = tagOf(xml, 'NextContinuationToken') ?? ''
  if (next === '')
    throw new Error('the listing is truncated, and has no token for the rest; the store must support ListObjectsV2')
  return { entries, folders, next }
}
