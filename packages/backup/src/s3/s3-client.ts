import { createHash } from 'node:crypto'
import { setTimeout as pause } from 'node:timers/promises'
import { backoffMs } from '@dbcluster/base/portable'
import type { StoreRequests } from '@dbcluster/protocol'
import { AwsClient } from 'aws4fetch'
import { withinLimit } from '../store/within-limit.js'
import { bucketUrl, type S3Config } from './s3-config.js'
import { rootOf, textIn, type XmlElement } from './xml.js'

/** Attempts after a dropped connection, or an answer such as "slow down"; the backup as a whole is tried again later. */
const RETRIES = 3
const RETRY_BACKOFF = { firstMs: 200, maxMs: 1_600 }

/** One request to a bucket. */
export interface S3Request {
  readonly method: 'GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE'
  /** Within the bucket; empty for the bucket itself. */
  readonly path?: string
  readonly query?: Readonly<Record<string, string>>
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: Uint8Array<ArrayBuffer> | string
}

/** A whole answer; none is larger than a part of an upload. */
export interface S3Answer {
  readonly status: number
  readonly headers: Headers
  readonly bytes: Uint8Array
}

/** Sends signed requests to one bucket. */
export class S3Client {
  /** Whether an answer has named a version. That shows versioning also to a key that may not read the bucket's settings. */
  hasSeenVersions = false
  /** Whether an answer has come from Google Cloud Storage, whatever the name of the endpoint. */
  hasSeenGoogle = false
  readonly requests = { put: 0, list: 0, get: 0, delete: 0 }
  readonly #url: string
  readonly #client: AwsClient

  constructor(config: S3Config) {
    this.#url = bucketUrl(config)
    const { accessKeyId, secretAccessKey, sessionToken, region } = config
    const token = sessionToken === undefined ? {} : { sessionToken }
    this.#client = new AwsClient({ accessKeyId, secretAccessKey, region, service: 's3', ...token })
  }

  /**
   * Sends a request, and repeats it after a failure that may pass. A request that timed out is not repeated.
   * @throws S3Refusal for an answer that is an error, and what `fetch` throws when there is none in time
   */
  async send(request: S3Request, signal: AbortSignal): Promise<S3Answer> {
    for (let retries = 0; ; retries += 1) {
      try {
        return await withinLimit(signal, (ending) => this.#sendOnce(request, ending))
      } catch (error) {
        if (retries === RETRIES || signal.aborted || !mayPass(error)) throw error
      }
      await pause(Math.random() * backoffMs(retries, RETRY_BACKOFF), undefined, { signal })
    }
  }

  async #sendOnce(request: S3Request, signal: AbortSignal): Promise<S3Answer> {
    const { method, path = '', query = {}, headers = {}, body } = request
    this.requests[kindOf(request)] += 1
    const url = new URL(`${this.#url}${path}`)
    for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value)
    // The store compares the checksum with what arrives. Buckets with Object Lock refuse an upload without it.
    const content = body === undefined ? { headers } : { body, headers: { ...headers, 'content-md5': md5Of(body) } }
    // A redirect would lead to an answer of something else than the bucket, such as a login page.
    const response = await fetch(await this.#client.sign(url.href, { method, ...content }), {
      signal,
      redirect: 'manual',
    })
    const { status } = response
    const bytes = new Uint8Array(await response.arrayBuffer())
    this.hasSeenGoogle ||= response.headers.has('x-guploader-uploadid')
    if (!response.ok) throw refusalOf(status, rootOf(bytes, 'Error'))
    const isObject = method === 'GET' && path !== ''
    // S3 sends its status before it has finished some requests, and then the error in the body.
    const late = isObject ? undefined : rootOf(bytes, 'Error')
    if (late !== undefined) throw refusalOf(500, late)
    this.hasSeenVersions ||= (response.headers.get('x-amz-version-id') ?? 'null') !== 'null'
    return { status, headers: response.headers, bytes }
  }
}

const kindOf = ({ method, query = {} }: S3Request): keyof StoreRequests => {
  if (method === 'DELETE' || 'delete' in query) return 'delete'
  if (method === 'PUT' || method === 'POST') return 'put'
  return 'list-type' in query || 'versions' in query ? 'list' : 'get'
}

const md5Of = (body: Uint8Array | string): string => createHash('md5').update(body).digest('base64')

const refusalOf = (status: number, error: XmlElement | undefined): S3Refusal =>
  new S3Refusal(status, textIn(error, 'Code') ?? `HTTP ${status}`, textIn(error, 'Message'))

/** `fetch` fails with a TypeError when the connection does, also in the middle of an answer. */
const mayPass = (error: unknown): boolean =>
  error instanceof S3Refusal ? error.mayPass : (error as Error).name === 'TypeError'

/** An answer with a status of success that S3 would not give: a proxy or another web server has answered. */
export const notFromS3 = ({ status, headers }: S3Answer, fault: string): Error =>
  new Error(
    `the answer (HTTP ${status}, ${headers.get('content-type') ?? 'no type'}) ${fault}; check that the endpoint is that of an S3 store`,
  )

/** The tag that the store gives an object or a part. @throws Error when the answer has none, or is a page */
export const etagOf = (answer: S3Answer): string => {
  const etag = answer.headers.get('etag')
  if (etag === null || answer.bytes.length > 0) throw notFromS3(answer, 'does not confirm the upload')
  return etag
}

/** Whether a refusal says that the bucket lacks the object, or the version. */
export const isMissingKey = (error: unknown): boolean =>
  error instanceof S3Refusal && error.status === 404 && error.code !== 'NoSuchBucket'

/** An answer that is an error. */
export class S3Refusal extends Error {
  readonly status: number
  readonly code: string

  constructor(status: number, code: string, message: string | undefined) {
    super(message === undefined ? code : `${code}: ${message}`)
    this.status = status
    this.code = code
  }

  /** Whether another attempt may succeed. The status 501 says that the store lacks this request. */
  get mayPass(): boolean {
    const { status, code } = this
    return (status >= 500 && status !== 501) || status === 429 || ['RequestTimeout', 'BadDigest'].includes(code)
  }
}
