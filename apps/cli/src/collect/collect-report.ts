import type { ChangePage } from '@dbcluster/client'
import type { DbClusterError } from '@dbcluster/protocol'
import { PassReport } from '../selection/pass-report.js'
import { listed } from '../terminal/listed.js'
import type { Screen } from '../terminal/screen.js'
import { formatCount, formatInteger } from '../terminal/units.js'
import type { Failure, NewColumns } from './collected-file.js'

const COLUMNS_HINT = 'name the columns in the query, in place of *, or migrate the other databases too'

/** What one pass over all databases did. */
export interface Pass {
  readonly total: number
  /** How many databases gave a result. */
  readonly read: number
  /** How many databases were deleted, or have left the selection. */
  readonly removed: number
  readonly failures: readonly Failure[]
}

/** The state in which a run has left the file. */
export interface CollectOutcome {
  /** Whether the file has the rows of all selected databases, as of the last pass. */
  readonly isComplete: boolean
  /** Whether the run ended before its pass, or while the nodes were unavailable. */
  readonly isInterrupted: boolean
  /** False if bytes of a deleted database may be left in the file. */
  readonly isWiped: boolean
}

/** Prints what `db collect` does: a line for each pass that changed something, and all else on standard error. */
export class CollectReport {
  /** Runs before the first request if the file has no results yet. It may throw. */
  readonly onFirstRun: () => Promise<void>
  readonly #name: string
  readonly #stdout: Screen
  readonly #report: PassReport
  /** The last hint for each error code. */
  readonly #hints = new Map<string, string>()
  #last: Pass | undefined
  #hasReportedWipe = false

  /** @param name the file, as the user has named it */
  constructor(name: string, output: { readonly stdout: Screen; readonly stderr: Screen }, check: () => Promise<void>) {
    this.onFirstRun = check
    this.#name = name
    this.#stdout = output.stdout
    this.#report = new PassReport(output.stderr)
  }

  /** A page is stored. */
  onPage(page: ChangePage<unknown>): void {
    for (const { error } of page.changes) if (error?.hint !== undefined) this.#hints.set(error.code, error.hint)
    this.#report.progress(page)
  }

  onPass(pass: Pass): void {
    const { total, read, removed, failures } = pass
    this.#report.failures(failures)
    const isSame = read + removed === 0 && failures.length === this.#last?.failures.length
    this.#last = pass
    if (isSame) return
    const counts = [
      `${formatInteger(read)} read`,
      ...(removed > 0 ? [`${formatInteger(removed)} removed`] : []),
      ...(failures.length > 0 ? [`${formatInteger(failures.length)} failed`] : []),
    ]
    this.#stdout.write(`${this.#name}: ${formatCount(total, 'database')}, ${counts.join(', ')}\n`)
  }

  onNewColumns({ columns, dropped }: NewColumns): void {
    this.#report.say(`Most databases have the columns (${listed(columns)}). The table is filled again with these`)
    if (dropped.length > 0) this.#report.say(`Dropped, because a column is gone: ${listed(dropped)}`)
  }

  onRetry(error: DbClusterError): void {
    this.#report.retry(error)
  }

  /** A transaction of another program keeps bytes of a deleted database in the file. */
  onWipeDelayed(): void {
    if (!this.#hasReportedWipe) this.#report.say(`${this.#notWiped()}. Trying again`)
    this.#hasReportedWipe = true
  }

  /** Says why the file is incomplete, and what to do. */
  end({ isInterrupted, isWiped }: CollectOutcome): void {
    const say = (text: string): void => this.#report.say(text)
    const { failures = [], total = 0 } = this.#last ?? {}
    if (isInterrupted) {
      say(`${this.#name} is incomplete: stopped before all databases were read. Run the command again to continue`)
    } else if (failures.length > 0) {
      const count = `${formatInteger(failures.length)} of ${formatCount(total, 'database')}`
      say(`${this.#name} is incomplete: ${count} failed. Its table dbcluster_errors lists them`)
      const hints = failures.map(({ kind, code }) => (kind === 'columns' ? COLUMNS_HINT : this.#hints.get(code)))
      for (const hint of new Set(hints)) if (hint !== undefined) say(`What to do: ${hint}`)
    }
    if (!isWiped) say(`${this.#notWiped()}. End that transaction, and run the command again`)
  }

  /** Removes the progress from a terminal. */
  clear(): void {
    this.#report.clear()
  }

  #notWiped(): string {
    return `A transaction of another program keeps bytes of deleted databases in ${this.#name}`
  }
}
