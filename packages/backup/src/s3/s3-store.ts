import { monotonicMs } from '@dbcluster/base'
import type { StoreRequests } from '@dbcluster/protocol'
import { type BackupStore, foldersOf, type KeptVersions, type StoredEntry } from '../store/backup-store.js'
import { entryNotFound, storeFailed } from '../store/store-errors.js'
import { type BucketProtection, lacksVersions, mayKeepVersions, protectionOf } from './bucket-protection.js'
import { deleteObject, deleteObjects } from './delete-objects.js'
import { eraseVersions } from './erase-versions.js'
import { type Listing, parseListing } from './parse-listing.js'
import { partsOf } from './parts-of.js'
import { etagOf, isMissingKey, notFromS3, S3Client, S3Refusal } from './s3-client.js'
import type { S3Config } from './s3-config.js'
import { uploadParts } from './upload-parts.js'

/** What travels in one request. S3 allows 10,000 parts, so the largest backup has 80 GB. */
const PART_BYTES = 8 * 1024 * 1024
/** A bucket without versioning is asked again after this time. The answer to an upload shows a change sooner. */
const UNVERSIONED_TRUST_MS = 6 * 3_600_000

/** A range of an object, and the size and the tag of all of it. */
interface Piece {
  readonly bytes: Uint8Array
  readonly size: number
  readonly etag?: string | null
}

/** Backups in a bucket. Objects appear as a whole; parts of an upload that was cut off are never listed. */
export class S3Store implements BackupStore {
  readonly place: string
  readonly #client: S3Client
  readonly #prefix: string
  #unversionedUntilMs = 0
  /** The store has no request that lists versions, so the versions that its answers name mean nothing. */
  #lacksVersions = false

  constructor(config: S3Config) {
    this.#client = new S3Client(config)
    this.#prefix = config.prefix === '' ? '' : `${config.prefix}/`
    this.place = `s3://${config.bucket}/${config.prefix}`
  }

