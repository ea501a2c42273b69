import { DATABASE_HEADER, type PageSums } from '@dbcluster/base'
import { FilePages, type LogState } from '../file-pages.js'
import { isDamage } from '../read-failure.js'
import { isSleeping, type SleepingFile } from '../sleeping-files.js'
import type { DatabaseFile } from '../types.js'
import { ViewFailure } from './view-failure.js'

/** One committed state of a database. Any process can open its pages, until a checkpoint overwrites them. */
export interface Mark {
  /** Changes with each write to the main file. */
  readonly stamp: string
  /** `frames` is 0 if the main file has them all. */
  readonly log: LogState
  /** Changes with each commit, but not with a checkpoint. */
  readonly content: string
  /** Whether it is a state of a sleeper. Its stamp is the checksum of the main file then, and its commits are not counted. */
  readonly isOfSleeper?: boolean
}

/** Gives the checksums of a sleeper's pages, or undefined if that would take too long. @throws ReadFailure */
export type SumsOf = (file: SleepingFile) => PageSums | undefined

const MISMATCH = 'its file does not match its checksums'

/** Holds the pages of a file at a mark, for as long as a view lasts. What was read counts only if {@link isIntact} is true afterwards. */
export class MarkedPages {
  readonly pages: FilePages
  #mark: Mark | undefined

  /**
   * @param mark @default the present state, or that of the sleeper
   * @throws ViewFailure `moved`, `outdated`, `damaged`
   */
  constructor({ path, file }: { readonly path: string; readonly file?: DatabaseFile }, sumsOf: SumsOf, mark?: Mark) {
    const sleeper = file !== undefined && isSleeping(file) ? file : undefined
    try {
      this.pages = sleeper === undefined ? new FilePages(path, true) : openSleeper(sleeper, sumsOf)
    } catch (error) {
      throw sleeper !== undefined && isDamage(error) ? mismatched() : new ViewFailure('moved', (error as Error).message)
    }
    try {
      if (sleeper !== undefined) this.#showSleeper(sleeper)
      else if (mark === undefined) this.#moveToPresent()
      else if (!this.#holds(mark)) this.#findAgain(mark)
      else if (this.pages.moveTo(mark.log)) this.#mark = mark
      else throw moved()
    } catch (error) {
      this.pages.close()
      throw error
    }
  }

  get mark(): Mark {
    return this.#mark as Mark
  }

  /** The `application_id` of the file at the mark. */
  get applicationId(): number {
    return this.pages.header.readInt32BE(DATABASE_HEADER.applicationIdAt)
  }

  /** Whether no checkpoint has begun since the mark. @throws ViewFailure `moved` if the file is not in place any more; `damaged` */
  isIntact(): boolean {
    if (this.pages.isDamaged) throw mismatched()
    return this.mark.isOfSleeper === true || this.#holds(this.mark)
  }

  /** Follows the pages into the main file, if a checkpoint has moved them. @throws ViewFailure `outdated`, `moved` */
  refresh(): void {
    if (!this.isIntact()) this.#findAgain(this.mark)
  }

  /**
   * Moves the mark to the last commit, or to another state of the sleeper.
   * @param file it must have the same checksum as at the start, or none
   * @throws ViewFailure `moved`, `damaged`
   */
  moveOn(file: DatabaseFile | undefined): void {
    if (file !== undefined && isSleeping(file)) this.#showSleeper(file)
    else this.#moveToPresent()
  }

  #showSleeper({ checksum, frames = 0 }: SleepingFile): void {
    if (!this.pages.showFrames(frames)) throw mismatched()
    const { pages = 0, salts = '' } = this.pages.sleeperFrames ?? {}
    const log = { commits: 0, frames, pages, salts }
    this.#mark = { stamp: String(checksum), log, content: `${checksum} ${frames}`, isOfSleeper: true }
  }

  #moveToPresent(): void {
    const [known, stamp, log] = [this.#mark, this.#stamp(), this.#logState()]
    const isSameLog = log.salts === known?.log.salts && log.frames === known.log.frames
    if (isSameLog && stamp === known.stamp && log.commits === known.log.commits) return
    const header = Buffer.allocUnsafe(DATABASE_HEADER.bytes)
    if (!this.pages.moveTo(log) || !this.pages.readPage(1, header)) throw moved()
    this.#mark = { stamp, log, content: `${log.commits} ${header.toString('base64')}` }
    if (!this.isIntact()) throw moved()
  }

  #holds({ stamp, log }: Mark): boolean {
    return this.#stamp() === stamp && (log.frames === 0 || this.#logState().salts === log.salts)
  }

  #findAgain({ content }: Mark): void {
    this.#moveToPresent()
    if (this.mark.content !== content) throw new ViewFailure('outdated', 'a checkpoint has overwritten its pages')
  }

  #stamp(): string {
    const stamp = this.pages.stamp()
    if (stamp === undefined) throw moved()
    return stamp
  }

  #logState(): LogState {
    const index = this.pages.lastCommit()
    if (index === undefined) throw moved()
    const { commits, frames, pages, salts, copied } = index
    return { commits, frames: copied === frames ? 0 : frames, pages, salts }
  }
}

const openSleeper = (file: SleepingFile, sumsOf: SumsOf): FilePages => {
  const sums = sumsOf(file)
  if (sums === undefined) throw new Error('the checksums of its pages are not ready')
  return FilePages.ofSleeper(file, sums)
}

const mismatched = (): ViewFailure => new ViewFailure('damaged', MISMATCH)

/** Whether a view or a command has failed because a sleeper does not match its checksums. */
export const isMismatch = (error: unknown): boolean => error instanceof ViewFailure && error.message === MISMATCH

/** The failure after a read of these pages has returned false. */
export const unreadable = (pages: FilePages): ViewFailure => (pages.isDamaged ? mismatched() : moved())

/** The failure of a view whose pages cannot be read at the moment. */
export const moved = (): ViewFailure => new ViewFailure('moved', 'rqlited is changing its file')
