import { closeSync, existsSync, fstatSync, openSync, readSync, statSync } from 'node:fs'
import {
  addFrames,
  DATABASE_HEADER,
  isUnreadable,
  JOURNAL_MODE,
  type PageSums,
  pageBytesOf,
  pageChecksum,
  readFrame,
  readFramePage,
  readWalIndex,
  type Wal,
  type WalIndex,
} from '@dbcluster/base'
import { ReadFailure } from './read-failure.js'
import { SleeperWal } from './sleeper-wal.js'
import { mismatch } from './sleeping-files.js'
import type { DatabaseFile } from './types.js'

/** The part of a write-ahead log that belongs to one state of its database. */
export type LogState = Pick<WalIndex, 'commits' | 'frames' | 'pages' | 'salts'>

const NO_LOG: WalIndex = { commits: 0, frames: 0, pages: 0, salts: '', copied: 0, copying: 0 }

/**
 * The pages of a database at one commit, while rqlited goes on writing. All connections in WebAssembly read through it.
 * It takes no lock. Commits only append to the write-ahead log, but a checkpoint may overwrite the pages. So what was read counts only
 * after a check: {@link isIntact} for one synchronous read, and that of `MarkedPages` for a view.
 * Nothing overwrites the pages of a sleeper. Each page and each frame is compared with its checksum instead.
 *
 * The process must keep no native connection to the file open: closing a descriptor would drop its locks.
 */
export class FilePages {
  readonly pageBytes: number
  /** The header as SQLite must see it: without a write-ahead log, and with {@link version} as its change counter. */
  readonly header = Buffer.alloc(DATABASE_HEADER.bytes)
  /** The size of the database. */
  bytes = 0
  /** Grows with each move to another state. SQLite then drops its cached pages. */
  version = 0
  /** Whether a page of a sleeper has not matched its checksum. */
  isDamaged = false
  readonly #path: string
  readonly #sums: PageSums | undefined
  readonly #sleeperWal: SleeperWal | undefined
  readonly #checksFrames: boolean
  readonly #descriptors: number[] = []
  readonly #main: number
  readonly #inode: number
  readonly #files: { readonly log: number; readonly index: number } | undefined
  readonly #frames = new Map<number, number>()
  #state: LogState = NO_LOG
  #wal: Wal | undefined

  /** Opens one state of a sleeper. @throws ReadFailure `damaged`, `moved`; the system's error */
  static ofSleeper({ path, frames }: DatabaseFile, sums: PageSums): FilePages {
    const pages = new FilePages(path, false, sums)
    try {
      if (pages.showFrames(frames)) return pages
      throw mismatch(path)
    } catch (error) {
      pages.close()
      throw error
    }
  }

