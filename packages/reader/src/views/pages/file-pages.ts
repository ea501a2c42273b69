import { closeSync, existsSync, fstatSync, openSync, readSync, readvSync } from 'node:fs'
import {
  addFrames,
  DATABASE_HEADER,
  FRAME_HEADER,
  frameOffset,
  isUtf8Database,
  pageBytesOf,
  readWalIndex,
  saltsOfFrame,
  type WalIndex,
} from '@dbcluster/base'
import { ViewFailure } from '../view-failure.js'

/** The committed part of a write-ahead log. `frames` is 0 if the main file has them all. */
type LogState = Pick<WalIndex, 'commits' | 'frames' | 'pages' | 'salts'>

const EMPTY_LOG: LogState = { commits: 0, frames: 0, pages: 0, salts: '' }

/** One committed state of a database. Any process can open its pages, until a checkpoint overwrites them. */
export interface Mark {
  /** Changes with each write to the main file. */
  readonly stamp: string
  readonly log: LogState
  /** Changes with each commit, but not with a checkpoint. */
  readonly content: string
}

/**
 * The pages of a database at one moment, while rqlited goes on writing. It takes no lock. Commits only append to the write-ahead log,
 * so the pages stay until a checkpoint. What was read counts only if {@link isIntact} is true afterwards.
 *
 * The process must have no SQLite connection to the file: closing a descriptor would drop its locks.
 */
export class FilePages {
  readonly pageBytes: number
  readonly #main: number
  readonly #wal: { readonly log: number; readonly index: number } | undefined
  readonly #descriptors: number[] = []
  readonly #frameHeader = Buffer.alloc(FRAME_HEADER.bytes)
  #mark: Mark = { stamp: '', log: EMPTY_LOG, content: '' }
  readonly #frames = new Map<number, number>()

  /**
   * @param mark @default the present state
   * @throws ViewFailure `moved`, `outdated`
   */
  constructor(path: string, mark?: Mark) {
    try {
      this.#main = this.#open(path)
      this.#wal = existsSync(`${path}-wal`)
        ? { log: this.#open(`${path}-wal`), index: this.#open(`${path}-shm`) }
        : undefined
      this.pageBytes = pageBytesOf(this.#mainHeader())
      if (this.pageBytes === 0) throw moved()
      if (mark === undefined) this.#moveToPresent()
      else if (this.#holds(mark)) this.#moveTo(mark)
      else this.#findAgain(mark)
    } catch (error) {
      this.close()
      throw error
    }
  }

  get mark(): Mark {
    return this.#mark
  }

  /** The size of the database, and what its header says. @param header gets the header */
  describe(header = Buffer.allocUnsafe(DATABASE_HEADER.bytes)): {
    readonly bytes: number
    readonly applicationId: number
    readonly isUtf8: boolean
  } {
    const { frames, pages } = this.#mark.log
    this.read(1, header)
    return {
      bytes: frames === 0 ? fstatSync(this.#main).size : pages * this.pageBytes,
      applicationId: header.readInt32BE(DATABASE_HEADER.applicationIdAt),
      isUtf8: isUtf8Database(header),
    }
  }

  /** Fills `target` with the beginning of a page, or with all of it. Pages count from 1. @throws ViewFailure `moved` */
  read(page: number, target: Uint8Array): void {
    const frame = this.#frames.get(page)
    if (frame === undefined || this.#wal === undefined) {
      target.fill(0, readSync(this.#main, target, 0, target.length, (page - 1) * this.pageBytes))
      return
    }
    const header = this.#frameHeader
    const at = frameOffset(frame, this.pageBytes)
    const isWhole = readvSync(this.#wal.log, [header, target], at) === FRAME_HEADER.bytes + target.length
    if (!isWhole || header.readUInt32BE(FRAME_HEADER.pageAt) !== page || saltsOfFrame(header) !== this.#mark.log.salts)
      throw moved()
  }

  /** Whether no checkpoint has begun since the mark, and the file is still in place. @throws ViewFailure `moved` */
  isIntact(): boolean {
    return this.#holds(this.#mark)
  }

  /** Follows the pages into the main file, if a checkpoint has moved them. @throws ViewFailure `outdated`, `moved` */
  refresh(): void {
    if (!this.isIntact()) this.#findAgain(this.#mark)
  }

  /** Moves on to the last commit. @returns whether its pages may differ. @throws ViewFailure `moved`, also if its log is gone */
  moveOn(): boolean {
    if (this.#wal === undefined || fstatSync(this.#wal.index).nlink === 0) throw moved()
    const { stamp, content } = this.#mark
    this.#moveToPresent()
    return this.#mark.stamp !== stamp || this.#mark.content !== content
  }

  /** Idempotent. */
  close(): void {
    for (const descriptor of this.#descriptors.splice(0)) closeSync(descriptor)
  }

  #holds({ stamp, log }: Mark): boolean {
    return this.#stamp() === stamp && (log.frames === 0 || this.#logState().salts === log.salts)
  }

  #findAgain({ content }: Mark): void {
    this.#moveToPresent()
    if (this.#mark.content !== content) throw new ViewFailure('outdated', 'a checkpoint has overwritten its pages')
  }

  #moveToPresent(): void {
    const [stamp, log] = [this.#stamp(), this.#logState()]
    this.#moveTo({ stamp, log, content: '' })
    this.#mark = { stamp, log, content: `${log.commits} ${this.#header().toString('base64')}` }
    if (!this.isIntact()) throw moved()
  }

  #moveTo(mark: Mark): void {
    const [known, { salts, frames }] = [this.#mark.log, mark.log]
    const from = salts === known.salts && frames >= known.frames ? known.frames : 0
    if (from === 0) this.#frames.clear()
    this.#mark = mark
    if (this.#wal !== undefined && !addFrames(this.#wal.index, { from, to: frames }, this.#frames)) throw rebuilding()
  }

  /** File times are coarse. But a checkpoint writes page 1 first, and each request of a node changes the header on it. */
  #stamp(): string {
    const { ino, nlink, size, mtimeNs } = fstatSync(this.#main, { bigint: true })
    if (nlink === 0n) throw moved()
    return `${ino} ${size} ${mtimeNs} ${this.#mainHeader().toString('base64')}`
  }

  #logState(): LogState {
    if (this.#wal === undefined) return EMPTY_LOG
    const index = readWalIndex(this.#wal.index)
    if (index === undefined) throw rebuilding()
    const { commits, frames, pages, salts, copied } = index
    return { commits, frames: copied === frames ? 0 : frames, pages, salts }
  }

  #header(): Buffer {
    const header = Buffer.allocUnsafe(DATABASE_HEADER.bytes)
    this.read(1, header)
    return header
  }

  #mainHeader(): Buffer {
    const header = Buffer.allocUnsafe(DATABASE_HEADER.bytes)
    return header.fill(0, readSync(this.#main, header, 0, header.length, 0))
  }

  #open(path: string): number {
    try {
      const descriptor = openSync(path, 'r')
      this.#descriptors.push(descriptor)
      return descriptor
    } catch (error) {
      throw new ViewFailure('moved', `its file cannot be opened: ${(error as NodeJS.ErrnoException).code}`)
    }
  }
}

const rebuilding = (): ViewFailure => new ViewFailure('moved', 'SQLite is rebuilding the index of its write-ahead log')

const moved = (): ViewFailure => new ViewFailure('moved', 'rqlited is changing its file')
