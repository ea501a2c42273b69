import { LruMap } from '@dbcluster/base/portable'
import { isDbClusterError } from '@dbcluster/protocol'
import { type BackupStore, keysIn } from '../../store/backup-store.js'
import { Marks } from '../../store/marks.js'
import { readBytes, writeBytes } from '../../store/small-entries.js'
import { deflate } from '../segment.js'
import { decodePack, type Pack } from './pack.js'
import { noticeKeyOf, type PackListing, packKeyOf, packsFolderOf, readPackListing, type Series } from './pack-name.js'

/** The cache holds the node's own series, so its merge reads nothing from the store. */
const CACHE = { packs: 10_000, bytes: 64 * 1024 * 1024 } as const

interface Cached {
  readonly key: string
  readonly bytes: Buffer
}

/** A pack that was merged since it was listed is `gone`. */
export type FoundPack = Pack | 'gone' | 'damaged'

/** The packs in a store. A pack never changes, so it is cached. Every method throws `BACKUP_STORE_FAILED` when the store fails. */
export class PackStore {
  readonly store: BackupStore
  readonly #marks: Marks
  readonly #cache = new LruMap<Cached>(CACHE.packs, { size: { max: CACHE.bytes, of: ({ bytes }) => bytes.length } })

  constructor(store: BackupStore) {
    this.store = store
    this.#marks = new Marks(store)
  }

  /** @param folderOf `noticesFolderOf` lists only the notices of purges */
  async list(network: string, signal: AbortSignal, folderOf = packsFolderOf): Promise<PackListing> {
    const { series, purges } = readPackListing(await keysIn(this.store, folderOf(network), signal))
    return { series, purges: await this.#marks.genuine(purges, noticeKeyOf, signal) }
  }

  /** @returns the bytes that it takes in the store */
  async put(key: string, content: Buffer, signal: AbortSignal): Promise<number> {
    // zlib returns a part of a larger buffer, which the cache would keep alive.
    const bytes = Buffer.from(await deflate(content))
    await writeBytes(this.store, { key, bytes }, signal)
    this.#cache.set(key, { key, bytes })
    return bytes.length
  }

  async get(key: string, signal: AbortSignal): Promise<FoundPack> {
    try {
      const bytes = this.#cache.get(key)?.bytes ?? (await readBytes(this.store, key, signal))
      const pack = await decodePack(key, bytes)
      this.#cache.set(key, { key, bytes })
      return pack
    } catch (error) {
      if (isDbClusterError(error) && error.code === 'BACKUP_NOT_FOUND') return 'gone'
      if (isDbClusterError(error) && error.code === 'BACKUP_DAMAGED') return 'damaged'
      throw error
    }
  }

  /** The newest pack of a series that can be read. Its index covers the earlier ones. */
  async newest({ folder, packs }: Series, signal: AbortSignal): Promise<FoundPack> {
    for (const number of packs.toReversed()) {
      const pack = await this.get(packKeyOf(folder, number), signal)
      if (pack !== 'damaged') return pack
    }
    return 'damaged'
  }

  /** Drops all packs from the cache but those of one series. */
  keepOnly(folder: string | undefined): void {
    for (const { key } of [...this.#cache.values()]) if (!key.startsWith(`${folder}/`)) this.#cache.delete(key)
  }
}