  /**
   * It has no pages before {@link refresh} or {@link moveTo}.
   * @param checksFrames whether each frame is compared with the index. A long job then ends as soon as the log starts over
   * @param sums of a sleeper's file
   * @throws ReadFailure `moved` if the file is missing or empty; `damaged` if that of a sleeper is missing, cut or grown
   */
  constructor(path: string, checksFrames = false, sums?: PageSums) {
    this.#sums = sums
    this.#sleeperWal = sums && new SleeperWal(path)
    this.#checksFrames = checksFrames
    this.#path = path
    try {
      this.#main = this.#open(path)
      const { ino, size } = fstatSync(this.#main)
      this.#inode = ino
      if (sums !== undefined && size !== sums.sums.length * sums.pageBytes) throw mismatch(path)
      if (this.#findsLog()) this.#files = { log: this.#open(`${path}-wal`), index: this.#open(`${path}-shm`) }
      this.pageBytes = sums?.pageBytes ?? pageBytesOf(this.mainHeader())
      if (this.pageBytes === 0) throw new ReadFailure('moved', `rqlited has replaced ${path}, or is about to`)
    } catch (error) {
      this.close()
      throw error
    }
  }

  /** Whether the path still leads to this file. rqlited replaces it when it installs a snapshot. */
  isCurrent(): boolean {
    return statSync(this.#path, { throwIfNoEntry: false })?.ino === this.#inode
  }

  /** Whether the file had a write-ahead log when it was opened, and still has that one. */
  hasLog(): boolean {
    return this.#files !== undefined && fstatSync(this.#files.index).nlink > 0
  }

  /** The last commit. @returns undefined while SQLite rebuilds the index, and after a log has appeared or gone */
  lastCommit(): WalIndex | undefined {
    if (this.#files === undefined) return this.#findsLog() ? undefined : NO_LOG
    const state = readWalIndex(this.#files.index)
    // The last connection that closes deletes the log, but only after it has copied all frames.
    return state?.copied === state?.frames && !this.hasLog() ? undefined : state
  }

  /** Moves on to the last commit. @returns false if the file has to be opened again */
  refresh(): boolean {
    const [known, state] = [this.#state, this.lastCommit()]
    if (state === undefined) return false
    if (state.salts === known.salts && state.frames === known.frames && this.version > 0) return true
    return this.moveTo(state) && this.isIntact()
  }

  /** Shows the pages of this state from now on. @returns false if the log does not have it */
  moveTo(state: LogState): boolean {
    const [known, { salts, frames }, { pageBytes }] = [this.#state, state, this]
    const from = salts === known.salts && frames >= known.frames ? known.frames : 0
    if (from === 0) this.#frames.clear()
    this.#state = state
    if (this.#files !== undefined) {
      this.#wal = { descriptor: this.#files.log, pageBytes, salts }
      if (!addFrames(this.#files.index, { from, to: frames }, this.#frames)) return false
    }
    return this.#show(frames === 0 ? fstatSync(this.#main).size : state.pages * pageBytes)
  }

  /** Of a sleeper: shows the state with so many frames from now on. @returns false if it is damaged */
  showFrames(frames = 0): boolean {
    const [wal, { sums }] = [this.#sleeperWal as SleeperWal, this.#sums as PageSums]
    if (this.version > 0 && frames === (wal.index?.frames ?? 0)) return !this.isDamaged
    return this.#verify(() => wal.moveTo(frames)) && this.#show((wal.index?.pages ?? sums.length) * this.pageBytes)
  }

  /** The frames of a sleeper's state, if it has any. */
  get sleeperFrames(): SleeperWal['index'] {
    return this.#sleeperWal?.index
  }

  /** Whether no page was damaged, and no checkpoint has overwritten one since the last refresh. */
  isIntact(): boolean {
    const state = this.lastCommit()
    return !this.isDamaged && state?.salts === this.#state.salts && state.copying <= this.#state.frames
  }

  /** Fills `target` for SQLite: with a part of the header, or from the beginning of a page. @returns as {@link readPage} does */
  read(target: Uint8Array, at: number): boolean {
    const isInHeader = at + target.length <= DATABASE_HEADER.bytes
    if (!isInHeader && (at % this.pageBytes !== 0 || !this.readPage(1 + at / this.pageBytes, target))) return false
    if (at < DATABASE_HEADER.bytes) this.header.copy(target, 0, at)
    return true
  }

  /** Fills `target` with a page as it is stored, or with its beginning. Pages count from 1. @returns false if its frame is gone, or it is damaged */
  readPage(page: number, target: Uint8Array): boolean {
    const sums = this.#sums
    if (sums !== undefined)
      return this.#verify(() => this.#sleeperWal?.readPage(page, target) ?? this.#readSummed(page, target, sums))
    const frame = this.#frames.get(page)
    if (frame === undefined || this.#wal === undefined) return this.#readMain(target, (page - 1) * this.pageBytes)
    if (!this.#checksFrames) return readFramePage(this.#wal, frame, target)
    const found = readFrame(this.#wal, frame, target)
    return found?.page === page && !found.isLeftOver
  }

  /** The header in the main file. The log may have a newer one. */
  mainHeader(): Buffer {
    const header = Buffer.allocUnsafe(DATABASE_HEADER.bytes)
    this.#readMain(header, 0)
    return header
  }

  /**
   * Changes with each write to the main file. File times are coarse. But a checkpoint writes page 1 first, and each request of a node
   * changes the header on it. @returns undefined if the file was deleted
   */
  stamp(): string | undefined {
    const { ino, nlink, size, mtimeNs } = fstatSync(this.#main, { bigint: true })
    return nlink === 0n ? undefined : `${ino} ${size} ${mtimeNs} ${this.mainHeader().toString('base64')}`
  }

  /** Idempotent. */
  close(): void {
    for (const descriptor of this.#descriptors.splice(0)) closeSync(descriptor)
    this.#sleeperWal?.close()
  }

  #findsLog(): boolean {
    return this.#sums === undefined && existsSync(`${this.#path}-wal`)
  }

  #show(bytes: number): boolean {
    this.bytes = bytes
    if (!this.readPage(1, this.header)) return false
    this.version += 1
    showAsVersion(this.header, this.version)
    return true
  }

  /** Runs a read of a sleeper's files that tells whether they are sound. */
  #verify(read: () => boolean): boolean {
    try {
      this.isDamaged ||= !read()
    } catch (error) {
      if (!isUnreadable(error)) throw error
      this.isDamaged = true
    }
    return !this.isDamaged
  }

  #readSummed(page: number, target: Uint8Array, { sums, pageBytes }: PageSums): boolean {
    const whole = target.length === pageBytes ? target : Buffer.allocUnsafe(pageBytes)
    this.#readMain(whole, (page - 1) * pageBytes)
    if (whole !== target) target.set(whole.subarray(0, target.length))
    return pageChecksum(page, whole) === sums[page - 1]
  }

  /** Bytes beyond the end of the file are zeros, as in the native SQLite. */
  #readMain(target: Uint8Array, at: number): true {
    const length = readSync(this.#main, target, 0, target.length, at)
    if (length < target.length) target.fill(0, length)
    return true
  }

  #open(path: string): number {
    try {
      const descriptor = openSync(path, 'r')
      this.#descriptors.push(descriptor)
      return descriptor
    } catch (error) {
      if (this.#sums !== undefined && isUnreadable(error)) throw mismatch(path)
      throw new ReadFailure('moved', `${path} cannot be opened: ${(error as NodeJS.ErrnoException).code}`)
    }
  }
}

const showAsVersion = (header: Buffer, version: number): void => {
  const { journalModeAt, changeCounterAt, validForAt } = DATABASE_HEADER
  const hasPageCount = header.readUInt32BE(changeCounterAt) === header.readUInt32BE(validForAt)
  header.fill(JOURNAL_MODE.rollback, journalModeAt, journalModeAt + 2)
  header.writeUInt32BE(version >>> 0, changeCounterAt)
  header.writeUInt32BE(hasPageCount ? version >>> 0 : 0, validForAt)
}
