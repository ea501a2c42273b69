import { randomBytes } from 'node:crypto'
import { mkdir, rm, stat, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { SYNC_PAGE_BYTES, SYNC_PART_PAGES } from '@dbcluster/protocol'
import { type Captured, type CaptureJob, followWal } from '@dbcluster/reader'
import { type Frame, framesFor, Generation, partOf, readFrames } from './generation.js'
import { type Place, readPages, writePages } from './page-files.js'
import { type SavedLog, writeSavedLog } from './saved-log.js'

/** Clients empty their write-ahead log only between generations. */
const GENERATION_FRAMES = 1_000
/** Older changes are kept up to half the size of the database, or up to this size. Beyond that, the whole file costs a client little more. */
const KEPT_MIN_BYTES = 8 * 1024 * 1024
/** For so long after a part of a download, four times as much is kept. */
const DOWNLOAD_MS = 60_000

/** No file has this version. So the next sync compares all pages, which may be those of another replica or release. */
const UNKNOWN_FILE: FileState = { run: '', version: Number.NaN }

/** A name for a log, or for its directory. */
export const randomId = (): string => randomBytes(8).toString('hex')

/** Pages or frames from some index on. */
export interface Part {
  readonly bytes: Uint8Array
  /** How many there are in all. */
  readonly end: number
}

/** The state of a replica's file: the run of its rqlited, and its data version. */
export interface FileState {
  readonly run: string
  readonly version: number
}

/** Settings of a {@link PageLog}. */
export interface PageLogInit {
  /** Only this log uses it. The first capture makes it. */
  readonly directory: string
  /** Internal name. */
  readonly database: string
  /** Of the database. */
  readonly lineage: string
  readonly retentionMs: number
  readonly nowMs: () => number
}

/** The pages of one database for its embedded replicas: a base, and the generations that follow it. Calls must not overlap. */
export class PageLog {
  readonly database: string
  readonly directory: string
  readonly lineage: string
  usedAtMs: number
  readonly #init: PageLogInit
  /** Their numbers are even, and have no gaps. The base is the file at the beginning of the first. */
  readonly #generations: Generation[] = []
  #id = randomId()
  /** While it is sealed, the id under which its newest generation was claimed. */
  #sealedId: string | undefined
  #last: CaptureJob['last'] = { sequence: 0, size: 0, trail: undefined }
  #file: FileState | undefined
  #downloadedAtMs = Number.NEGATIVE_INFINITY

  /** @param saved the state of the files in its directory. The log is sealed then */
  constructor(init: PageLogInit, saved?: SavedLog) {
    this.#init = init
    this.database = init.database
    this.directory = init.directory
    this.lineage = init.lineage
    this.usedAtMs = saved?.usedAtMs ?? init.nowMs()
    if (saved === undefined) return
    for (const { transactions, ...rest } of saved.generations) {
      const generation = new Generation({ path: this.#pathOf(String(rest.number)), ...rest })
      for (const { pages, size } of transactions) generation.add(pages, size)
      this.#generations.push(generation)
    }
    this.#last = { sequence: saved.sequence, size: saved.size, trail: undefined }
    this.#file = UNKNOWN_FILE
    this.#sealedId = saved.id
  }

  /** Names it in its next claim. */
  get id(): string {
    return this.#id
  }

  /** Whether copies of it may exist. It must not change before it has won the next generation (SPEC.md, S8). */
  get isSealed(): boolean {
    return this.#sealedId !== undefined
  }

  /** Whether the claim with this id is its own. */
  isNamed(id: string | undefined): boolean {
    return id !== undefined && (id === this.#id || id === this.#sealedId)
  }

  /** Seals it, and makes its directory complete, so that a later process or another node can continue it. */
  save(): Promise<void> {
    if (this.#sealedId === undefined) [this.#sealedId, this.#id] = [this.#id, randomId()]
    const [{ database, lineage, usedAtMs }, { sequence, size }] = [this, this.#last]
    const generations = this.#generations.map(({ saved }) => saved)
    const state = { database, lineage, id: this.#sealedId, usedAtMs, sequence, size, generations }
    return writeSavedLog(this.directory, state)
  }

  /** The newest generation; 0 before the first. */
  get generation(): number {
    return this.#generations.at(-1)?.number ?? 0
  }

  /** The data version of the last capture. */
  get version(): number | undefined {
    return this.#file?.version
  }

  get bytes(): number {
    return (this.#generations[0]?.baseSize ?? this.#last.size) * SYNC_PAGE_BYTES + bytesOf(this.#generations)
  }

  /** Whether the file has changed since the newest generation began. */
  get hasChanges(): boolean {
    return (this.#generations.at(-1)?.bytes ?? 0) > 0
  }

  /** Whether the next generation should begin. An old one must end too, or its deleted rows would stay for ever. */
  get isDue(): boolean {
    const newest = this.#generations.at(-1)
    return newest === undefined || newest.frames >= GENERATION_FRAMES || (this.hasChanges && this.#isOld(newest))
  }

  /** Where the next capture writes, and what it compares with. The first one writes the base. */
  async nextCapture(run: string, maxBytes: number): Promise<Omit<CaptureJob, 'header'>> {
    if (this.#file === undefined) {
      await mkdir(this.directory, { recursive: true, mode: 0o700 })
      await Promise.all(['base', 'hashes'].map((name) => writeFile(this.#pathOf(name), '')))
    }
    const { path = this.#pathOf('base'), bytes: at = 0 } = this.#generations.at(-1) ?? {}
    if ((await stat(path)).size < at) throw new Error('a file ends too early')
    const last = this.#file?.run === run ? this.#last : { ...this.#last, trail: undefined }
    return { hashesPath: this.#pathOf('hashes'), to: { path, at, maxBytes }, last }
  }

  onCaptured({ pages, sequence, size, trail }: Captured, file: FileState): void {
    if (pages.length > 0) this.#generations.at(-1)?.add(pages, size)
    this.#last = { sequence, size, trail }
    this.#file = file
  }

  /** Notes the pages in the replica's write-ahead log, before a checkpoint empties it. This call may overlap with others. */
  followWal(path: string): void {
    const { trail } = this.#last
    this.#last = { ...this.#last, trail: trail && followWal(path, trail) }
  }

  /** Begins a generation that a majority has confirmed for this log. */
  async begin(number: number): Promise<void> {
    const path = this.#pathOf(String(number))
    await writeFile(path, '')
    this.#generations.push(new Generation({ number, path, baseSize: this.#last.size, beganAtMs: this.#init.nowMs() }))
    this.#sealedId = undefined
  }

  /** Whether it has the transactions of a generation. */
  has(number: number): boolean {
    return this.#generations.some((one) => one.number === number)
  }

  /** The file at the beginning of a generation, if it has that generation. */
  async export(number: number, from: number): Promise<Part | undefined> {
    const end = this.#generations.find((one) => one.number === number)?.baseSize
    if (end === undefined) return undefined
    const places = this.#part(from, end).map((index) => this.#inBase(index + 1))
    for (const earlier of this.#generations.filter((one) => one.number < number))
      for (const [page, place] of earlier.changes(from + 1, from + places.length)) places[page - from - 1] = place
    return { end, bytes: await readPages(places) }
  }

  /** The frames of a generation or of the bridge. Undefined for all other numbers, through which a client only passes. */
  async frames(number: number, from: number): Promise<Part | undefined> {
    const generation = this.#generations.find((one) => one.number === number)
    // A client must get beyond frame 0, where each request needs a majority.
    if (generation?.frames === 0) generation.add([], generation.baseSize)
    const source = generation ?? this.#bridge(number)
    if (source === undefined) return undefined
    return {
      end: source.frames,
      bytes: await readFrames(this.#part(from, source.frames).map((at) => source.frame(at))),
    }
  }

  /** Moves the oldest generations into the base, while they are too large or too old. After an error, the log is unusable. */
  async trim(): Promise<void> {
    const factor = this.#init.nowMs() - this.#downloadedAtMs < DOWNLOAD_MS ? 4 : 1
    const keptBytes = factor * Math.max(KEPT_MIN_BYTES, (this.#last.size * SYNC_PAGE_BYTES) / 2)
    for (;;) {
      const [oldest, next, third] = this.#generations
      if (oldest === undefined || next === undefined) return
      // Size never ends the last generation but one. Clients that are up to date stand at its end.
      if (!this.#isOld(next) && (third === undefined || bytesOf(this.#generations) <= keptBytes)) return
      const changes = [...oldest.changes(1, next.baseSize)]
      while (changes.length > 0) {
        const part = changes.splice(-SYNC_PART_PAGES)
        const pages = await readPages(part.map(([, place]) => place))
        await writePages(
          part.map(([page]) => this.#inBase(page)),
          pages,
        )
      }
      if (next.baseSize < oldest.baseSize) await truncate(this.#pathOf('base'), next.baseSize * SYNC_PAGE_BYTES)
      await rm(oldest.path)
      this.#generations.shift()
    }
  }

  remove(): Promise<void> {
    return rm(this.directory, { recursive: true, force: true })
  }

  /** The odd generation before the oldest has the base as one transaction. It overwrites whatever a client has. */
  #bridge(number: number): Pick<Generation, 'frames' | 'frame'> | undefined {
    const [oldest] = this.#generations
    if (oldest?.number !== number + 1) return undefined
    const [size, frames] = [oldest.baseSize, framesFor(oldest.baseSize)]
    const frame = (index: number): Frame => ({
      page: index + 1,
      commits: index === frames - 1 ? size : 0,
      place: index < size ? this.#inBase(index + 1) : undefined,
    })
    return { frames, frame }
  }

  #part(from: number, end: number): readonly number[] {
    if (end - from > SYNC_PART_PAGES) this.#downloadedAtMs = this.#init.nowMs()
    return partOf(from, end)
  }

  #isOld({ beganAtMs }: Generation): boolean {
    return this.#init.nowMs() - beganAtMs > this.#init.retentionMs
  }

  #inBase(page: number): Place {
    return { path: this.#pathOf('base'), slot: page - 1 }
  }

  #pathOf(name: string): string {
    return join(this.directory, name)
  }
}

const bytesOf = (generations: readonly Generation[]): number => generations.reduce((sum, { bytes }) => sum + bytes, 0)
