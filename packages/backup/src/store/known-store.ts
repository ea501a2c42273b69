import { randomBytes } from 'node:crypto'
import { monotonicMs } from '@dbcluster/base'
import { DbClusterError, LIMITS, type Logger } from '@dbcluster/protocol'
import pLimit from 'p-limit'
import { type BackupStore, foldersIn, type KeptVersions } from './backup-store.js'
import { CheckedStore } from './checked-store.js'
import { hasHadStore, idsOf, markStore, recallStore, rememberStore, wrongStore } from './store-identity.js'

/** What a node has last found at the location of its store. */
export interface StoreStatus {
  /** Two nodes have the same store if they share an id. */
  readonly ids: readonly string[]
  /** It is not the store that the node remembers, so the node does not use it. */
  readonly isWrong: boolean
}

interface KnownStoreInit {
  readonly dataDir: string
  /** How long a successful comparison holds. */
  readonly trustMs: number
  /** The id that each other member reports. Undefined until this node has the records of all members. */
  readonly idsOfPeers: () => readonly string[] | undefined
  /** Gets the id for this node's own report. */
  readonly onUsed: (id: string) => void
  readonly logger: Logger
}

/** A store whose calls fail unless it is the store that this node has used before. A mount point without its share is not. */
export class KnownStore extends CheckedStore implements BackupStore {
  readonly #init: KnownStoreInit
  readonly #identifying = pLimit(1)
  #id: string | undefined
  #trustedUntilMs = 0
  #status: StoreStatus | undefined
  #wasWrong = false

  constructor(store: BackupStore, init: KnownStoreInit) {
    super(store)
    this.#init = init
  }

  /** Undefined before the first comparison. */
  get status(): StoreStatus | undefined {
    return this.#status
  }

  async put(key: string, content: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void> {
    await this.check('write', signal)
    await this.store.put(key, content, signal)
  }

  async *get(key: string, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    await this.check('read', signal)
    yield* this.store.get(key, signal)
  }

  async eraseDeleted(folder: string, beforeMs: number, signal: AbortSignal): Promise<KeptVersions> {
    if (this.store.eraseDeleted === undefined) return { count: 0 }
    await this.check('write', signal)
    return this.store.eraseDeleted(folder, beforeMs, signal)
  }

  /**
   * Compares the store although nothing uses it, and notices `forgetStore`.
   * @param onReturned runs if the store is right after it was wrong, and at the next poll again if it fails
   */
  async poll(onReturned: () => Promise<void>, signal: AbortSignal): Promise<void> {
    await this.check('poll', signal)
    if (!this.#wasWrong) return
    await onReturned()
    this.#wasWrong = false
  }

  /** Writes the mark again, so that a rule of the store that deletes old entries never reaches it. */
  async renewMark(signal: AbortSignal): Promise<void> {
    if (this.#id !== undefined) await markStore(this, this.#id, signal)
  }

  protected async check(use: 'read' | 'write' | 'poll', signal: AbortSignal): Promise<void> {
    if (monotonicMs() < this.#trustedUntilMs) return
    // Calls that begin during the comparison of a trusted bucket do not repeat it.
    if (this.#trustedUntilMs > 0) this.#trustedUntilMs = monotonicMs() + this.#init.trustMs
    // A store that hangs fails each caller here, before they would queue.
    const ids = await idsOf(this.store, signal).catch((error: unknown) => {
      this.#trustedUntilMs = 0
      throw error
    })
    const isKnown = this.#id !== undefined && ids.includes(this.#id)
    if (isKnown && use !== 'poll') this.#found(ids, false)
    else await this.#identifying(() => this.#identify(ids, use !== 'read', signal))
  }

  /** A read marks no store, so a new network can restore from a read-only store. */
  async #identify(listed: readonly string[], mayMark: boolean, signal: AbortSignal): Promise<void> {
    const { dataDir, logger } = this.#init
    const known = await recallStore(dataDir, this.place).catch((error: unknown) => {
      this.#id = undefined
      this.#found(listed, true)
      throw error
    })
    // Read before the listing, which then has each mark that a peer has written to the same store.
    const ofPeers = this.#init.idsOfPeers()
    // The caller before this one may have marked it since.
    let ids = known !== undefined && listed.includes(known) ? listed : await idsOf(this.store, signal)
    const isNew = known === undefined && ids.length === 0 && (await this.#isUnused(signal))
    // One peer proves no shared store: each node may have a directory of its own.
    const expected = isNew ? ofPeers?.find((id, at) => ofPeers.includes(id, at + 1)) : known
    if (expected === undefined && ids.length === 0 && mayMark) {
      if (isNew && ofPeers === undefined) throw tooEarly(this.place)
      await markStore(this.store, randomBytes(16).toString('hex'), signal)
      ids = await idsOf(this.store, signal)
      logger.info('The backup store had no identity, and has got one', { place: this.place })
    }
    const id = expected ?? ids[0]
    if (id === undefined) return
    this.#wasWrong ||= id !== (this.#id ?? id)
    this.#id = id
    this.#found(ids, !ids.includes(id))
    // A full disk must not stop the history. The next poll tries again.
    if (known === undefined)
      await rememberStore(dataDir, this.place, id).catch((error: unknown) =>
        logger.warn('The identity of the backup store could not be saved', { error: String(error) }),
      )
    if (!ids.includes(id)) throw wrongStore(dataDir, this.place, id)
  }

  /** Whether this node has never had a store, and this one holds no backup. */
  async #isUnused(signal: AbortSignal): Promise<boolean> {
    return !(await hasHadStore(this.#init.dataDir)) && (await foldersIn(this.store, 'databases', signal)).length === 0
  }

  #found(ids: readonly string[], isWrong: boolean): void {
    if (isWrong && this.#status?.isWrong !== true) {
      const advice = 'mount the store; if it was replaced on purpose, run `dbcluster backup accept-store`'
      this.#init.logger.error('The backup store is not the one that this node has used', { place: this.place, advice })
    }
    this.#status = { ids: ids.slice(0, LIMITS.rosterMembers), isWrong }
    if (!isWrong && ids[0] !== undefined) this.#init.onUsed(ids[0])
    this.#wasWrong ||= isWrong
    this.#trustedUntilMs = isWrong ? 0 : monotonicMs() + this.#init.trustMs
  }
}

const tooEarly = (place: string): DbClusterError =>
  new DbClusterError(
    'BACKUP_STORE_FAILED',
    `${place} is empty, and this node does not know the store of its network yet`,
    {
      hint: 'try again when the node has joined its network',
    },
  )
