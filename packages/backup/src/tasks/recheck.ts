import type { BackupCatalog } from '../catalog/backup-catalog.js'
import type { NodeHistory } from '../history/node-history.js'
import type { BackupKeeper } from '../schedule/backup-keeper.js'
import type { StoredSleepers } from '../schedule/stored-sleepers.js'
import { presenceIn, WHOLE_ROUND } from './cleaning-round.js'

/** The parts of a node that remember what the store has. */
export interface RecheckComponents {
  readonly keeper: BackupKeeper
  readonly history: NodeHistory
  readonly sleepers: StoredSleepers
  catalog(): BackupCatalog
}

/** Makes a node look at the store again when its memory of the store may be wrong. */
export class Recheck {
  readonly #components: RecheckComponents
  #hasFoundSetBack = false

  constructor(components: RecheckComponents) {
    this.#components = components
  }

  /** Makes the databases due whose backups have left the store. @throws DbClusterError `BACKUP_STORE_FAILED` */
  async presence(which: 'all' | 'awake', signal: AbortSignal, round = WHOLE_ROUND): Promise<void> {
    const { keeper, history, catalog } = this.#components
    // The index of the next pack would name those that have left the store.
    await history.packer.close()
    history.writer?.recheck(which)
    const isListed = await presenceIn(catalog(), round, signal)
    await keeper.recheck(async (backup) => {
      const isPresent = await isListed(backup)
      if (!isPresent) history.writer?.recheck(backup)
      return isPresent
    })
    keeper.retryNow()
  }

  /**
   * One database that was set back shows that the whole disk was, with the list of stored sleepers. So all databases are looked up again.
   * @param ended a name whose deleted generation was set back. Its successor needs a backup in the new lineage
   */
  async afterSetBack(ended: string | undefined): Promise<void> {
    const { keeper, sleepers } = this.#components
    const isFirst = !this.#hasFoundSetBack
    this.#hasFoundSetBack = true
    if (isFirst) await sleepers.clear()
    if (isFirst || ended !== undefined) await keeper.recheck(async ({ database }) => !isFirst && database !== ended)
  }
}
