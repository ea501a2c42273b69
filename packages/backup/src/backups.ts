import { setMaxListeners } from 'node:events'
import { mkdir, rm } from 'node:fs/promises'
import { dirname } from 'node:path'
import { type BackupInfo, DbClusterError, type HistoryPosition } from '@dbcluster/protocol'
import type { BackupsComponents, BackupsInit, BackupsStatus } from './backups-components.js'
import { failingNow, statusOf } from './backups-status.js'
import { BackupCatalog, type SavedBackup } from './catalog/backup-catalog.js'
import type { BackupRecord } from './catalog/backup-record.js'
import { cleanCatalog } from './catalog/clean-catalog.js'
import { backupsInOrder } from './catalog/copy-order.js'
import type { Backup } from './catalog/listing.js'
import { KEEP_LAST_MS } from './catalog/retention.js'
import { SetBacks } from './catalog/set-backs.js'
import { SyncMarks } from './catalog/sync-marks.js'
import { type CheckOptions, checkBackups, type Damage } from './check-backups.js'
import { eraseExpired } from './erase-deleted.js'
import { findBackups, unpurgedCopies } from './find-backups.js'
import { createNodeHistory, type NodeHistory } from './history/node-history.js'
import type { HistoryReader } from './history/read/history-reader.js'
import type { Purged } from './history/write/enforce-purge.js'
import { NOT_COMPARED } from './history/write/fill-requests.js'
import { FirstImages, type MakeDatabase, type Seed } from './history/write/first-images.js'
import type { HistoryWriter } from './history/write/history-writer.js'
import { NetworkBackups } from './network/network-backups.js'
import { BackupKeeper } from './schedule/backup-keeper.js'
import type { Subject } from './schedule/backup-plan.js'
import { KnownStore } from './store/known-store.js'
import { type Meter, meteredStore } from './store/metered-store.js'
import { notAMember } from './store/store-errors.js'
import { planRound } from './tasks/cleaning-round.js'
import { Copier, replicaMayLack } from './tasks/copier.js'
import { KnownRecords } from './tasks/known-records.js'
import { type PurgeOptions, purgeDatabase } from './tasks/purge.js'
import { Recheck } from './tasks/recheck.js'
import { startUpkeep } from './tasks/upkeep.js'

