import { DbClusterError } from '@dbcluster/protocol'
import { type BackupStore, foldersIn, keysIn } from './backup-store.js'

/** What one request to a bucket returns at most. */
const PAGE = { bytes: 8 * 1024 * 1024, entries: 1_000 } as const

/** Gets each request before it is sent, and may delay it, or refuse it by an error. The further pages of a listing come afterwards. */
export type Meter = (requests: number) => Promise<void>

/** A store for reading that passes its calls by a meter, counted as the requests that a bucket would need. */
export const meteredStore = (store: BackupStore, meter: Meter): BackupStore => {
  const paged = async <T>(list: () => Promise<readonly T[]>): Promise<readonly T[]> => {
    await meter(1)
    const items = await list()
    if (items.length > PAGE.entries) await meter(Math.ceil(items.length / PAGE.entries) - 1)
    return items
  }
  const refuse = (key: string): Promise<never> =>
    Promise.reject(new DbClusterError('INTERNAL', `a reader of the backup store has tried to change ${key}`))
  return {
    place: store.place,
    put: refuse,
    delete: refuse,
    list: (folder, signal) => paged(() => store.list(folder, signal)),
    listKeys: (folder, signal) => paged(() => keysIn(store, folder, signal)),
    folders: (folder, signal) => paged(() => foldersIn(store, folder, signal)),
    async *get(key, signal) {
      await meter(1)
      let [bytes, paidBytes] = [0, PAGE.bytes]
      for await (const chunk of store.get(key, signal)) {
        yield chunk
        for (bytes += chunk.length; bytes >= paidBytes; paidBytes += PAGE.bytes) await meter(1)
      }
    },
  }
}
