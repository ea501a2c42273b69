import { gunzipSync } from 'node:zlib'
import { DbClusterError } from '@dbcluster/protocol'
import type { BackupStore, StoredEntry } from '../../src/store/backup-store.js'
import { entryNotFound } from '../../src/store/store-errors.js'

/** One call to a store. */
export interface StoreCall {
  readonly method: 'put' | 'get' | 'list' | 'delete'
  readonly key: string
}

/** A store in memory that tests can watch, damage, and make fail. */
export class MemoryStore implements BackupStore {
  place = 'memory'
  readonly entries = new Map<string, Buffer>()
  /** Runs before each call, and may throw. */
  before: (call: StoreCall) => void | Promise<void> = () => undefined
  /** Runs after each change, and may throw: the change was made, and its answer is lost. */
  after: (call: StoreCall) => void = () => undefined

  async put(key: string, content: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    await this.before({ method: 'put', key })
    const chunks: Uint8Array[] = []
    for await (const chunk of content) {
      signal.throwIfAborted()
      chunks.push(chunk)
    }
    this.entries.set(key, Buffer.concat(chunks))
    this.after({ method: 'put', key })
  }

  async *get(key: string): AsyncGenerator<Uint8Array> {
    await this.before({ method: 'get', key })
    const content = this.entries.get(key)
    if (content === undefined) throw entryNotFound(key, this.place)
    yield content
  }

  async list(folder: string): Promise<readonly StoredEntry[]> {
    await this.before({ method: 'list', key: folder })
    return [...this.entries]
      .filter(([key]) => folder === '' || key.startsWith(`${folder}/`))
      .map(([key, { length }]) => ({ key, bytes: length }))
      .sort((a, b) => (a.key < b.key ? -1 : 1))
  }

  async delete(key: string): Promise<void> {
    await this.before({ method: 'delete', key })
    this.entries.delete(key)
    this.after({ method: 'delete', key })
  }

  /** The keys of all segments, also of those in packs. */
  segments(): string[] {
    return [...this.entries].flatMap(([key, content]) => {
      if (!key.endsWith('.pack')) return key.startsWith('history/') ? key : []
      const [head = ''] = gunzipSync(content).toString().split('\n')
      return JSON.parse(head).segments.map(([packed]: [string]) => packed)
    })
  }

  /** The keys of the packs. */
  packs(): readonly string[] {
    return [...this.entries.keys()].filter((key) => key.endsWith('.pack')).sort()
  }

  /** The keys of databases' entries with this ending, sorted. */
  keys(ending = ''): readonly string[] {
    return [...this.entries.keys()].filter((key) => key.startsWith('databases/') && key.endsWith(ending)).sort()
  }
}

/** What a store throws that does not work. */
export const storeIsDown = (): DbClusterError => new DbClusterError('BACKUP_STORE_FAILED', 'the store is down')
