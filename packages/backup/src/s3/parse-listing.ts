import type { StoredEntry } from '../store/backup-store.js'
import { notFromS3, type S3Answer } from './s3-client.js'
import { childrenOf, rootOf, textIn } from './xml.js'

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
  const page = rootOf(answer.bytes, 'ListBucketResult')
  if (page === undefined) throw notFromS3(answer, 'is no complete listing')
  const entries = childrenOf(page, 'Contents').flatMap((object) => {
    const key = textIn(object, 'Key')
    return key === undefined ? [] : { key, bytes: Number(textIn(object, 'Size') ?? 0) }
  })
  const folders = childrenOf(page, 'CommonPrefixes').flatMap((one) => textIn(one, 'Prefix') ?? [])
  if (textIn(page, 'IsTruncated') !== 'true') return { entries, folders, next: undefined }
  const next = textIn(page, 'NextContinuationToken') ?? ''
  if (next === '')
    throw new Error('the listing is truncated, and has no token for the rest; the store must support ListObjectsV2')
  return { entries, folders, next }
}
