import { randomBytes } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { type CopyPosition, DbClusterError, SET_BACK_STEP, setBacksOf } from '@dbcluster/protocol'
import { doubtOf } from '../backup-clock.js'
import type { BackupsComponents, WantedCopy } from '../backups-components.js'
import type { BackupCatalog, SavedBackup } from '../catalog/backup-catalog.js'
import type { AboutCopy, BackupRecord } from '../catalog/backup-record.js'
import type { Copy } from '../catalog/copy.js'
import { backupsInOrder, inOrder, standingOf } from '../catalog/copy-order.js'
import type { Backup } from '../catalog/listing.js'
import { isPurged, lastPurgeOf } from '../catalog/purge-mark.js'
import type { Comparison, SetBacks, Verdict } from '../catalog/set-backs.js'
import { SEED_INDEX } from '../history/segment-name.js'
import type { HistoryWriter } from '../history/write/history-writer.js'
import { type LastBackup, type Rest, restAfter, type Subject } from '../schedule/backup-plan.js'

/** The settings of a {@link Copier}. */
export interface CopierConfig {
  /** The directory for temporary copies before their upload. */
  readonly directory: string
  /** How often an awake database is copied if the node keeps no history of writes. */
  readonly intervalMs: number
  /** How long the last backup of a deleted or replaced database is kept. */
  readonly keepEndedMs: number
}

/** The dependencies of a copier. */
export interface CopierComponents
  extends Pick<BackupsComponents, 'copy' | 'confirm' | 'dataVersionOf' | 'clock' | 'nowMs'> {
  readonly setBacks: SetBacks
  catalog(): BackupCatalog
  /** Returns the writer that archives writes in the backup store, or undefined while this node archives none. */
  history(): HistoryWriter | undefined
}

/** How a copy is stored. */
export interface CopyOptions extends Pick<Copy, 'onStored' | 'needsPosition'> {
  readonly signal: AbortSignal
}

/** Copies a database to the backup store, unless the store can already restore its current state. */
export class Copier {
  readonly #config: CopierConfig
  readonly #components: CopierComponents
  /** By name: the running backup of an ended database. The schedule runs one at a time. */
  readonly #lastCopies = new Map<string, Promise<unknown>>()

  constructor(config: CopierConfig, components: CopierComponents) {
    this.#config = config
    this.#components = components
  }

