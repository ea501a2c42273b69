import { type DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import pLimit from 'p-limit'
import { ProgressLine } from '../terminal/progress-line.js'

/** The options of `eachDatabase`. */
export interface EachInit<T> {
  readonly concurrency: number
  /** After this many failures, the remaining databases are skipped. */
  readonly maxFailures: number
  readonly onOutcome: (outcome: T) => void
}

/** Runs `work` for each database, several at a time. @returns the outcomes in the order of `names`. Skipped databases have no outcome */
export const eachDatabase = async <T extends { readonly error?: DbClusterError }>(
  names: readonly string[],
  { concurrency, maxFailures, onOutcome }: EachInit<T>,
  work: (name: string) => Promise<T>,
): Promise<readonly T[]> => {
  const outcomes: T[] = []
  let failures = 0
  const visit = async (name: string, at: number): Promise<void> => {
    if (failures >= maxFailures) return
    const outcome = await work(name)
    outcomes[at] = outcome
    if (outcome.error !== undefined) failures++
    onOutcome(outcome)
  }
  // The process may exit early, for example when its output pipe is closed. Report that as a failure, because work is left undone (invariant I15).
  const onExit = (): void => {
    const done = outcomes.filter(Boolean).length
    if (done === names.length) return
    process.stderr.write(`Stopped after ${done} of ${names.length} databases. Run the command again for the others\n`)
    process.exitCode ||= 1
  }
  process.once('exit', onExit)
  try {
    await pLimit(concurrency).map(names, visit)
    return outcomes
  } finally {
    process.off('exit', onExit)
  }
}

/** How many databases are changed at the same time. This stays below a node's limit of four concurrent jobs per application. */
const CHANGES_AT_ONCE = 3

/**
 * Calls `change` for each database. A failed call sets the exit code to 1, but does not stop the other calls.
 * @param change the function that changes one database and returns the line to print
 */
export const changeEach = async (
  names: readonly string[],
  change: (name: string) => Promise<string>,
): Promise<void> => {
  const progress = new ProgressLine(process.stderr)
  let done = 0
  const onOutcome = ({ line, error }: { readonly line: string; readonly error?: DbClusterError }): void => {
    progress.clear()
    ;(error === undefined ? process.stdout : process.stderr).write(`${line}\n`)
    progress.show(`${++done} of ${names.length} databases`)
  }
  const outcomes = await eachDatabase(
    names,
    { concurrency: CHANGES_AT_ONCE, maxFailures: names.length, onOutcome },
    (name) =>
      change(name).then(
        (line) => ({ line }),
        (thrown: unknown) => {
          const error = toDbClusterError(thrown)
          return { line: `${name}: ${error.message}`, error }
        },
      ),
  )
  progress.clear()
  reportFailures(
    outcomes.flatMap(({ error }) => error ?? []),
    names.length,
  )
}

/** Prints the number of failed databases and one hint per error code. Sets the exit code to 1. Does nothing if `errors` is empty. */
export const reportFailures = (errors: readonly DbClusterError[], total: number): void => {
  if (errors.length === 0) return
  const hints = new Map(
    errors.flatMap(({ code, hint }) => (hint === undefined ? [] : [[code, `What to do: ${hint}\n`]])),
  )
  process.stderr.write(`${errors.length} of ${total} databases failed\n${[...hints.values()].join('')}`)
  process.exitCode = 1
}
