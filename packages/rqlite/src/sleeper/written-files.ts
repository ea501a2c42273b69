import { rename } from 'node:fs/promises'
import { join } from 'node:path'
import type { Logger, StopRecord } from '@dbcluster/protocol'
import type { LogPosition } from '../history/state-at.js'
import { findDamagedState, verifySleeper } from '../integrity/sleeping-files.js'
import { readStopFile, type StopFile } from '../integrity/stop-file.js'
import { type Damage, MENDED, type Verified } from '../integrity/verified.js'
import { readWalUpTo, readWholeWal } from '../internals/delta-wal.js'
import { FIRST_DELTA_INDEX } from '../internals/first-snapshot.js'
import { removeIfPresent, replicaFiles } from '../internals/replica-files.js'
import { votersOnDisk } from '../internals/voters-on-disk.js'
import { type FoldRequest, fold } from './fold.js'
import type { Positions } from './positions.js'
import { isFolded, isUnwritten, LOST_DELTAS, type Settled, type SettleTools, settle, type Unsettled } from './settle.js'
import { writeDifference } from './write-difference.js'

/** What the files of sleepers need from the host. */
export interface WrittenFilesComponents extends Omit<SettleTools, 'heldAfter'> {
  readonly dataDir: string
  readonly logger: Logger
  readonly positions: Positions
  readonly heldAfter: (name: string) => number | undefined
  /** Called before the files of a replica change, or if they are damaged. */
  readonly onChange: (name: string) => void
}

/**
 * The way of the host's tasks to the files of a stopped replica that may have taken deltas. The caller has the replica's turn.
 * All methods throw the system's errors.
 */
export class WrittenFiles {
  readonly #components: WrittenFilesComponents

  constructor(components: WrittenFilesComponents) {
    this.#components = components
  }

  /** Whether any sleeper of this node may have had to do with a shared log. */
  get hasStore(): boolean {
    return this.#components.positions.storeId !== undefined
  }

