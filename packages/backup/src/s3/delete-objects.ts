import { notFromS3, type S3Client } from './s3-client.js'
import { childrenOf, rootOf, textIn, withText } from './xml.js'

/** The most that `DeleteObjects` takes. */
const BATCH_MAX = 1_000

/** An object, or one version of it. */
interface Target {
  readonly key: string
  readonly id?: string
}

/** An object that the bucket has not deleted. */
export interface Refusal {
  readonly key: string | undefined
  readonly reason: string
}

/**
 * Deletes many objects with few requests (https://docs.aws.amazon.com/AmazonS3/latest/API/API_DeleteObjects.html).
 * @throws Error when a request fails
 */
export const deleteObjects = async (
  client: S3Client,
  targets: readonly Target[],
  signal: AbortSignal,
): Promise<readonly Refusal[]> => {
  const refusals: Refusal[] = []
  for (let from = 0; from < targets.length; from += BATCH_MAX) {
    const objects = targets
      .slice(from, from + BATCH_MAX)
      .map(
        ({ key, id }) => `<Object>${withText('Key', key)}${id === undefined ? '' : withText('VersionId', id)}</Object>`,
      )
    const body = `<Delete><Quiet>true</Quiet>${objects.join('')}</Delete>`
    const answer = await client.send({ method: 'POST', query: { delete: '' }, body }, signal)
    const result = rootOf(answer.bytes, 'DeleteResult')
    if (result === undefined) throw notFromS3(answer, 'does not confirm the deletion')
    for (const error of childrenOf(result, 'Error')) {
      const code = textIn(error, 'Code')
      // Another node was faster.
      if (code === 'NoSuchKey' || code === 'NoSuchVersion') continue
      refusals.push({ key: textIn(error, 'Key'), reason: `${code}: ${textIn(error, 'Message')}` })
    }
  }
  return refusals
}