/** The backups that a node makes, and those that it finds. */
export class Backups {
  readonly #init: BackupsInit
  readonly #retention: Record<'keepMs' | 'keepEndedMs', number>
  readonly #components: BackupsComponents
  readonly #keeper: BackupKeeper
  readonly #copier: Copier
  readonly #setBacks: SetBacks
  readonly #recheck: Recheck
  readonly #records: KnownRecords
  readonly #firstImages: FirstImages
  readonly #history: NodeHistory
  readonly #writer: HistoryWriter | undefined
  /** The records of networks, beside the databases. */
  readonly networks: NetworkBackups
  /** Reads the histories in the store, also if this node writes none. */
  readonly historyReader: HistoryReader
  readonly #ending = new AbortController()
  readonly syncMarks = new SyncMarks(() => this.catalog(), this.#ending.signal)
  #catalog: BackupCatalog | undefined
  readonly #knownStore: KnownStore | undefined
  #upkeep: Promise<unknown> | undefined

  constructor(init: BackupsInit, components: BackupsComponents) {
    // Each waiting call to the store listens to it.
    setMaxListeners(0, this.#ending.signal)
    this.#init = init
    this.#retention = { keepMs: init.keepMs, keepEndedMs: Math.max(init.keepMs, KEEP_LAST_MS) }
    this.#components = components
    this.#records = new KnownRecords(components)
    this.#knownStore = init.store instanceof KnownStore ? init.store : undefined
    const [own, catalog, { signal }] = [() => components.network(), () => this.catalog(), this.#ending]
    this.networks = new NetworkBackups(init.store, { own, nowMs: components.nowMs, signal })
    this.#setBacks = new SetBacks({ ...components, catalog, onFound: (ended) => this.#recheck.afterSetBack(ended) })
    const shared = { catalog, setBacks: this.#setBacks, nowMs: () => components.nowMs() }
    this.#copier = new Copier(
      { ...init, ...this.#retention },
      { ...components, ...shared, history: () => this.#activeWriter() },
    )
    this.#firstImages = new FirstImages({
      ...components,
      directory: init.directory,
      signal,
      save: (copy, signal) => this.#copier.saveFirst(copy, signal),
    })
    this.#history = createNodeHistory(init, components, {
      ...shared,
      // A copy of a store has its identity.
      storeName: () => `${this.#knownStore?.status?.ids[0]} ${init.store.place}`,
      signal,
      firstImageSettled: (database) => this.#firstImages.settled(database),
      retryFirstImages: () => this.#firstImages.retry(),
      takeImage: async (database, signal) =>
        (await this.#copier.copy({ database }, { needsPosition: true, signal }))?.saved.backup,
    })
    this.#writer = this.#history.writer
    this.historyReader = this.#history.reader
    const backUp = (subject: Subject, signal: AbortSignal) =>
      subject.clusterId === this.catalog().network ? this.networks.backUp(signal) : this.#copier.backUp(subject, signal)
    const changes = () => (components.network() && components.followed.changes()) ?? new Map()
    const subjects = () => this.#subjects()
    this.#keeper = new BackupKeeper(init, { ...components, sleepers: init.sleepers, subjects, changes, backUp })
    this.#recheck = new Recheck({ keeper: this.#keeper, history: this.#history, sleepers: init.sleepers, catalog })
  }

  /** Whether this node stores the history: it is switched on, and the log of its rqlited can be read. */
  get keepsHistory(): boolean {
    return this.#activeWriter() !== undefined
  }

  /** From now on databases are copied when they are due. */
  async start(): Promise<void> {
    // A node that was killed may have left a copy.
    await rm(this.#init.directory, { recursive: true, force: true })
    await mkdir(this.#init.directory, { recursive: true, mode: 0o700 })
    await this.#firstImages.load()
    this.#keeper.start()
    this.#writer?.start(this.#ending.signal)
    const { signal } = this.#ending
    const work = {
      deleteExpired: () => this.deleteExpired(signal),
      recheck: () => this.#recheck.presence('all', signal),
      endReturnedKeys: () => this.networks.endReturnedKeys(signal),
      retrySyncMarks: () => this.syncMarks.retry(),
    }
    const { ready, ended } = startUpkeep({ ...this.#components, ...work, store: this.#knownStore }, signal)
    this.#upkeep = ended
    await ready
  }

  async stop(): Promise<void> {
    this.#ending.abort(new DbClusterError('SHUTTING_DOWN', 'the node stops'))
    await Promise.all([this.#keeper.stop(), this.#writer?.stop(), this.#firstImages.settled(), this.#upkeep])
  }

  /** Copies the databases that are due. After `start`, a timer does that. */
  backUpDue(): Promise<void> {
    return this.#keeper.look()
  }

  /** Stores the new writes of awake databases, and their images if they are due. After `start`, a timer does that. */
  async shipDue(): Promise<void> {
    await this.#writer?.tick(this.#ending.signal)
  }

  /** Handles a request on `HISTORY_REPORT_PROTOCOL`. Accept it from members only. @throws DbClusterError `INVALID_REQUEST` */
  async takeReports(payload: Uint8Array): Promise<Uint8Array> {
    await this.#writer?.learn(payload, this.#ending.signal)
    return new Uint8Array()
  }

  /** Handles a request on `HISTORY_FILL_PROTOCOL`. Accept it from members only. */
  async fillHistory(payload: Uint8Array): Promise<Uint8Array> {
    return (await this.#activeWriter()?.fill(payload, this.#ending.signal)) ? new Uint8Array() : NOT_COMPARED
  }

  /**
   * Stores all that the replica on this node has applied.
   * @returns the end of the history if this replica leads, or sleeps with everything; else undefined
   * @throws DbClusterError `BACKUP_STORE_FAILED`
   */
  async shipNow(database: string, signal: AbortSignal): Promise<HistoryPosition | undefined> {
    return this.#activeWriter()?.shipNow(database, signal)
  }

  /**
   * The same for this node's replica of a deleted or replaced database.
   * @returns its position; undefined if the quarantine lacks it, or its backups have expired
   */
  async shipEnded(database: string, generation: number, signal: AbortSignal): Promise<HistoryPosition | undefined> {
    const oldestMs = this.#components.nowMs() - this.#retention.keepEndedMs
    const isWanted = (one: Subject): boolean =>
      one.database === database && one.generation === generation && (one.removedAtMs ?? 0) >= oldestMs
    const position = (await this.#activeWriter()?.shipQuarantined(isWanted, signal))?.position
    const stored = position && this.catalog().setBackMarks.storedPosition({ database, generation }, position)
    return stored && { generation, recovery: stored.recovery, index: stored.index }
  }

  /** Runs `make`, and stores the file as the first image of the new database if this node keeps a history. */
  withFirstImage<T>(seed: Seed, make: MakeDatabase<T>): Promise<T> {
    return this.keepsHistory ? this.#firstImages.around(seed, make) : make(() => undefined)
  }

  /** The copies in quarantine that no purge has covered, with their positions in the store. @throws DbClusterError `BACKUP_STORE_FAILED` */
  async unpurged(database: string, copies: readonly BackupInfo[], signal: AbortSignal): Promise<readonly BackupInfo[]> {
    if (copies.length === 0) return copies
    return unpurgedCopies({ catalog: this.catalog(), setBacks: this.#setBacks }, { database, copies }, signal)
  }

  /**
   * Makes an image of a database, and deletes all backups and segments before it, of all generations. Of a deleted database nothing stays.
   * With `through`, it covers only generations that have ended.
   * @throws DbClusterError `NOT_REPLICA` when this node's replica may lack something, `BACKUP_STORE_FAILED`, `DISK_FULL`
   */
  async purge(database: string, options: PurgeOptions): Promise<Purged> {
    const own = { catalog: this.catalog(), copier: this.#copier, setBacks: this.#setBacks }
    const parts = { ...this.#components, ...this.#history, ...own }
    await this.#firstImages.drop(database, options.through)
    return purgeDatabase(parts, database, options).finally(() => this.#writer?.recheck({ database }))
  }

  /** Deletes the backups and segments of this network that are too old, and finds last backups that have gone. Several nodes may do it at once. */
  async deleteExpired(signal: AbortSignal): Promise<void> {
    const catalog = this.catalog()
    const round = await planRound(catalog, this.#components, signal)
    await this.#recheck.presence('awake', signal, round)
    const cleaning = { ...round, ...this.#retention, ...this.#records.at(round.reachedMs), signal }
    await cleanCatalog(catalog, cleaning).finally(() => this.#history.clean(cleaning))
    await eraseExpired(catalog, this.#components, signal)
  }

  /** The databases that this node should back up and cannot: it cannot write to the store now, or its last attempt failed. */
  async failing(signal: AbortSignal): Promise<readonly { readonly database: string; readonly reason: string }[]> {
    return failingNow({ ...this.#components, store: this.#init.store, keeper: this.#keeper }, this.#history, signal)
  }

  /** See {@link BackupKeeper.hasLastCopy}. */
  hasLastCopy(clusterId: string): boolean {
    return this.#keeper.hasLastCopy(clusterId)
  }

  status(): BackupsStatus {
    const setBacks = this.#setBacks.status
    return { ...statusOf(this.#keeper, this.#history, this.#init.store), ...(setBacks && { setBacks }) }
  }

  /**
   * Copies a database now. A database that has not changed since its last backup is not stored again.
   * @param onStored told how many bytes the store has got
   * @throws DbClusterError `NOT_REPLICA` when this node's replica may lack something, `BACKUP_STORE_FAILED`, `DISK_FULL`
   */
  async backUpNow(
    database: string,
    how: { readonly signal: AbortSignal; readonly onStored?: (bytes: number) => void },
  ): Promise<SavedBackup> {
    const copied = await this.#copier.copy({ database }, how)
    if (copied === undefined) throw replicaMayLack(database)
    this.#keeper.onBackedUp(copied.about.cluster_id)
    this.#writer?.retryNow()
    return copied.saved
  }

  /** Complete backups, as {@link findBackups} gives them. @throws DbClusterError `BACKUP_STORE_FAILED` */
  async list(database: string | undefined, signal: AbortSignal): Promise<readonly Backup[]> {
    return findBackups(this.catalog(), database, signal)
  }

  /** Complete backups that another network has made of a database, the oldest state first. */
  async listOf(network: string, database: string, signal: AbortSignal): Promise<readonly Backup[]> {
    return backupsInOrder(await new BackupCatalog(this.#init.store, network).list(database, signal))
  }

  /**
   * Writes what a backup holds to a new file.
   * @throws DbClusterError `BACKUP_DAMAGED`, `BACKUP_STORE_FAILED`, `DISK_FULL`; there is no file then
   */
  async fetch(backup: Backup, file: string, signal: AbortSignal): Promise<BackupRecord> {
    const { bytes } = await this.catalog().read(backup, signal)
    await this.#components.checkRoom(dirname(file), bytes)
    return this.catalog().fetch(backup, file, signal)
  }

  /**
   * Reads all backups of a database from the store, and opens the last one.
   * @throws DbClusterError `BACKUP_STORE_FAILED`, `DISK_FULL`
   */
  async check(
    database: string,
    { signal, onProgress, only = () => true }: CheckOptions,
  ): Promise<{ readonly backups: readonly Backup[]; readonly damages: readonly Damage[] }> {
    const backups = (await this.list(database, signal)).filter(only)
    const init = { ...this.#components, catalog: this.catalog(), directory: this.#init.directory, onProgress }
    const damages = await checkBackups(backups, { ...init, fetch: (...given) => this.fetch(...given) }, signal)
    return { backups, damages }
  }

  /** The same backups for reading, with each request to the store passing a meter. Do not start them. */
  metered(meter: Meter): Backups {
    return new Backups({ ...this.#init, store: meteredStore(this.#init.store, meter) }, this.#components)
  }

  /** @throws DbClusterError `NOT_ADMITTED` while this node is a member of no network */
  catalog(): BackupCatalog {
    const network = this.#components.network()
    if (network === undefined) throw notAMember()
    // A catalog remembers the marks that it has read.
    if (this.#catalog?.network !== network.id) this.#catalog = new BackupCatalog(this.#init.store, network.id)
    return this.#catalog
  }

  async #subjects(): Promise<readonly Subject[]> {
    const network = this.networks.subjects()
    return network.length === 0 ? [] : [...network, ...(await this.#components.followed.subjects())]
  }

  #activeWriter(): HistoryWriter | undefined {
    return this.#writer?.isActive === true ? this.#writer : undefined
  }
}
