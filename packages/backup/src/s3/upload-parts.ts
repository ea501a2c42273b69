import { etagOf, notFromS3, type S3Client, S3Refusal } from './s3-client.js'
import { rootOf, textIn, withText } from './xml.js'

/** An object that comes in parts. */
export interface PartedObject {
  readonly path: string
  readonly first: Uint8Array<ArrayBuffer>
  readonly rest: AsyncIterable<Uint8Array<ArrayBuffer>>
}

/**
 * Uploads a large object part by part (https://docs.aws.amazon.com/AmazonS3/latest/userguide/mpuoverview.html). It exists
 * once the last request is answered; where something fails before, the parts are deleted.
 */
export const uploadParts = async (
  client: S3Client,
  { path, first, rest }: PartedObject,
  signal: AbortSignal,
): Promise<void> => {
  const started = await client.send({ method: 'POST', path, query: { uploads: '' } }, signal)
  const uploadId = textIn(rootOf(started.bytes, 'InitiateMultipartUploadResult'), 'UploadId')
  if (uploadId === undefined) throw notFromS3(started, 'has no id for the upload')
  try {
    const tags: string[] = []
    const upload = async (body: Uint8Array<ArrayBuffer>): Promise<void> => {
      const query = { partNumber: String(tags.length + 1), uploadId }
      tags.push(etagOf(await client.send({ method: 'PUT', path, query, body }, signal)))
    }
    await upload(first)
    for await (const part of rest) if (part.length > 0) await upload(part)
    const list = tags
      .map((tag, at) => `<Part><PartNumber>${at + 1}</PartNumber>${withText('ETag', tag)}</Part>`)
      .join('')
    const body = `<CompleteMultipartUpload>${list}</CompleteMultipartUpload>`
    const done = await client
      .send({ method: 'POST', path, query: { uploadId }, body }, signal)
      .catch(async (error: unknown) => {
        // The first attempt may have joined the parts, and lost only its answer. Then the object has a tag of so many parts.
        if (!(error instanceof S3Refusal) || error.code !== 'NoSuchUpload') throw error
        const found = await client.send({ method: 'HEAD', path }, signal).catch(() => undefined)
        if (found?.headers.get('etag')?.endsWith(`-${tags.length}"`) !== true) throw error
      })
    if (done !== undefined && rootOf(done.bytes, 'CompleteMultipartUploadResult') === undefined)
      throw notFromS3(done, 'does not confirm that the parts were joined')
  } catch (error) {
    await client
      .send({ method: 'DELETE', path, query: { uploadId } }, AbortSignal.timeout(ABORT_MS))
      .catch(() => undefined)
    throw error
  }
}

/** What is left when this fails too is for the bucket's own rule for uploads that were never completed. */
const ABORT_MS = 10_000
