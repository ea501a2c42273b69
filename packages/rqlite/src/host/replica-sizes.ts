import { lstat, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { countFrames, LruMap, readFrame, withWal } from '@dbcluster/base'
import { bytesOf, type ReplicaFiles, replicaFiles } from '../internals/replica-files.js'

/** How long the size of a directory is good for: what asks for many of them, asks again soon. */
const DISK_FRESH_MS = 10_000
/** The size of the data takes only two files to measure. */
const DATA_FRESH_MS = 1_000
/** Sleeping replicas whose sizes are remembered. At this bound, the oldest measurement is dropped. */
const SLEEPING_MAX = 1_000_000
/** `stat` counts in blocks of 512 bytes, whatever the file system's own are. */
const BLOCK_BYTES = 512

/**
 * What the replicas in a data directory take on disk, those that sleep included. The files of a sleeping replica do not change.
 * So a caller may pass `sleep`, a text that is different for each sleep. The replica is then measured once in that sleep.
 */
export class ReplicaSizes {
  readonly #disk: SizeCache
  readonly #data: SizeCache

  constructor(dataDir: string) {
    this.#disk = new SizeCache(DISK_FRESH_MS, (name) => bytesIn(join(dataDir, name)))
    this.#data = new SizeCache(DATA_FRESH_MS, async (name) => dataBytes(replicaFiles(join(dataDir, name))))
  }

  /** Bytes on disk, logs and snapshots included, as of the last 10 s; 0 when there is no directory. */
  of(name: string, sleep?: string): Promise<number> {
    return this.#disk.of(name, sleep)
  }

  /** Bytes of the SQLite database alone, as of the last second; 0 when there is none. */
  dataOf(name: string, sleep?: string): Promise<number> {
    return this.#data.of(name, sleep)
  }
}

class SizeCache {
  readonly #freshMs: number
  readonly #measure: (name: string) => Promise<number>
  /** The oldest first; what is no longer fresh goes. */
  readonly #recent = new Map<string, { readonly atMs: number; readonly bytes: Promise<number> }>()
  readonly #sleeping = new LruMap<{ readonly sleep: string; readonly bytes: Promise<number> }>(SLEEPING_MAX)

  constructor(freshMs: number, measure: (name: string) => Promise<number>) {
    this.#freshMs = freshMs
    this.#measure = measure
  }

  of(name: string, sleep: string | undefined): Promise<number> {
    return sleep === undefined ? this.#ofAwake(name) : this.#ofSleeping(name, sleep)
  }

  #ofAwake(name: string): Promise<number> {
    const nowMs = performance.now()
    for (const [known, { atMs }] of this.#recent) {
      if (nowMs - atMs < this.#freshMs) break
      this.#recent.delete(known)
    }
    const bytes = this.#recent.get(name)?.bytes ?? this.#measure(name)
    if (!this.#recent.has(name)) this.#recent.set(name, { atMs: nowMs, bytes })
    return bytes
  }

  #ofSleeping(name: string, sleep: string): Promise<number> {
    const known = this.#sleeping.get(name)
    if (known?.sleep === sleep) return known.bytes
    const bytes = this.#measure(name)
    this.#sleeping.set(name, { sleep, bytes })
    return bytes
  }
}

const bytesIn = async (directory: string): Promise<number> => {
  const entries = await readdir(directory, { recursive: true }).catch((): string[] => [])
  const sizes = await Promise.all(
    // Files come and go while rqlited runs.
    entries.map((entry) =>
      lstat(join(directory, entry)).then(
        ({ blocks }) => blocks * BLOCK_BYTES,
        () => 0,
      ),
    ),
  )
  return sizes.reduce((sum, size) => sum + size, 0)
}

/** New pages stay in the write-ahead log until rqlited takes a snapshot, so the main file alone may be far too small. */
const dataBytes = ({ database, wal }: ReplicaFiles): number => bytesAfterLastCommit(wal) || bytesOf(database)

/** The size of the database that the last frame of a write-ahead log states; 0 if that frame is no commit, or cannot be read. */
const bytesAfterLastCommit = (path: string): number => {
  if (bytesOf(path) === 0) return 0
  try {
    return withWal(path, (wal) => {
      const count = countFrames(wal)
      const last = count === 0 ? undefined : readFrame(wal, count - 1)
      return last?.isLeftOver === false ? last.pagesAfterCommit * wal.pageBytes : 0
    })
  } catch {
    return 0
  }
}