  /** Backs up a database unless the store is up to date. @returns undefined if the backup is left to another node or to the history writer */
  async backUp(subject: Subject, signal: AbortSignal): Promise<LastBackup | undefined> {
    const { undecided } = this.#components.setBacks
    undecided.delete(subject.clusterId)
    const running = this.#backUp(subject, signal)
    if (subject.rest === 'ended') this.#lastCopies.set(subject.database, running)
    const last = await running.finally(() => this.#lastCopies.delete(subject.database))
    // What the store has of an ended database may be abandoned, so the schedule must try again.
    return undecided.delete(subject.clusterId) ? undefined : last
  }

  /** Resolves when this node has no temporary copy of an ended generation of the database. */
  async lastCopiesEnded(database: string): Promise<void> {
    await this.#lastCopies.get(database)?.catch(() => undefined)
  }

  async #backUp(subject: Subject, signal: AbortSignal): Promise<LastBackup | undefined> {
    const { database, clusterId, rest } = subject
    const history = this.#components.history()
    if (rest === undefined && history?.follows(subject) === true) return undefined
    const settle = async () =>
      history !== undefined && rest !== undefined && rest !== 'ended' ? history.settle(subject, signal) : 'unreadable'
    // Avoid listing the stored backups if the history writer already knows one. Only the writes after that backup need to be archived.
    const isKnown = history?.knows(subject) === true
    const known = isKnown ? await settle() : 'unreadable'
    if (known !== 'unreadable') return known
    if (rest === 'ended' && (await this.#reviewDeleted(subject, signal)) === 'unsure') return undefined
    const mayBeCurrent = rest === undefined || rest === 'ended' || ((await history?.check(subject, signal)) ?? true)
    const find = () => (rest === 'ended' ? this.#findEnded(subject, signal) : this.#findCurrent(subject, signal))
    const found = mayBeCurrent ? await find() : undefined
    if (found !== undefined) return found
    const settled = isKnown ? known : await settle()
    if (settled !== 'unreadable') return settled
    const copied = await this.copy({ database, endedCluster: rest === 'ended' ? clusterId : undefined }, { signal })
    if (copied?.about.cluster_id !== clusterId) return undefined
    const { isFinal, about, position, takenAtMs, saved } = copied
    return {
      rest: isFinal ? 'ended' : restOf(subject, about, position),
      currentAtMs: takenAtMs,
      backup: saved.backup,
    }
  }

  /**
   * Copies a database to the backup store.
   * @returns undefined if this node's replica may lack writes, or if the database was purged meanwhile
   */
  async copy(
    wanted: WantedCopy,
    options: CopyOptions,
  ): Promise<(Omit<Copy, 'file'> & { saved: SavedBackup }) | undefined> {
    const { signal, onStored } = options
    const { database, endedCluster } = wanted
    const history = endedCluster === undefined ? this.#components.history() : undefined
    const clock = this.#components.clock
    await clock.settled()
    const [nowMs, doubt] = [clock.nowMs(), doubtOf(clock)]
    const file = join(this.#config.directory, `${database}.${randomBytes(4).toString('hex')}.sqlite`)
    try {
      // A copy that is made after the listing cannot be behind it, unless the disks were set back.
      const listing = await this.#components.catalog().listing(database, signal)
      const versionNow = async () =>
        history === undefined && endedCluster === undefined ? this.#components.dataVersionOf(database) : undefined
      const versionBefore = await versionNow()
      // The history of writes can be replayed only on an image: a copy of the exact state at one Raft index.
      const copied = await this.#components.copy({ ...wanted, ...(history && { asImage: true }) }, file, signal)
      if (copied === undefined) return undefined
      const { endedAtMs } = copied
      const dataVersion = (await versionNow()) === versionBefore ? versionBefore : undefined
      const known = copied.mayLackSettings ? await this.#withStoredSettings(copied.about, signal) : copied.about
      const applied = copied.position?.index
      const isImage = history !== undefined && applied !== undefined && copied.isImage === true
      // For an image, use the time at which copying finished. A point-in-time restore assumes that no write in it is newer than `takenAtMs`.
      const copiedMs = isImage ? clock.nowMs() : nowMs
      // The replica may cut its log as soon as the store has it.
      const lastWrite = isImage && copied.position && (await history.lastWriteUpTo(database, copied.position, signal))
      const about = {
        ...known,
        ...(endedAtMs === undefined && doubt),
        ...(lastWrite && { last_write: lastWrite }),
        ...(dataVersion !== undefined && { data_version: dataVersion }),
      }
      // A node with a faster clock may have dated its last write.
      const writtenMs = isImage ? await history.cover(database, applied, signal) : 0
      const takenAtMs = endedAtMs ?? Math.max(copiedMs, writtenMs)
      const { position, isUnsure } = await this.#place(
        copied,
        { listing, isConfirmed: endedAtMs === undefined, dataVersion },
        signal,
      )
      if (isUnsure && endedAtMs === undefined) return undefined
      const needsPosition =
        options.needsPosition === true ||
        (isImage && position !== undefined && !(await history.reaches(database, position, signal)))
      const isFinal = endedAtMs !== undefined
      const copy = { about, position, nowMs, takenAtMs, isFinal, isImage, needsPosition, onStored }
      const saved = await this.#save({ ...copy, file }, signal)
      return saved && { ...copy, saved }
    } finally {
      await rm(file, { force: true })
    }
  }

  /** Stores the file that a database has begun from. The store may have later states by now. */
  async saveFirst(copy: Copy, signal: AbortSignal): Promise<void> {
    const listing = await this.#components.catalog().listing(copy.about.database, signal)
    const { position } = await this.#place(copy, { listing, applied: Number.POSITIVE_INFINITY }, signal)
    if (isPurged({ ...copy, generation: copy.about.generation, position }, lastPurgeOf(listing.purges))) return
    await this.#save({ ...copy, position, listed: listing.backups }, signal)
  }

  /** A node that was away when a name got its next owner never learns the last settings of the earlier one. The store has them. */
  async #withStoredSettings(about: AboutCopy, signal: AbortSignal): Promise<AboutCopy> {
    const settings = (await this.#components.catalog().latest(about, signal))?.record.settings
    return { ...about, ...(settings && { settings }) }
  }

  /** The position of a copy in the store. A new lineage begins first if the store has what the database has lost. */
  async #place(
    {
      about,
      position,
    }: {
      readonly about: Pick<AboutCopy, 'database' | 'generation' | 'cluster_id'>
      readonly position?: CopyPosition | undefined
    },
    comparison: Pick<Comparison, 'listing'> & Partial<Comparison>,
    signal: AbortSignal,
  ): Promise<{ readonly position?: CopyPosition; readonly isUnsure?: boolean }> {
    if (position === undefined) return {}
    const { database, generation, cluster_id: clusterId } = about
    const { setBackMarks } = this.#components.catalog()
    const log = { database, generation, clusterId, recovery: setBackMarks.storedRecovery(about, position.recovery) }
    const verdict = await this.#components.setBacks.review(log, { applied: position.index, ...comparison }, signal)
    return { position: setBackMarks.storedPosition(about, position), isUnsure: verdict === 'unsure' }
  }

  /** Stores a copy. @returns undefined if the database was purged meanwhile */
  async #save(copy: Copy, signal: AbortSignal): Promise<SavedBackup | undefined> {
    const catalog = this.#components.catalog()
    const saved = await catalog.save(copy, signal)
    const { backup } = saved
    const { purges } = await catalog.listing(backup.database, signal)
    if (!isPurged({ ...backup, position: backup.note?.position }, lastPurgeOf(purges))) return saved
    await catalog.remove(backup, signal)
    return undefined
  }

  /** Looks in the store for a backup that is still up to date. Such a backup may come from another node, or from before this node's restart. */
  async #findCurrent(subject: Subject, signal: AbortSignal): Promise<LastBackup | undefined> {
    const { clusterId, rest } = subject
    const catalog = this.#components.catalog()
    const listed = backupsInOrder(await catalog.list(subject.database, signal))
    const found = await catalog.latest(subject, signal, listed)
    if (found?.record.cluster_id !== clusterId) return undefined
    const { backup, record } = found
    const ageMs = this.#components.nowMs() - backup.takenAtMs
    const isCurrent =
      rest === undefined
        ? ageMs >= 0 && ageMs < this.#config.intervalMs
        : hasDeltas(subject, backup.note?.position) && restOf(subject, record, backup.note?.position) === rest
    if (!isCurrent || (await this.#mayBeAbandoned(subject, { backup, record, listed }))) return undefined
    const index = backup.note?.position?.index
    if (rest !== undefined && index !== undefined && index > SEED_INDEX)
      this.#components.history()?.release(subject, index)
    return { rest, currentAtMs: backup.takenAtMs, backup }
  }

  /** Disks that were set back count their runs and generations again, so a backup can seem current although the database never had its rows. */
  async #mayBeAbandoned(
    subject: Subject,
    {
      backup,
      record,
      listed,
    }: { readonly backup: Backup; readonly record: BackupRecord; readonly listed: readonly Backup[] },
  ): Promise<boolean> {
    const { catalog, history, confirm, dataVersionOf } = this.#components
    const position = backup.note?.position
    if (setBacksOf(position?.recovery) !== catalog().setBackMarks.countOf(subject)) return true
    // The history has compared its log.
    if (history() !== undefined) return false
    if (backup.isFinal || listed.at(-1)?.generation !== subject.generation) return true
    if (position === undefined) return false
    const own = await confirm(subject.database)
    if (own === undefined || own.recovery !== position.recovery % SET_BACK_STEP) return true
    if (own.index !== position.index) return subject.rest !== undefined || own.index < position.index
    return record.data_version !== undefined && record.data_version !== (await dataVersionOf(subject.database))
  }

  #reviewDeleted({ database, generation, removedAtMs = 0 }: Subject, signal: AbortSignal): Promise<Verdict> {
    const reachedMs = this.#components.clock.reachedMs()
    return this.#components.setBacks.reviewDeleted({ database, generation, removedAtMs, reachedMs }, signal)
  }

