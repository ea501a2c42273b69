import { buffer } from 'node:stream/consumers'
import { HistoryStore } from '../../src/history/history-store.js'
import { decodePack } from '../../src/history/packs/pack.js'
import type { BackupStore } from '../../src/store/backup-store.js'

/** A store that keeps each segment of a pack as an entry of its own, and no pack. Release 0.3.0 has stored the history like that. */
export const unpacking = (store: BackupStore): BackupStore => ({
  place: store.place,
  get: (...given) => store.get(...given),
  list: (...given) => store.list(...given),
  delete: (...given) => store.delete(...given),
  put: async (key, content, signal) => {
    if (!key.endsWith('.pack')) return store.put(key, content, signal)
    const pack = await decodePack(key, await buffer(content))
    for (const segment of pack.segmentsIn('history')) await new HistoryStore(store).put(segment, signal)
  },
})
