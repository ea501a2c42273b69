import { ProgressLine } from '../terminal/progress-line.js'
import type { Screen } from '../terminal/screen.js'
import { withoutControls } from '../terminal/text-width.js'
import { formatCount, formatInteger } from '../terminal/units.js'

/** A database that failed. */
export interface FailedDatabase {
  readonly database: string
  readonly code: string
  readonly message: string
}

/** The most failures that one pass lists. */
const LISTED_FAILURES_MAX = 10
/** The time between two lines of progress in a log. A shorter pass has none. */
const LOG_EVERY_MS = 2_000
/** A later pass shows its progress on a terminal only after this time, so that the line does not flicker with `--follow`. */
const QUIET_PASS_MS = 500

/** Reports the progress and the failures of passes over many databases, on a terminal or in a log. */
export class PassReport {
  readonly #screen: Screen
  readonly #now: () => number
  readonly #line: ProgressLine
  /** When the next progress is due. Undefined between two passes. */
  #dueAtMs: number | undefined
  /** The code of each database that failed in the last pass. */
  #failed: ReadonlyMap<string, string> = new Map()
  #isRetrying = false

  constructor(screen: Screen, now: () => number = () => performance.now()) {
    this.#screen = screen
    this.#now = now
    this.#line = new ProgressLine(screen)
    this.#dueAtMs = screen.isTTY ? 0 : now() + LOG_EVERY_MS
  }

  /** Shows how far the pass is. */
  progress({ done, total, isLast }: { readonly done: number; readonly total: number; readonly isLast: boolean }): void {
    if (this.#isRetrying) this.say('The nodes answer again')
    this.#isRetrying = false
    const text = `${formatInteger(done)} of ${formatCount(total, 'database')}`
    const nowMs = this.#now()
    this.#dueAtMs ??= nowMs + (this.#screen.isTTY ? QUIET_PASS_MS : LOG_EVERY_MS)
    if (nowMs >= this.#dueAtMs) this.#line.show(text)
    if (isLast) {
      this.#dueAtMs = undefined
      this.clear()
    } else if (nowMs >= this.#dueAtMs && !this.#screen.isTTY) {
      this.#dueAtMs = nowMs + LOG_EVERY_MS
      this.say(text)
    }
  }

  /** Lists the failures of a pass, except those that the pass before had too. */
  failures(all: readonly FailedDatabase[]): void {
    const fresh = all.filter(({ database, code }) => this.#failed.get(database) !== code)
    this.#failed = new Map(all.map(({ database, code }) => [database, code]))
    for (const { database, message } of fresh.slice(0, LISTED_FAILURES_MAX)) this.say(`${database}: ${message}`)
    if (fresh.length > LISTED_FAILURES_MAX)
      this.say(`and ${formatCount(fresh.length - LISTED_FAILURES_MAX, 'more database')}`)
  }

  /** Reports a failed request, once until the nodes answer again. */
  retry({ message }: { readonly message: string }): void {
    if (!this.#isRetrying) this.say(`Trying again: ${message}`)
    this.#isRetrying = true
  }

  /** Prints a line. It may contain text from a database. */
  say(text: string): void {
    this.clear()
    this.#screen.write(`${withoutControls(text)}\n`)
  }

  /** Removes the progress from a terminal. */
  clear(): void {
    this.#line.clear()
  }
}