  /** For a deleted or replaced database, finds an intact backup that is at least as new as this node's quarantined replica. */
  async #findEnded(subject: Subject, signal: AbortSignal): Promise<LastBackup | undefined> {
    const catalog = this.#components.catalog()
    const nowMs = this.#components.nowMs()
    const { database, generation, rank, removedAtMs: takenAtMs = nowMs } = subject
    const last = { rest: 'ended', currentAtMs: takenAtMs }
    if ((this.#components.clock.reachedMs() || nowMs) - takenAtMs > this.#config.keepEndedMs) return last
    // First archive the writes that remain in the replica's Raft log.
    await this.#components.history()?.shipEnded(subject, signal)
    const listing = await catalog.listing(database, signal)
    const { backups, purges } = listing
    const about = { database, generation, cluster_id: subject.clusterId }
    const comparison = { listing, removedAtMs: takenAtMs }
    const { position } = await this.#place({ about, position: subject.position }, comparison, signal)
    const own = { generation, position, rank, takenAtMs, isFinal: true, backup: undefined }
    if (isPurged(own, lastPurgeOf(purges))) return last
    const stored = backups.filter((one) => one.generation === generation)
    const ordered = inOrder([own, ...stored.map((backup) => ({ ...standingOf(backup), backup }))])
    for (const { backup } of ordered.slice(ordered.indexOf(own)).reverse())
      if (backup !== undefined && (await catalog.isIntact(backup, signal))) return { ...last, backup }
    return undefined
  }
}

/** Whether a copy of a sleeper's run has the deltas that the replica here has. */
const hasDeltas = ({ lastIndex = 0 }: Subject, position: CopyPosition | undefined): boolean =>
  (position?.index ?? 0) >= lastIndex

/** The sleep whose state a copy has. No record names run 0: the file that a database begins from, and the deltas before its first wake. */
const restOf = (subject: Subject, about: AboutCopy, position: CopyPosition | undefined): Rest | undefined => {
  const isWritten = (subject.lastIndex ?? 0) > SEED_INDEX && hasDeltas(subject, position)
  const isOfFirstSleep =
    position !== undefined && position.recovery % SET_BACK_STEP === 0 && (position.index === SEED_INDEX || isWritten)
  return restAfter(about.asleep_since_run ?? (isOfFirstSleep ? 0 : undefined), about.settings)
}

/** The error for a replica that may lack the last writes. Another node must then make the copy. */
export const replicaMayLack = (database: string): DbClusterError =>
  new DbClusterError('NOT_REPLICA', `the replica of ${database} on this node may lack the last writes`, {
    hint: 'try again: another node copies it',
  })
