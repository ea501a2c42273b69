import { closeSync, existsSync, fstatSync, openSync, readSync, statSync } from 'node:fs'
import {
  addFrames,
  DATABASE_HEADER,
  FRAME_HEADER,
  frameOffset,
  JOURNAL_MODE,
  pageBytesOf,
  readWalIndex,
  type WalIndex,
} from '@dbcluster/base'
import { checkWalIndex } from '../connection.js'
import { ReadFailure } from '../read-failure.js'
import type { DatabaseFile } from '../types.js'
import { type PageSource, showAsVersion } from './page-source.js'

const NO_LOG: WalIndex = { commits: 0, frames: 0, pages: 0, salts: '', copied: 0, copying: 0 }

/**
 * The pages of a database as of its last {@link refresh}, while rqlited goes on writing. It takes no lock, so a checkpoint may
 * overwrite them. What was read counts only if {@link isIntact} is true afterwards.
 *
 * The process must keep no native connection to the file open: closing a descriptor would drop its locks.
 */
export class LiveFile implements PageSource {
  readonly header = Buffer.alloc(DATABASE_HEADER.bytes)
  bytes = 0
  version = 0
  readonly #path: string
  readonly #descriptors: number[] = []
  readonly #main: number
  readonly #inode: number
  readonly #wal: { readonly log: number; readonly index: number } | undefined
  readonly #frames = new Map<number, number>()
  #state = NO_LOG
  #pageBytes = DATABASE_HEADER.bytes as number

  /** @throws ReadFailure `moved` if the file is missing, or is not a file that rqlited writes; `unavailable`, `damaged` */
  constructor({ path, isImmutable }: DatabaseFile) {
    this.#path = path
    try {
      this.#main = this.#open(path)
      this.#inode = fstatSync(this.#main).ino
      if (existsSync(`${path}-wal`)) {
        checkWalIndex(path)
        this.#wal = { log: this.#open(`${path}-wal`), index: this.#open(`${path}-shm`) }
      }
      const isWal = this.read(this.header, 0) && this.header[DATABASE_HEADER.journalModeAt] === JOURNAL_MODE.wal
      this.#pageBytes = pageBytesOf(this.header)
      if (!(isWal || isImmutable) || this.#pageBytes === 0 || !this.refresh() || !this.isCurrent())
        throw new ReadFailure('moved', `rqlited has replaced ${path}, or is about to`)
    } catch (error) {
      this.close()
      throw error
    }
  }

  /** Whether the path still leads to this file. rqlited replaces it when it installs a snapshot. */
  isCurrent(): boolean {
    return statSync(this.#path, { throwIfNoEntry: false })?.ino === this.#inode
  }

  /** Moves on to the last commit. @returns false if the file has to be opened again */
  refresh(): boolean {
    const [known, state] = [this.#state, this.#readState()]
    if (state === undefined) return false
    const goesOn = state.salts === known.salts && state.frames >= known.frames
    if (goesOn && state.frames === known.frames && this.version > 0) return true
    if (!goesOn) this.#frames.clear()
    const range = { from: goesOn ? known.frames : 0, to: state.frames }
    if (this.#wal !== undefined && !addFrames(this.#wal.index, range, this.#frames)) return false
    this.#state = state
    this.bytes = state.frames === 0 ? fstatSync(this.#main).size : state.pages * this.#pageBytes
    return this.#readHeader() && this.isIntact()
  }

  /** Whether no checkpoint has overwritten a page since the last refresh. */
  isIntact(): boolean {
    const state = this.#readState()
    return state?.salts === this.#state.salts && state.copying <= this.#state.frames
  }

  read(target: Uint8Array, at: number): boolean {
    const frame = this.#frames.get(Math.floor(at / this.#pageBytes) + 1)
    if (frame === undefined || this.#wal === undefined)
      return readSync(this.#main, target, 0, target.length, at) === target.length
    const inLog = frameOffset(frame, this.#pageBytes) + FRAME_HEADER.bytes + (at % this.#pageBytes)
    return readSync(this.#wal.log, target, 0, target.length, inLog) === target.length
  }

  /** Idempotent. */
  close(): void {
    for (const descriptor of this.#descriptors.splice(0)) closeSync(descriptor)
  }

  /** @returns undefined while SQLite rebuilds the index, and after a log has appeared or gone */
  #readState(): WalIndex | undefined {
    if (this.#wal === undefined) return existsSync(`${this.#path}-wal`) ? undefined : NO_LOG
    const state = readWalIndex(this.#wal.index)
    // The last connection that closes deletes the log, but only after it has copied all frames.
    return state?.copied === state?.frames && fstatSync(this.#wal.index).nlink === 0 ? undefined : state
  }

  #readHeader(): boolean {
    if (!this.read(this.header, 0)) return false
    this.version += 1
    showAsVersion(this.header, this.version)
    return true
  }

  #open(path: string): number {
    try {
      const descriptor = openSync(path, 'r')
      this.#descriptors.push(descriptor)
      return descriptor
    } catch (error) {
      throw new ReadFailure('moved', `${path} cannot be opened: ${(error as NodeJS.ErrnoException).code}`)
    }
  }
}
