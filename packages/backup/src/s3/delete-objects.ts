import { fetchAhead } from '../store/fetch-ahead.js'
import { isMissingKey, notFromS3, type S3Client, S3Refusal } from './s3-client.js'
import { childrenOf, rootOf, textIn, withText } from './xml.js'

/** The most that `DeleteObjects` takes. */
const BATCH_MAX = 1_000
/** How a store refuses a request that it lacks. */
const UNKNOWN_REQUEST = [400, 405, 501]

/** An object, or one version of it. */
interface Target {
  readonly key: string
  readonly id?: string
  /** The id is a generation of Google Cloud Storage, which only the deletion of one object takes. */
  readonly isGeneration?: boolean
}

/** An object that the bucket has not deleted. */
export interface Refusal {
  readonly key: string | undefined
  readonly reason: string
}

/**
 * Deletes many objects with few requests (https://docs.aws.amazon.com/AmazonS3/latest/API/API_DeleteObjects.html), or one by one
 * where the store lacks that request, as Google's does.
 * @throws Error when a request fails
 */
export const deleteObjects = async (
  client: S3Client,
  targets: readonly Target[],
  signal: AbortSignal,
): Promise<readonly Refusal[]> => {
  if (targets.some(({ isGeneration }) => isGeneration)) return deleteEach(client, targets, signal)
  const refusals: Refusal[] = []
  for (let from = 0; from < targets.length; from += BATCH_MAX) {
    try {
      refusals.push(...(await deleteBatch(client, targets.slice(from, from + BATCH_MAX), signal)))
    } catch (error) {
      if (!(error instanceof S3Refusal && UNKNOWN_REQUEST.includes(error.status))) throw error
      return [...refusals, ...(await deleteEach(client, targets.slice(from), signal))]
    }
  }
  return refusals
}

/** Deletes one object, or one version. @throws S3Refusal, and Error when the request fails */
export const deleteObject = async (
  client: S3Client,
  { key, id, isGeneration }: Target,
  signal: AbortSignal,
): Promise<void> => {
  const query = id === undefined ? {} : { [isGeneration ? 'generation' : 'versionId']: id }
  const answer = await client.send({ method: 'DELETE', path: key, query }, signal).catch((error: unknown) => {
    // Amazon answers 204 for a missing key, Google 404.
    if (!isMissingKey(error)) throw error
  })
  if (answer !== undefined && answer.bytes.length > 0) throw notFromS3(answer, 'does not confirm the deletion')
}

const deleteBatch = async (client: S3Client, targets: readonly Target[], signal: AbortSignal): Promise<Refusal[]> => {
  const objects = targets.map(
    ({ key, id }) => `<Object>${withText('Key', key)}${id === undefined ? '' : withText('VersionId', id)}</Object>`,
  )
  const body = `<Delete><Quiet>true</Quiet>${objects.join('')}</Delete>`
  const answer = await client.send({ method: 'POST', query: { delete: '' }, body }, signal)
  const result = rootOf(answer.bytes, 'DeleteResult')
  if (result === undefined) throw notFromS3(answer, 'does not confirm the deletion')
  return childrenOf(result, 'Error').flatMap((error) => {
    const code = textIn(error, 'Code')
    // Another node was faster.
    if (code === 'NoSuchKey' || code === 'NoSuchVersion') return []
    return { key: textIn(error, 'Key'), reason: `${code}: ${textIn(error, 'Message')}` }
  })
}

const deleteEach = async (client: S3Client, targets: readonly Target[], signal: AbortSignal): Promise<Refusal[]> => {
  const refusalOf = async (target: Target): Promise<Refusal | undefined> => {
    try {
      await deleteObject(client, target, signal)
      return undefined
    } catch (error) {
      if (!(error instanceof S3Refusal) || error.mayPass) throw error
      return { key: target.key, reason: error.message }
    }
  }
  const refusals: Refusal[] = []
  for await (const refusal of fetchAhead(targets, refusalOf)) if (refusal !== undefined) refusals.push(refusal)
  return refusals
}
