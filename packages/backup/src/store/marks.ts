import { LruMap } from '@dbcluster/base/portable'
import { upgradeMark } from '../upgrader.js'
import type { BackupStore } from './backup-store.js'
import { fetchAhead } from './fetch-ahead.js'
import { readJson, writeJson } from './small-entries.js'
import { unlessDamaged } from './store-errors.js'

/** Beyond this number, marks are read again. */
const REMEMBERED_MAX = 100_000

/** Entries whose key is all that they say, such as the mark of a purge. Each holds its key, so that a copy of it counts nowhere else. */
export class Marks {
  readonly #store: BackupStore
  /** By key: whether the mark was written there. A mark never changes. */
  readonly #isGenuine = new LruMap<boolean>(REMEMBERED_MAX)

  constructor(store: BackupStore) {
    this.#store = store
  }

  /** @throws DbClusterError `BACKUP_STORE_FAILED` */
  async write(key: string, signal: AbortSignal): Promise<void> {
    await writeJson(this.#store, { key, value: { key } }, signal)
    this.#isGenuine.set(key, true)
  }

  /**
   * Leaves out the marks that were written under another key. A damaged mark counts, because purged rows must not come back.
   * @throws DbClusterError `BACKUP_STORE_FAILED`
   */
  async genuine<M>(marks: readonly M[], keyOf: (mark: M) => string, signal: AbortSignal): Promise<readonly M[]> {
    const kept: M[] = []
    const check = async (mark: M): Promise<readonly M[]> => ((await this.#check(keyOf(mark), signal)) ? [mark] : [])
    for await (const found of fetchAhead(marks, check)) kept.push(...found)
    return kept
  }

  async #check(key: string, signal: AbortSignal): Promise<boolean> {
    const known = this.#isGenuine.get(key)
    if (known !== undefined) return known
    const stored = await unlessDamaged(readJson(this.#store, key, signal))
    const isGenuine = stored === undefined || upgradeMark(stored, key).key === key
    this.#isGenuine.set(key, isGenuine)
    return isGenuine
  }
}
