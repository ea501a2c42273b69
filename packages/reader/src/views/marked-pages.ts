import { DATABASE_HEADER } from '@dbcluster/base'
import { FilePages, type LogState } from '../file-pages.js'
import { ViewFailure } from './view-failure.js'

/** One committed state of a database. Any process can open its pages, until a checkpoint overwrites them. */
export interface Mark {
  /** Changes with each write to the main file. */
  readonly stamp: string
  /** `frames` is 0 if the main file has them all. */
  readonly log: LogState
  /** Changes with each commit, but not with a checkpoint. */
  readonly content: string
}

/** Holds the pages of a file at a mark, for as long as a view lasts. What was read counts only if {@link isIntact} is true afterwards. */
export class MarkedPages {
  readonly pages: FilePages
  #mark: Mark | undefined

  /**
   * @param mark @default the present state
   * @throws ViewFailure `moved`, `outdated`
   */
  constructor(path: string, mark?: Mark) {
    try {
      this.pages = new FilePages(path, true)
    } catch (error) {
      throw new ViewFailure('moved', (error as Error).message)
    }
    try {
      if (mark === undefined) this.moveToPresent()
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

  /** Whether no checkpoint has begun since the mark. @throws ViewFailure `moved` if the file is not in place any more */
  isIntact(): boolean {
    return this.#holds(this.mark)
  }

  /** Follows the pages into the main file, if a checkpoint has moved them. @throws ViewFailure `outdated`, `moved` */
  refresh(): void {
    if (!this.isIntact()) this.#findAgain(this.mark)
  }

  /** Moves the mark to the last commit. @throws ViewFailure `moved`, also if its log is gone */
  moveOn(): void {
    if (!this.pages.hasLog()) throw moved()
    this.moveToPresent()
  }

  /** The same, also for a file that never had a log. @throws ViewFailure `moved` */
  moveToPresent(): void {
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
    this.moveToPresent()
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

/** The failure of a view whose pages cannot be read at the moment. */
export const moved = (): ViewFailure => new ViewFailure('moved', 'rqlited is changing its file')