  /** See {@link settle}. */
  async settle(name: string): Promise<Settled | Unsettled | undefined> {
    const [directory, { positions }] = [this.#directory(name), this.#components]
    const settled = await settle(directory, positions, this.#tools(name))
    if (settled === undefined || settled.damage !== undefined || !isFolded(settled.stop)) return settled
    // A fold can be ahead of the store: after a crash, with a newer file, or if the store was lost.
    const { recovery, raftId } = settled
    const { clusterId, run, lastTerm: term, lastIndex: index } = settled.stop.record
    const known = positions.get(clusterId)
    if (known?.run !== run || known.recovery !== recovery || known.last.raftId !== raftId || known.last.index < index)
      positions.set({ name, directory, clusterId }, { recovery, run, last: { raftId, term, index } }, 'gone')
    return settled
  }

  /**
   * As {@link settle}, but undefined for a replica without deltas, which costs less.
   * @param read its stop file, if the caller has read that
   */
  async settleIfWritten(
    name: string,
    read?: { readonly stop: StopFile | undefined },
  ): Promise<Settled | Unsettled | undefined> {
    const directory = this.#directory(name)
    const stop = read === undefined ? await readStopFile(directory) : read.stop
    return isUnwritten(directory, this.#components.positions, stop) ? undefined : this.settle(name)
  }

  /** Verifies the WAL and the other files, without a fold. With a WAL, the result has no checksum. */
  async verify(name: string, settled: Settled | Unsettled, signal?: AbortSignal): Promise<Verified> {
    const { logger, releaseFile, onChange } = this.#components
    if (settled.damage !== undefined) return { damage: settled.damage }
    const [directory, { stop, last }] = [this.#directory(name), settled]
    const { checksum, ...verified }: Verified =
      last !== undefined && readWalUpTo(directory, last.wal) === undefined
        ? { damage: LOST_DELTAS }
        : await verifySleeper(directory, stop, { releaseFile, signal })
    if (verified.mended !== undefined) logger.warn(MENDED, { database: name, finding: verified.mended })
    if (verified.damage !== undefined || checksum !== stop.record.checksum) onChange(name)
    return last === undefined && checksum !== undefined ? { checksum, ...verified } : verified
  }

  /**
   * Leaves a replica without a WAL.
   * @param despiteDamage it is the last copy, so only wrong rows stop the fold. Without the store, it folds all whole commits
   * @returns the damage that has stopped it
   */
  async fold(name: string, despiteDamage = false): Promise<Damage | undefined> {
    const { positions, onChange, logger } = this.#components
    const directory = this.#directory(name)
    await positions.detach(name)
    const settled = await this.settleIfWritten(name)
    if (settled === undefined || (settled.damage === undefined && settled.last === undefined)) return undefined
    onChange(name)
    if (settled.damage !== undefined && !despiteDamage) return settled.damage
    const request = await (settled.damage === undefined ? requestOf(directory, settled) : salvage(directory, settled))
    if (request === undefined || 'kind' in request) return request
    const finding = await findDamagedState(directory, request.stop)
    if (finding !== undefined && !despiteDamage) return { kind: 'state', finding }
    if (settled.damage !== undefined)
      logger.warn('A replica takes all deltas in its WAL', { database: name, finding: settled.damage.finding })
    // A damaged entry must not reach the history.
    const tools = { ...this.#tools(name), ...(finding !== undefined && { heldAfter: undefined }) }
    if (await fold(directory, request, tools)) return undefined
    const { damage, mended } = await verifySleeper(directory, request.stop, tools)
    if (mended !== undefined) logger.warn(MENDED, { database: name, finding: mended })
    if (mended !== undefined && (await fold(directory, request, tools))) return undefined
    return damage ?? { kind: 'rows', finding: 'its SQLite file does not consist of whole pages' }
  }

  /**
   * Gives a folded sleeper the pages of a newer file. They pass through a WAL, so this is as atomic as any fold.
   * @param newer a verified file, and the last delta in it
   * @returns the damage that has stopped it
   */
  async advance(name: string, newer: { readonly path: string } & LogPosition): Promise<Damage | undefined> {
    const { positions, onChange, releaseFile } = this.#components
    const directory = this.#directory(name)
    const settled = await this.settle(name)
    if (settled?.damage !== undefined || settled === undefined) return settled?.damage ?? LOST_DELTAS
    const { damage } = await this.verify(name, settled)
    if (damage !== undefined) return damage
    const [{ database, wal }, draft] = [replicaFiles(directory), `${newer.path}-pages`]
    try {
      const index = await writeDifference({ from: database, to: newer.path, wal: draft }, await positions.begin())
      onChange(name)
      await releaseFile(database)
      await rename(draft, wal)
      const record = await presentRecord(directory, { stop: settled.stop, last: newer })
      return (await fold(directory, { stop: settled.stop, record, index }, this.#tools(name))) ? undefined : LOST_DELTAS
    } finally {
      await removeIfPresent(draft)
      // This also removes the WAL of a fold that has not begun.
      await this.settle(name)
    }
  }

  /**
   * Folds the replica of a deleted database. On a full disk its WAL stays, and SQLite finds the last rows there.
   * @returns the index of its last delta if the WAL has stayed
   * @throws Error if it may lack rows
   */
  async foldRemoved(name: string): Promise<number | undefined> {
    const isDone = await this.fold(name, true).then(
      (damage) => damage === undefined,
      () => false,
    )
    if (isDone) return undefined
    // The stop record of a half-done fold has that index.
    if ((await readStopFile(this.#directory(name)))?.folding !== undefined) return undefined
    const settled = await this.settleIfWritten(name)
    if (settled?.damage !== undefined) throw new Error(settled.damage.finding)
    return settled?.last?.index
  }

  /**
   * Drops the deltas of a folded replica from the store, durably, before its stop record goes.
   * Until then, the store takes a replica without a stop record for damaged.
   */
  async release(name: string, clusterId: string): Promise<void> {
    const { positions } = this.#components
    this.forget(name, clusterId)
    await positions.sync(undefined, clusterId)
    await removeIfPresent(replicaFiles(this.#directory(name)).witness)
  }

  /** Drops what the store has of a replica with the next sync, because its directory is replaced or removed. */
  forget(name: string, clusterId: string): void {
    const { positions } = this.#components
    if (positions.get(clusterId) !== undefined)
      positions.set({ name, clusterId, directory: this.#directory(name) }, undefined, 'gone')
  }

  #tools(name: string): SettleTools {
    const { releaseFile, recoveryOf, heldAfter } = this.#components
    return { releaseFile, recoveryOf, heldAfter: heldAfter(name) }
  }

  #directory(name: string): string {
    return join(this.#components.dataDir, name)
  }
}

/** The stop record of a sleeper after its deltas. With a WAL, it has no checksum. */
export const presentRecord = async (
  directory: string,
  { stop, last }: Pick<Settled, 'stop'> & { readonly last?: Record<'term' | 'index', number> | undefined },
): Promise<StopRecord> => {
  if (last === undefined) return stop.record
  const { checksum: _, ...record } = stop.record
  // A copy changes the voters only in the snapshot.
  const voters = [...((await votersOnDisk(directory, record.lastIndex)) ?? record.voters)].sort((a, b) =>
    a.id < b.id ? -1 : 1,
  )
  return { ...record, lastTerm: last.term, lastIndex: last.index, voters }
}

const requestOf = async (directory: string, settled: Settled): Promise<FoldRequest | Damage> => {
  const index = settled.last && readWalUpTo(directory, settled.last.wal)
  return index === undefined
    ? LOST_DELTAS
    : { stop: settled.stop, record: await presentRecord(directory, settled), index }
}

/** Finds the last delta without the store. Each delta is one commit, and the first one of each term has a note. */
const salvage = async (
  directory: string,
  { damage, atLeastIndex }: Unsettled,
): Promise<FoldRequest | Damage | undefined> => {
  const [stop, { index, notes = [] } = {}] = [await readStopFile(directory), readWholeWal(directory)]
  if (stop === undefined || atLeastIndex === undefined) return damage
  const [{ lastIndex }, term] = [stop.record, notes.at(-1)?.term]
  if (index === undefined || term === undefined) return atLeastIndex > lastIndex ? LOST_DELTAS : undefined
  const last = { term, index: Math.max(lastIndex, FIRST_DELTA_INDEX - 1) + index.commits }
  return last.index < atLeastIndex
    ? LOST_DELTAS
    : { stop, record: await presentRecord(directory, { stop, last }), index }
}
