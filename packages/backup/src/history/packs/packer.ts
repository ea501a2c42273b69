import { randomBytes } from 'node:crypto'
import pLimit from 'p-limit'
import { formatStamp } from '../../catalog/stamp.js'
import type { Segment } from '../segment.js'
import { packContentOf } from './pack.js'
import { packKeyOf, packsFolderOf, type Series } from './pack-name.js'
import type { PackStore } from './pack-store.js'
import { Runs } from './runs.js'

/** A pack has about so many bytes of commands at most. */
const PACK_MAX_BYTES = 4 * 1024 * 1024
/** A series ends early at these limits: a merge holds all of it in memory, and readers list it. */
const SERIES_MAX = { bytes: 64 * 1024 * 1024, packs: 1_000 } as const

/** What a packer works with. */
export interface PackerComponents {
  readonly packs: PackStore
  network(): string
  /** A pack waits so long at most for the logs that are being read. */
  readonly lingerMs: number
  /** Fires when the node stops. */
  readonly signal: AbortSignal
  nowMs(): number
}

interface OpenSeries {
  readonly folder: string
  readonly runs: Runs<bigint>
  packs: number
  bytes: number
}

interface Waiting {
  readonly segment: Segment
  resolve(storedBytes: number): void
  reject(error: unknown): void
}

/** Collects the segments of all databases of a node, and stores them together as packs, one at a time. */
export class Packer {
  /** Whether a series has ended early since the last `close`. */
  hasFullSeries = false
  readonly #components: PackerComponents
  readonly #writer = randomBytes(4).toString('hex')
  readonly #uploads = pLimit(1)
  /** Each tail has at most one segment here. */
  readonly #waiting: Waiting[] = []
  #expected = 0
  #timer: NodeJS.Timeout | undefined
  #series: OpenSeries | undefined
  #seriesCount = 0

  constructor(components: PackerComponents) {
    this.#components = components
  }

  /** The folder of the series that gets the next pack; undefined if that will begin one. */
  get openFolder(): string | undefined {
    return this.#series?.folder
  }

  /** Makes the next pack wait for a segment that may follow. @returns ends that wait; it may be called again */
  expect(): () => void {
    let isExpected = true
    this.#expected += 1
    return () => {
      if (isExpected) this.#expected -= 1
      isExpected = false
      this.#sendSoon()
    }
  }

  /**
   * Resolves when the store has the segment.
   * @returns its share of the bytes of the pack
   * @throws DbClusterError `BACKUP_STORE_FAILED`
   */
  add(segment: Segment): Promise<number> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ segment, resolve, reject })
      this.#timer ??= setTimeout(() => this.#send(), this.#components.lingerMs)
      this.#sendSoon()
    })
  }

  /** Ends the series. The next pack begins a new one. */
  close(): Promise<void> {
    return this.#uploads(() => {
      this.#series = undefined
      this.hasFullSeries = false
    })
  }

  /** Whether this process has written a series, and will not add to it. */
  hasClosed({ folder, writer }: Series): boolean {
    return writer === this.#writer && folder !== this.openFolder
  }

  /** Waits for one turn of the event loop, in which a tail may begin its next read. */
  #sendSoon(): void {
    if (this.#expected === 0 && this.#timer !== undefined)
      setImmediate(() => this.#expected === 0 && this.#timer !== undefined && this.#send())
  }

  #send(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    // The queue is read only when the upload before has ended, so a slow store gets fewer packs.
    void this.#uploads(async () => {
      for (const batch of batchesOf(this.#waiting.splice(0))) {
        try {
          const storedBytes = await this.#upload(batch.map(({ segment }) => segment))
          for (const { resolve } of batch) resolve(Math.round(storedBytes / batch.length))
        } catch (error) {
          // The store may or may not have that pack, so the index of no later one could be true.
          this.#series = undefined
          for (const { reject } of batch) reject(error)
        }
      }
    })
  }

  async #upload(segments: readonly Segment[]): Promise<number> {
    const { packs, signal } = this.#components
    const series = this.#series ?? this.#open()
    const key = packKeyOf(series.folder, series.packs)
    for (const { name } of segments) series.runs.add(name, 1n << BigInt(series.packs))
    const content = packContentOf(key, segments, series.runs.all)
    const storedBytes = await packs.put(key, content, signal)
    series.packs += 1
    series.bytes += segments.reduce((sum, { name }) => sum + name.bytes, storedBytes)
    if (series.bytes >= SERIES_MAX.bytes || series.packs >= SERIES_MAX.packs) {
      this.#series = undefined
      this.hasFullSeries = true
    }
    return storedBytes
  }

  #open(): OpenSeries {
    const { network, nowMs } = this.#components
    this.#seriesCount += 1
    const folder = `${packsFolderOf(network())}/${formatStamp(nowMs())}-${this.#writer}-${this.#seriesCount}`
    this.#series = { folder, runs: new Runs((earlier, later) => earlier | later), packs: 0, bytes: 0 }
    return this.#series
  }
}

const batchesOf = (waiting: readonly Waiting[]): readonly (readonly Waiting[])[] => {
  const batches: Waiting[][] = []
  let bytes = PACK_MAX_BYTES
  for (const one of waiting) {
    if (bytes >= PACK_MAX_BYTES) {
      batches.push([])
      bytes = 0
    }
    batches.at(-1)?.push(one)
    bytes += one.segment.name.bytes
  }
  return batches
}