  get requests(): StoreRequests {
    return { ...this.#client.requests }
  }

  async put(key: string, content: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    await this.#trying(`write ${key}`, signal, async () => {
      const path = this.#prefix + key
      const parts = partsOf(content, PART_BYTES)
      const { value: first = new Uint8Array() } = await parts.next()
      if (first.length < PART_BYTES) etagOf(await this.#client.send({ method: 'PUT', path, body: first }, signal))
      else await uploadParts(this.#client, { path, first, rest: parts }, signal)
    })
  }

  async *get(key: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    // In pieces, so that one request is small enough for a time limit, whatever the size of the backup.
    let first: Piece | undefined
    for (let from = 0, total = 1; from < total; ) {
      const { bytes, size } = await this.#trying(`read ${key}`, signal, async () => {
        const piece = await this.#read(key, from, signal)
        first ??= piece
        if (piece.etag === first.etag && piece.size === first.size) return piece
        throw new Error('it was replaced between two of its pieces; try again')
      })
      yield bytes
      from += bytes.length
      total = size
    }
  }

  async list(folder: string, signal: AbortSignal): Promise<readonly StoredEntry[]> {
    const prefix = folder === '' ? this.#prefix : `${this.#prefix}${folder}/`
    const pages = await this.#trying(`list ${folder === '' ? 'its entries' : folder}`, signal, () =>
      this.#pages({ prefix }, signal),
    )
    return pages.flatMap(({ entries }) =>
      entries.map(({ key, bytes }) => ({ key: key.slice(this.#prefix.length), bytes })),
    )
  }

  async folders(folder: string, signal: AbortSignal): Promise<readonly string[]> {
    const prefix = `${this.#prefix}${folder}/`
    const pages = await this.#trying(`list ${folder}`, signal, () => this.#pages({ prefix, delimiter: '/' }, signal))
    // A store that ignores the delimiter lists the entries instead.
    return foldersOf(
      pages.flatMap(({ folders, entries }) => [...folders, ...entries.map(({ key }) => key)]),
      prefix,
    )
  }

  delete(key: string, signal: AbortSignal): Promise<void> {
    return this.#trying(`delete ${key}`, signal, () => deleteObject(this.#client, { key: this.#prefix + key }, signal))
  }

  async deleteAll(keys: readonly string[], signal: AbortSignal): Promise<void> {
    await this.#trying(`delete ${keys[0]} and others`, signal, async () => {
      const targets = keys.map((key) => ({ key: this.#prefix + key }))
      const [refusal] = await deleteObjects(this.#client, targets, signal)
      if (refusal !== undefined) throw new Error(refusal.reason)
    })
  }

  eraseDeleted(folder: string, beforeMs: number, signal: AbortSignal): Promise<KeptVersions> {
    const tried = `erase the versions of deleted objects in ${folder}, which needs s3:ListBucketVersions and s3:DeleteObjectVersion`
    return this.#trying(tried, signal, async () => {
      const mayHaveVersions = this.#client.hasSeenVersions && !this.#lacksVersions
      if (!mayHaveVersions && monotonicMs() < this.#unversionedUntilMs) return { count: 0 }
      this.#lacksVersions = false
      try {
        if (await mayKeepVersions(this.#client, signal))
          return await eraseVersions(this.#client, { prefix: `${this.#prefix}${folder}/`, beforeMs }, signal)
      } catch (error) {
        if (!(await lacksVersions(this.#client, error, signal))) throw error
        this.#lacksVersions = true
      }
      this.#unversionedUntilMs = monotonicMs() + UNVERSIONED_TRUST_MS
      return { count: 0 }
    })
  }

  /** What keeps deleted objects in the bucket. @throws DbClusterError `BACKUP_STORE_FAILED` */
  protection(signal: AbortSignal): Promise<BucketProtection> {
    return this.#trying('report its settings', signal, () => protectionOf(this.#client, signal))
  }

  async #pages(wanted: Readonly<Record<string, string>>, signal: AbortSignal): Promise<readonly Listing[]> {
    const pages: Listing[] = []
    for (let from: Record<string, string> | undefined = {}; from !== undefined; ) {
      const query = { 'list-type': '2', ...wanted, ...from }
      const page = parseListing(await this.#client.send({ method: 'GET', query }, signal))
      if (page.next !== undefined && page.next === from['continuation-token'])
        throw new Error('the listing repeats a page without end')
      pages.push(page)
      from = page.next === undefined ? undefined : { 'continuation-token': page.next }
    }
    return pages
  }

  async #read(key: string, from: number, signal: AbortSignal): Promise<Piece> {
    const headers = { range: `bytes=${from}-${from + PART_BYTES - 1}` }
    try {
      const answer = await this.#client.send({ method: 'GET', path: this.#prefix + key, headers }, signal)
      const { bytes } = answer
      const [, first, size] = /^bytes (\d+)-\d+\/(\d+)$/.exec(answer.headers.get('content-range') ?? '') ?? []
      if (Number(first) === from && bytes.length > 0)
        return { bytes, size: Number(size), etag: answer.headers.get('etag') }
      // A store may send everything at once. A page instead of the object would make a good backup look damaged.
      const isObject = answer.headers.has('etag') && answer.headers.get('content-type')?.includes('html') !== true
      if (from === 0 && answer.status === 200 && isObject) return { bytes, size: bytes.length }
      throw notFromS3(answer, `is not the object from byte ${from}`)
    } catch (error) {
      // An object without bytes has no range.
      if (from === 0 && error instanceof S3Refusal && error.status === 416) return { bytes: new Uint8Array(), size: 0 }
      throw isMissingKey(error) ? entryNotFound(key, this.place) : error
    }
  }

  async #trying<T>(tried: string, signal: AbortSignal, attempt: () => Promise<T>): Promise<T> {
    try {
      return await attempt()
    } catch (cause) {
      if (signal.aborted) throw signal.reason
      throw storeFailed({ tried, place: this.place, cause })
    }
  }
}
