import type { StopRecord } from '@dbcluster/protocol'
import type { Position, Progress } from '@dbcluster/shared-log'
import type { Directory } from '../model/directory.js'
import type { Entry } from '../model/raft/entry.js'

/** The deltas behind one stop record. */
interface Wal {
  readonly of: StopRecord | undefined
  readonly entries: Entry[]
  synced: number
}

/** The snapshot that a sleeper has started with. It serves other replicas of that sleep until rqlited replaces it. */
interface Started {
  readonly sleep: string
  readonly index: number
}

/** What a machine's disk has for shared logs, beside the directories of its replicas. */
export class SleeperDisk {
  /** By log. */
  readonly marks = new Map<string, number>()
  readonly progress = new Map<string, Progress>()
  readonly ended = new Set<string>()
  readonly started = new WeakMap<Directory, Started>()
  readonly #wals = new Map<Directory, Wal>()

  /** The deltas that are not folded. Without its stop record, a directory has none. */
  walOf(directory: Directory): Wal {
    const known = this.#wals.get(directory)
    if (known !== undefined && known.of === directory.stopRecord) return known
    const wal = { of: directory.stopRecord, entries: [], synced: 0 }
    this.#wals.set(directory, wal)
    return wal
  }

  positionOf(directory: Directory): Position {
    const { index = directory.log.lastIndex, term = directory.log.lastTerm } =
      this.walOf(directory).entries.at(-1) ?? {}
    return { index, term }
  }

  entriesOf(directory: Directory): readonly Entry[] {
    return [...directory.log.entries(), ...this.walOf(directory).entries]
  }

  /** Whether the replica would have this entry after a power cut. */
  keeps(directory: Directory, entry: Entry): boolean {
    const { entries, synced } = this.walOf(directory)
    return directory.log.entry(entry.index) === entry || entries.slice(0, synced).includes(entry)
  }

  /** Begins a sync. @returns ends it */
  sync(): () => void {
    const lengths = [...this.#wals.values()].map((wal) => [wal, wal.entries.length] as const)
    return () => {
      for (const [wal, length] of lengths) wal.synced = Math.max(wal.synced, length)
    }
  }

  fold(directory: Directory): void {
    const { entries } = this.walOf(directory)
    if (directory.stopRecord === undefined || entries.length === 0) return
    for (const entry of entries) directory.log.fold(entry)
    const { lastIndex, lastTerm } = directory.log
    directory.stopRecord = { ...directory.stopRecord, lastIndex, lastTerm }
    directory.snapshotIndex = lastIndex
  }

  /** A restart cuts each WAL to its synced length. */
  cut(): void {
    for (const wal of this.#wals.values()) wal.entries.length = wal.synced
  }
}
