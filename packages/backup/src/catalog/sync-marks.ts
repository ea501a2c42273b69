import type { SyncMark } from '@dbcluster/protocol'
import { deleteAllIn, keysIn } from '../store/backup-store.js'
import { writeJson } from '../store/small-entries.js'
import type { BackupCatalog } from './backup-catalog.js'
import { folderOf } from './backup-name.js'

/** `databases/NETWORK/myapp_users/LINEAGE-LIFE-GENERATION.sync` */
const KEY = /\/(\d{1,10})-(\d{1,10})-(\d{1,10})\.sync$/

/**
 * The newest generation that the embedded replicas of each name have got. Disks that are set back forget it, and would give its number to other pages.
 * A name has one mark for each lineage of the network, which stays for ever.
 */
export class SyncMarks {
  readonly #catalog: () => BackupCatalog
  readonly #signal: AbortSignal
  /** By database: the marks that the store has not taken yet. */
  readonly #unwritten = new Map<string, SyncMark>()

  /** @param signal ends all calls */
  constructor(catalog: () => BackupCatalog, signal: AbortSignal) {
    this.#catalog = catalog
    this.#signal = signal
  }

  /** @throws DbClusterError `BACKUP_STORE_FAILED` */
  async list(database: string): Promise<readonly SyncMark[]> {
    const { store, network } = this.#catalog()
    return (await keysIn(store, folderOf({ network, database }), this.#signal)).flatMap((key) => {
      const [, lineage, life, generation] = (KEY.exec(key) ?? []).map(Number)
      return lineage === undefined || life === undefined || generation === undefined
        ? []
        : { lineage, life, generation }
    })
  }

  /** Stores a mark in the place of earlier ones. If the store fails, {@link retry} does that. */
  async write(database: string, mark: SyncMark): Promise<void> {
    this.#unwritten.set(database, mark)
    await this.#store(database, mark).catch(() => undefined)
  }

  /** @throws DbClusterError `BACKUP_STORE_FAILED` */
  async retry(): Promise<void> {
    for (const [database, mark] of [...this.#unwritten]) await this.#store(database, mark)
  }

  async #store(database: string, mark: SyncMark): Promise<void> {
    const { store, network } = this.#catalog()
    const keyOf = ({ lineage, life, generation }: SyncMark): string =>
      `${folderOf({ network, database })}/${lineage}-${life}-${generation}.sync`
    await writeJson(store, { key: keyOf(mark), value: {} }, this.#signal)
    if (this.#unwritten.get(database) === mark) this.#unwritten.delete(database)
    const earlier = (await this.list(database)).filter(
      ({ lineage, generation }) => lineage === mark.lineage && generation < mark.generation,
    )
    if (earlier.length > 0) await deleteAllIn(store, earlier.map(keyOf), this.#signal)
  }
}
