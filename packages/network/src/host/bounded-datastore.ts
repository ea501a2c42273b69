import { LruMap } from '@dbcluster/base/portable'
import { MemoryDatastore } from 'datastore-core/memory'

type Put = MemoryDatastore['put']

/**
 * Keeps what libp2p notes about peers in memory, of the last ones written only: libp2p would keep everybody that ever
 * connected for hours, and an identity costs nothing.
 */
export class BoundedDatastore extends MemoryDatastore {
  readonly #keys: LruMap<Parameters<Put>[0]>

  /** `max` is how many entries are kept. */
  constructor(max: number) {
    super()
    this.#keys = new LruMap(max, { onEvict: (key) => void this.delete(key) })
  }

  override put(...[key, value, options]: Parameters<Put>): ReturnType<Put> {
    this.#keys.set(key.toString(), key)
    return super.put(key, value, options)
  }
}
