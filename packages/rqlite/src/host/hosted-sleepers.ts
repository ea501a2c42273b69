import { join } from 'node:path'
import { isUnreadable, LruMap } from '@dbcluster/base'
import type { StopRecord } from '@dbcluster/protocol'
import type { LogPosition } from '../history/state-at.js'
import type { StopFile } from '../integrity/stop-file.js'
import type { Damage } from '../integrity/verified.js'
import { readWalUpTo } from '../internals/delta-wal.js'
import { beginLog } from '../internals/first-snapshot.js'
import type { Delta, FileOffer, SleeperOutcome, SleeperPosition, SleeperState, StoredState } from '../sleeper/deltas.js'
import { removeWal } from '../sleeper/fold.js'
import {
  isSameSleep,
  type OpenSleeper,
  openSleeper,
  refusalOf,
  walBytesOf,
  withDelta,
} from '../sleeper/open-sleeper.js'
import { Positions } from '../sleeper/positions.js'
import { isUnwritten, LOST_DELTAS } from '../sleeper/settle.js'
import { presentRecord, WrittenFiles, type WrittenFilesComponents } from '../sleeper/written-files.js'
import { NewerFiles } from './newer-files.js'
import type { RoomWatch } from './room-watch.js'
import type { CopiedVoters } from './sleeper-copies.js'
import type { NewerFile, Sleepers } from './sleepers.js'
import { writeCopiedVoters } from './start/copied-voters.js'
import { recoveryOnDisk } from './start/lineage.js'
import type { TaskQueues } from './task-queues.js'

/** So many sleepers are in memory, with so many pages in the indexes of their WALs. Others are read again. */
const OPEN_MAX = { sleepers: 20_000, pages: 1_000_000 } as const
/** An append folds a larger WAL first, in case the caller does not. */
const WAL_MAX_BYTES = 16 * 1024 * 1024

type Refused = Exclude<SleeperOutcome, { readonly position: SleeperPosition }>

interface Components extends Omit<WrittenFilesComponents, 'positions' | 'onChange' | 'recoveryOf'> {
  readonly holdsLogs?: boolean
  readonly hosted: ReadonlyMap<string, unknown>
  readonly tasks: TaskQueues
  readonly room: Pick<RoomWatch, 'short' | 'start'>
}

