import { resolve } from 'node:path'
import type { DatabaseChange } from '@dbcluster/client'
import { type DbClusterError, isDbClusterError, toErrorBody } from '@dbcluster/protocol'
import type { Command } from 'commander'
import type { JsonOptions, ProcessInit } from '../../connection/key-connection.js'
import { reportFailures } from '../../selection/each-database.js'
import { PassReport } from '../../selection/pass-report.js'
import { damagedPositions, readPositions, writePositions } from '../../selection/position-file.js'
import { describeSelection, type SelectorOptions, selectorOptions } from '../../selection/selector.js'
import { type Selection, withSelection } from '../../selection/targets.js'
import { databaseOptions, fileOption } from '../../terminal/options.js'
import { STOP_SIGNALS, untilInterrupted } from '../../terminal/until-interrupted.js'

interface ChangesOptions extends JsonOptions, SelectorOptions {
  readonly follow?: true
  readonly position?: string
  readonly fromNow?: true
}

/** The least time between two writes of the position file within a pass. Each write has all positions. */
const SAVE_EVERY_MS = 1_000

const HELP = `
Each line is created, changed, replaced or deleted, and the name of a database. No database is woken.
Without a stored position, each database is first printed as created. Without a selector, --match '*' applies.
Failures are listed on standard error, and the exit code is then 1.

Examples:
  dbcluster db changes --match 'tenant-*' --follow --from-now
  dbcluster db changes --match 'tenant-*' --position tenants.position`

/** `dbcluster db changes`. */
export const addChangesCommand = (db: Command, init: ProcessInit): void => {
  selectorOptions(databaseOptions(db.command('changes')))
    .description('print which databases have changed')
    .option('--follow', 'go on until Ctrl+C')
    .option('--position <file>', 'continue from the position in this file, and store the new one there', fileOption)
    .option('--from-now', 'if no position is stored, do not print the databases that exist now')
    .option('--json', 'one line of JSON for each change or failure')
    .addHelpText('after', HELP)
    .action((options: ChangesOptions, command: Command) => {
      if (options.fromNow && !options.follow && options.position === undefined)
        command.error('error: --from-now needs --follow or --position')
      const position = options.position === undefined ? undefined : resolve(init.directory, options.position)
      return withSelection({ ...init, ...options }, (selection) =>
        untilInterrupted((signal) => printChanges(selection, { ...options, position }, signal), STOP_SIGNALS),
      )
    })
}

const printChanges = async (
  { client, app, filters, check }: Selection,
  options: Omit<ChangesOptions, 'position'> & { readonly position: string | undefined },
  signal: AbortSignal,
): Promise<void> => {
  const { position: path, follow = false, json = false } = options
  const feed = { app, selection: describeSelection(filters) }
  const stored = path === undefined ? undefined : await readPositions(path, feed)
  if (stored === undefined) await check()
  const positions = stored ?? new Map<string, string>()
  const report = new PassReport(process.stderr)
  let isSkipping = stored === undefined && options.fromNow === true
  let isSaved = stored !== undefined
  let savedAtMs = performance.now()
  const save = async (): Promise<void> => {
    // After a part of the skipped pass, the next run would print the other databases as created.
    if (path === undefined || isSaved || isSkipping) return
    isSaved = true
    await writePositions(path, feed, positions)
    savedAtMs = performance.now()
  }
  let failed = new Map<string, DbClusterError>()
  let last: { readonly failed: typeof failed; readonly total: number } | undefined
  let isCurrent = false
  const onRetry = (error: DbClusterError): void => {
    isCurrent = false
    report.retry(error)
  }
  try {
    const changes = client.databases.changes(filters, { since: [...positions], follow, signal, onRetry })
    for await (const page of changes.pages()) {
      const shown = page.changes.filter(({ database, error }) =>
        error === undefined ? !isSkipping : json && last?.failed.get(database)?.code !== error.code,
      )
      if (shown.length > 0) report.clear()
      // The positions advance only after the output. A killed command then repeats a change, and loses none.
      await print(shown.map(json ? toJson : toText))
      for (const change of page.changes) {
        if (change.error !== undefined) failed.set(change.database, change.error)
        else if (change.change === 'deleted') positions.delete(change.database)
        else positions.set(change.database, change.position)
      }
      for (const [database, position] of page.positions) positions.set(database, position)
      const hasChanges = page.changes.some(({ error }) => error === undefined)
      isSaved &&= !hasChanges && page.positions.size === 0
      isCurrent =
        page.isLast || (isCurrent && page.changes.every(({ database, error }) => error && last?.failed.has(database)))
      isSkipping &&= !page.isLast
      report.progress(page)
      if (page.isLast || performance.now() - savedAtMs >= SAVE_EVERY_MS) await save()
      if (!page.isLast) continue
      report.failures([...failed].map(([database, { code, message }]) => ({ database, code, message })))
      last = { failed, total: page.total }
      failed = new Map()
    }
  } catch (error) {
    // The nodes have accepted the same filters before, so the invalid value is a position.
    if (path !== undefined && stored !== undefined && isDbClusterError(error) && error.code === 'INVALID_VALUE')
      throw damagedPositions(path, error)
    if (!(signal.aborted && isDbClusterError(error) && error.code === 'CANCELLED')) throw error
  } finally {
    report.clear()
    await save()
  }
  if (last !== undefined) reportFailures([...last.failed.values()], last.total)
  if (isCurrent) return
  report.say('Stopped before all databases were checked')
  process.exitCode = 1
}

const toText = (change: DatabaseChange<unknown>): string => `${change.change} ${change.database}`

const toJson = ({ database, change, position, error }: DatabaseChange<unknown>): string =>
  JSON.stringify(error === undefined ? { database, change, position } : { database, error: toErrorBody(error) })

/** Resolves when the lines have left the process. */
const print = (lines: readonly string[]): Promise<void> =>
  new Promise((resolve, reject) => {
    if (lines.length === 0) resolve()
    else process.stdout.write(`${lines.join('\n')}\n`, (error) => (error ? reject(error) : resolve()))
  })
