import { randomBytes } from 'node:crypto'
import { mkdir, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { type CopyPosition, DbClusterError, type Logger, toDbClusterError } from '@dbcluster/protocol'
import { BackupCatalog, type Copy, type SavedBackup } from './catalog/backup-catalog.js'
import type { AboutCopy, BackupRecord } from './catalog/backup-record.js'
import { cleanCatalog } from './catalog/clean-catalog.js'
import { backupsInOrder, inOrder, standingOf } from './catalog/copy-order.js'
import type { Backup } from './catalog/listing.js'
import type { LifeState } from './catalog/retention.js'
import { checkBackups, type Damage } from './check-backups.js'
import { findBackups } from './find-backups.js'
import type { HistoryConfig } from './history/write/components.js'
import { NetworkBackups, type OwnNetwork } from './network/network-backups.js'
import { BackupKeeper, type KeeperComponents, type KeeperStatus } from './schedule/backup-keeper.js'
import { type LastBackup, restAfter, type Subject } from './schedule/backup-plan.js'
import type { BackupStore } from './store/backup-store.js'
import { probeStore } from './store/probe-store.js'

/** Settings of {@link Backups}. */
export interface BackupsInit {
  readonly store: BackupStore
  /** For copies on their way; it is emptied at the start. */
  readonly directory: string
  /** How often a database is copied while it is awake. */
  readonly intervalMs: number
  /** How long backups are kept; see `expiredBackups`. */
  readonly keepMs: number
  /** Absent: the node stores only whole copies. */
  readonly history?: HistoryConfig | undefined
}

const DAY_MS = 86_400_000
/** How long the last backup of a database that was deleted or replaced is kept at least. */
const KEEP_LAST_MS = 7 * DAY_MS
/** How often a node deletes what is too old. */
const CLEAN_EVERY_MS = DAY_MS / 4

/** What is copied. */
export interface WantedCopy {
  readonly database: string
  /** Id of a cluster that was deleted or replaced. Absent: the one that exists. */
  readonly endedCluster?: string | undefined
}

/** What a copy is a copy of. */
export interface CopiedDatabase {
  readonly about: AboutCopy
  /** When the database was deleted or replaced. Absent: it exists. */
  readonly endedAtMs?: number | undefined
  readonly position?: CopyPosition | undefined
}

/** What backups need of their node. */
export interface BackupsComponents {
  /** Undefined until the node is a member of a network. */
  network(): OwnNetwork | undefined
  /** Databases that this node can copy: those with a replica here, and what is left of deleted and replaced ones. */
  subjects(): Promise<readonly Subject[]>
  /** The same in two parts, so that the schedule need not read all sleeping databases each time. @default it reads `subjects` */
  readonly followed?: Required<Pick<KeeperComponents, 'subjects' | 'changes'>>
  /**
   * Copies a database as it is now to a new file, or as it was in the end.
   * @returns undefined when this node's replica may lack something
   */
  copy(wanted: WantedCopy, file: string, signal: AbortSignal): Promise<CopiedDatabase | undefined>
  /** Opens a copy and checks it. @throws DbClusterError `FILE_INVALID` when it is damaged */
  checkCopy(file: string, signal: AbortSignal): Promise<void>
  /** @throws DbClusterError `DISK_FULL` unless a file of this size fits into this directory */
  checkRoom(directory: string, bytes: number): Promise<void>
  /** What became of a generation of a database. */
  stateOf(database: string, generation: number): LifeState
  readonly logger: Logger
  nowMs(): number
  /** From 0 to 1. */
  random(): number
}

/** The backups that a node makes, and those that it finds. */
export class Backups {
  readonly #init: BackupsInit
  readonly #components: BackupsComponents
  readonly #keeper: BackupKeeper
  /** The records of networks, beside the databases. */
  readonly networks: NetworkBackups
  readonly #ending = new AbortController()
  #catalog: BackupCatalog | undefined
  #cleaner: NodeJS.Timeout | undefined

  constructor(init: BackupsInit, components: BackupsComponents) {
    this.#init = init
    this.#components = components
    this.networks = new NetworkBackups(init.store, { own: () => components.network(), nowMs: components.nowMs })
    const backUp = (subject: Subject, signal: AbortSignal) => this.#backUp(subject, signal)
    const changes = () => (components.network() && components.followed?.changes()) ?? new Map()
    this.#keeper = new BackupKeeper(init, { ...components, subjects: () => this.#subjects(), changes, backUp })
  }

  /** From now on databases are copied when they are due. */
  async start(): Promise<void> {
    // A node that was killed may have left a copy.
    await rm(this.#init.directory, { recursive: true, force: true })
    await mkdir(this.#init.directory, { recursive: true, mode: 0o700 })
    this.#keeper.start()
    this.#cleaner = setInterval(() => {
      const failed = (error: unknown): void =>
        this.#components.logger.warn('Old backups could not be deleted', { error: String(error) })
      void this.deleteExpired(this.#ending.signal).catch(failed)
    }, CLEAN_EVERY_MS)
  }

  stop(): Promise<void> {
    clearInterval(this.#cleaner)
    this.#ending.abort(new Error('the node stops'))
    return this.#keeper.stop()
  }

  /** Copies the databases that are due. After `start`, a timer does that. */
  backUpDue(): Promise<void> {
    return this.#keeper.look()
  }

  /** Deletes the backups of this network that are too old, and finds last backups that have gone. Several nodes may do it at once. */
  async deleteExpired(signal: AbortSignal): Promise<void> {
    const { nowMs, stateOf } = this.#components
    const catalog = this.catalog()
    await this.#keeper.recheck((backup) => catalog.isPresent(backup, signal))
    const { keepMs } = this.#init
    await cleanCatalog(catalog, { nowMs: nowMs(), keepMs, keepEndedMs: this.#keepEndedMs(), stateOf, signal })
  }

  /** The databases that this node should back up and cannot: it cannot write to the store now, or its last attempt failed. */
  async failing(signal: AbortSignal): Promise<readonly { readonly database: string; readonly reason: string }[]> {
    try {
      await probeStore(this.#init.store, signal)
    } catch (error) {
      const reason = toDbClusterError(error).message
      return (await this.#components.subjects()).map(({ database }) => ({ database, reason }))
    }
    this.#keeper.retryNow()
    return this.#keeper.failing()
  }

  status(): KeeperStatus {
    return this.#keeper.status()
  }

  /**
   * Copies a database now. One that has not changed since its last backup is not stored again.
   * @param onStored told how many bytes the store has got
   * @throws DbClusterError `NOT_REPLICA` when this node's replica may lack something, `BACKUP_STORE_FAILED`, `DISK_FULL`
   */
  async backUpNow(
    database: string,
    how: { readonly signal: AbortSignal; readonly onStored?: (bytes: number) => void },
  ): Promise<SavedBackup> {
    const copied = await this.#copy({ database }, how)
    if (copied !== undefined) {
      this.#keeper.onBackedUp(copied.about.cluster_id)
      return copied.saved
    }
    throw new DbClusterError('NOT_REPLICA', `the replica of ${database} on this node may lack the last writes`, {
      hint: 'try again: another node copies it',
    })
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
   * @param onProgress told how many bytes have been read
   * @throws DbClusterError `BACKUP_STORE_FAILED`, `DISK_FULL`
   */
  async check(
    database: string,
    { signal, onProgress }: { readonly signal: AbortSignal; readonly onProgress: (bytes: number) => void },
  ): Promise<{ readonly backups: readonly Backup[]; readonly damages: readonly Damage[] }> {
    const backups = await this.list(database, signal)
    const open = async (backup: Backup): Promise<void> => {
      const file = join(this.#init.directory, `${randomBytes(8).toString('hex')}.sqlite`)
      try {
        await this.fetch(backup, file, signal)
        await this.#components.checkCopy(file, signal)
      } finally {
        await rm(file, { force: true })
      }
    }
    const damages = await checkBackups(backups, { catalog: this.catalog(), open, onProgress }, signal)
    return { backups, damages }
  }

  /** @throws DbClusterError `NOT_ADMITTED` while this node is a member of no network */
  catalog(): BackupCatalog {
    const network = this.#components.network()
    if (network !== undefined) {
      // A new catalog compiles the schema of records.
      if (this.#catalog?.network !== network.id) this.#catalog = new BackupCatalog(this.#init.store, network.id)
      return this.#catalog
    }
    throw new DbClusterError('NOT_ADMITTED', 'this node is not a member of a network yet, so it has no backups', {
      hint: '`dbcluster node list` says what it waits for',
    })
  }

  async #subjects(): Promise<readonly Subject[]> {
    const network = this.networks.subjects()
    const source = this.#components.followed ?? this.#components
    return network.length === 0 ? [] : [...network, ...(await source.subjects())]
  }

  async #backUp(subject: Subject, signal: AbortSignal): Promise<LastBackup | undefined> {
    const { database, clusterId, rest } = subject
    if (clusterId === this.catalog().network) return this.networks.backUp(signal)
    const found = await (rest === 'ended' ? this.#findEnded(subject, signal) : this.#findCurrent(subject, signal))
    if (found !== undefined) return found
    const copied = await this.#copy({ database, endedCluster: rest === 'ended' ? clusterId : undefined }, { signal })
    if (copied?.about.cluster_id !== clusterId) return undefined
    const { isFinal, about, takenAtMs, saved } = copied
    return {
      rest: isFinal ? 'ended' : restAfter(about.asleep_since_run, about.settings),
      currentAtMs: takenAtMs,
      backup: saved.backup,
    }
  }

  /** A backup that makes another one needless: another node may have made it, or this one before its restart. */
  async #findCurrent(subject: Subject, signal: AbortSignal): Promise<LastBackup | undefined> {
    const { clusterId, rest } = subject
    const found = await this.catalog().latest(subject, signal)
    if (found?.record.cluster_id !== clusterId) return undefined
    const { backup, record } = found
    const ageMs = this.#components.nowMs() - backup.takenAtMs
    const isCurrent =
      rest === undefined
        ? ageMs >= 0 && ageMs < this.#init.intervalMs
        : restAfter(record.asleep_since_run, record.settings) === rest
    return isCurrent ? { rest, currentAtMs: backup.takenAtMs, backup } : undefined
  }

  /** The same for a replica that was set aside: an intact backup with at least its state. */
  async #findEnded(subject: Subject, signal: AbortSignal): Promise<LastBackup | undefined> {
    const nowMs = this.#components.nowMs()
    const { database, generation, position, rank, removedAtMs: takenAtMs = nowMs } = subject
    const last = { rest: 'ended', currentAtMs: takenAtMs }
    if (nowMs - takenAtMs > this.#keepEndedMs()) return last
    const stored = (await this.catalog().list(database, signal)).filter((one) => one.generation === generation)
    const own = { generation, position, rank, takenAtMs, isFinal: true, backup: undefined }
    const ordered = inOrder([own, ...stored.map((backup) => ({ ...standingOf(backup), backup }))])
    for (const { backup } of ordered.slice(ordered.indexOf(own)).reverse())
      if (backup !== undefined && (await this.catalog().isIntact(backup, signal))) return { ...last, backup }
    return undefined
  }

  #keepEndedMs(): number {
    return Math.max(this.#init.keepMs, KEEP_LAST_MS)
  }

  async #copy(
    wanted: WantedCopy,
    { signal, onStored }: { readonly signal: AbortSignal; readonly onStored?: ((bytes: number) => void) | undefined },
  ): Promise<(Omit<Copy, 'file'> & { saved: SavedBackup }) | undefined> {
    const nowMs = this.#components.nowMs()
    const file = join(this.#init.directory, `${wanted.database}.${randomBytes(4).toString('hex')}.sqlite`)
    try {
      const copied = await this.#components.copy(wanted, file, signal)
      if (copied === undefined) return undefined
      const { about, endedAtMs, position } = copied
      const copy = { about, position, nowMs, takenAtMs: endedAtMs ?? nowMs, isFinal: endedAtMs !== undefined, onStored }
      return { ...copy, saved: await this.catalog().save({ ...copy, file }, signal) }
    } finally {
      await rm(file, { force: true })
    }
  }
}