/** The sleepers of one host. Each call is a task of its replica. */
export class HostedSleepers implements Sleepers {
  /** For the other tasks of the host. */
  readonly files: WrittenFiles
  readonly #components: Components
  readonly #positions: Positions
  readonly #newer: NewerFiles
  readonly #open = new LruMap<OpenSleeper>(OPEN_MAX.sleepers, {
    size: { max: OPEN_MAX.pages, of: ({ index }) => index?.newest.size ?? 0 },
  })

  constructor(components: Components) {
    this.#components = components
    this.#positions = new Positions(components.dataDir)
    this.files = new WrittenFiles({
      ...components,
      positions: this.#positions,
      recoveryOf: recoveryOnDisk,
      onChange: (name) => this.#open.delete(name),
    })
    this.#newer = new NewerFiles(components.dataDir, this.files)
  }

  async position(name: string): Promise<SleeperOutcome> {
    const position = this.knownPosition(name)
    return position === undefined ? this.#inTurn(name, async (sleeper) => sleeper) : { position }
  }

  knownPosition(name: string): SleeperPosition | undefined {
    return this.#open.get(name)?.position
  }

  endOf(name: string, stopped: StopRecord): Pick<StopRecord, 'lastIndex' | 'lastTerm'> {
    const known = this.#open.peek(name)?.position
    if (known?.clusterId === stopped.clusterId && known.run === stopped.run) return known
    const { run, last } = this.#positions.get(stopped.clusterId) ?? {}
    const isLater = run === stopped.run && last !== undefined && last.index > stopped.lastIndex
    return isLater ? { lastIndex: last.index, lastTerm: last.term } : stopped
  }

  append(name: string, delta: Delta): Promise<SleeperOutcome> {
    return this.#inTurn(name, (sleeper) => this.#append(sleeper, delta))
  }

  foldedAt(name: string): Promise<LogPosition | undefined> {
    return this.#newer.foldedAt(name)
  }

  offer(name: string, to: SleeperState): Promise<FileOffer | Damage | undefined> {
    return this.#components.tasks.queue(name, async () => {
      const sleeper = this.#open.get(name) ?? (await this.#load(name))
      if (!('refused' in sleeper)) return this.#newer.offerAsleep(sleeper, to)
      return sleeper.refused === 'damage' ? sleeper.damage : this.#newer.offerStarted(name, to)
    })
  }

  readOffer(id: string, offset: number): Promise<Uint8Array> {
    return this.#newer.offers.read(id, offset)
  }

  async takeNewer(name: string, { of, offer, fetchPiece }: NewerFile): Promise<SleeperOutcome> {
    const [{ term, index }, { room }] = [offer, this.#components]
    room.start()
    if (room.short) return { refused: 'noRoom' }
    return this.#newer.withFetched(offer, fetchPiece, (path) =>
      this.#inTurn(name, async ({ position }) => {
        if (!isSameSleep(position, of)) return { refused: 'otherState' }
        if (index <= position.lastIndex) return { refused: 'passed' }
        if (term < position.lastTerm) return { refused: 'otherState' }
        if (!position.takesDeltas) return { refused: 'unfit' }
        const damage = (await this.files.fold(name)) ?? (await this.files.advance(name, { path, term, index }))
        return damage === undefined ? this.#load(name) : this.#damaged(name, damage)
      }),
    )
  }

  takeVoters(name: string, copied: CopiedVoters): Promise<SleeperOutcome> {
    return this.#inTurn(name, async ({ directory }) => {
      this.#open.delete(name)
      await beginLog(directory)
      await writeCopiedVoters(directory, copied, undefined)
      return this.#load(name)
    })
  }

  async sync(state?: unknown): Promise<{ readonly failed: readonly string[] }> {
    const { failed } = await this.#positions.sync(state)
    for (const name of failed) this.#open.delete(name)
    return { failed }
  }

  stored(): StoredState {
    return this.#positions.stored
  }

  fold(name: string): Promise<SleeperOutcome> {
    return this.#inTurn(name, () => this.#fold(name))
  }

  /**
   * The stop record of a replica with the deltas since. Undefined if it may lack some.
   * @param stop what its directory has now
   * @param hasTurn whether the caller is a task of the replica
   */
  async recordOf(name: string, stop: StopFile | undefined, hasTurn = false): Promise<StopRecord | undefined> {
    const directory = join(this.#components.dataDir, name)
    if (stop === undefined || isUnwritten(directory, this.#positions, stop)) return stop?.record
    const open = this.#open.get(name)
    if (open !== undefined && open.position.fileChecksum === stop.record.checksum && stop.folding === undefined)
      return presentRecord(directory, { stop, last: open.last })
    const read = async (): Promise<StopRecord | undefined> => {
      const settled = this.#components.hosted.has(name) ? undefined : await this.files.settle(name)
      return settled === undefined || settled.damage !== undefined ? undefined : presentRecord(directory, settled)
    }
    return hasTurn ? read() : this.#components.tasks.queue(name, read)
  }

  /** Begins a task that may start a replica, or move its directory. Never rejects. */
  async leave(name: string): Promise<void> {
    this.#open.delete(name)
    // The next sync tries again, and takes a WAL that has moved for damaged.
    await this.#positions.detach(name).catch(() => undefined)
  }

  #inTurn(name: string, work: (sleeper: OpenSleeper) => Promise<OpenSleeper | Refused>): Promise<SleeperOutcome> {
    return this.#components.tasks.queue(name, async () => {
      try {
        const before = this.#open.get(name) ?? (await this.#load(name))
        const after = 'refused' in before ? before : await work(before)
        if ('refused' in after) return after
        // The level may rise, and a verification may add the checksums.
        if (after.position.takesDeltas) this.#open.set(name, after)
        return { position: after.position }
      } catch (error) {
        this.#open.delete(name)
        if (['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '')) return { refused: 'noRoom' }
        throw error
      }
    })
  }

  async #load(name: string): Promise<OpenSleeper | Refused> {
    const { hosted, dataDir } = this.#components
    const settled = hosted.has(name) ? undefined : await this.files.settle(name)
    if (settled === undefined) return { refused: 'notAsleep' }
    return settled.damage === undefined
      ? openSleeper(name, join(dataDir, name), settled)
      : this.#damaged(name, settled.damage)
  }

  async #fold(name: string): Promise<OpenSleeper | Refused> {
    const damage = await this.files.fold(name)
    return damage === undefined ? this.#load(name) : this.#damaged(name, damage)
  }

  async #append(sleeper: OpenSleeper, delta: Delta): Promise<OpenSleeper | Refused> {
    const [{ name }, { room }] = [sleeper, this.#components]
    const refused = refusalOf(sleeper, delta)
    if (refused !== undefined) return { refused }
    room.start()
    if (room.short) return { refused: 'noRoom' }
    const ready = walBytesOf(sleeper) < WAL_MAX_BYTES ? sleeper : await this.#fold(name)
    if ('refused' in ready) return ready
    const appended = await this.#write(ready, delta)
    if (appended !== undefined) return appended
    // Only a verification shows whose bytes are wrong.
    const settled = await this.files.settle(name)
    const { damage, mended } = settled === undefined ? { damage: LOST_DELTAS } : await this.files.verify(name, settled)
    if (damage !== undefined) return this.#damaged(name, damage)
    return (mended === undefined ? undefined : await this.#write(ready, delta)) ?? { refused: 'otherBytes' }
  }

  /** @returns undefined if a file is damaged, or the changes do not fit */
  async #write(sleeper: OpenSleeper, delta: Delta): Promise<OpenSleeper | undefined> {
    const { holdsLogs = false } = this.#components
    const { directory, last } = sleeper
    const index = sleeper.index ?? (last && readWalUpTo(directory, last.wal))
    if (last !== undefined && index === undefined) return undefined
    const storeId = this.#positions.storeId ?? (await this.#positions.begin())
    // Readers of a file with a checksum take it for immutable, so none of them would delete the new WAL.
    if (last === undefined) await removeWal(directory)
    try {
      const after = withDelta({ ...sleeper, index }, delta, { storeId, keepsCommands: holdsLogs })
      if (after?.last === undefined) return undefined
      const { pageBytes: _, ...stored } = after.last
      const { recovery, run } = after.position
      this.#positions.set(after, { recovery, run, last: stored }, last === undefined ? 'file' : 'frames')
      return after
    } catch (error) {
      if (isUnreadable(error)) return undefined
      throw error
    }
  }

  #damaged(name: string, damage: Damage): Refused {
    this.#open.delete(name)
    return { refused: 'damage', damage }
  }
}
