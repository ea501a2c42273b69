import { setTimeout as pause } from 'node:timers/promises'
import { DbClusterError, type HistoryPage, toDbClusterError } from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import { type BackupLine, withBackups } from '../../connection/backup-line.js'
import { showJob } from '../../connection/follow-job.js'
import type { JsonOptions, ProcessInit } from '../../connection/key-connection.js'
import { resolveTime } from '../../connection/network-time.js'
import { confirmName } from '../../terminal/ask-user.js'
import { HistoryTable, inOrder, toSafeJson } from '../../terminal/history-text.js'
import { databaseOptions, integerOption } from '../../terminal/options.js'
import { ProgressLine } from '../../terminal/progress-line.js'
import { print } from '../../terminal/screen.js'
import { type GivenTime, timeOption } from '../../terminal/time-options.js'
import { formatCount } from '../../terminal/units.js'
import { type FetchPage, HistoryFollower, type HistorySelection, readHistory, WRITES_MAX } from './history-pages.js'

interface HistoryOptions extends JsonOptions {
  readonly match?: string
  readonly minRows?: number
  readonly since?: GivenTime
  readonly until?: GivenTime
  readonly values?: true
  readonly follow?: true
  readonly limit?: number
  readonly yes?: true
}

const DEFAULT_LIMIT = 50
const POLL_MS = 1_000
const READ_OPTIONS = ['match', 'minRows', 'since', 'until', 'values', 'follow', 'limit', 'json'] as const

const HELP = `
Find a write, and undo it:
  dbcluster db history shop --match DELETE --since 1h
  dbcluster db restore shop --before 1.0.5812 --as shop-ok

Delete all history and all backups of a database, except a new image of what it holds now:
  dbcluster db history purge shop`

/** `dbcluster db history`. The word `purge` is parsed as an argument and not as a subcommand, because a database may be named "purge". */
export const addHistoryCommand = (db: Command, init: ProcessInit): void => {
  databaseOptions(db.command('history'))
    .description('show the writes of a database: when, by whom, and how many rows; or purge them')
    .usage('[options] [purge] <name>')
    .argument('<name...>', 'name of the database, such as shop; it may have been deleted')
    .option('--match <text>', 'only statements that contain this text, in any case')
    .option(
      '--min-rows <count>',
      'only writes that changed at least this many rows',
      integerOption(0, Number.MAX_SAFE_INTEGER),
    )
    .addOption(timeOption('--since <time>', 'only from this time on, such as 2026-12-17T16:30Z, or 1h for an hour ago'))
    .addOption(timeOption('--until <time>', 'only up to this time'))
    .option('--values', 'show literals and arguments, and cut no statement; --match then finds literals too')
    .addOption(new Option('--follow', 'go on to show new writes, until Ctrl-C').conflicts('until'))
    .option('--limit <count>', `how many of the last writes (default: ${DEFAULT_LIMIT})`, integerOption(1, WRITES_MAX))
    .option('--json', 'as JSON, the newest first; with --follow, one line for each write or gap')
    .option('--yes', 'purge: do not ask')
    .addHelpText('after', HELP)
    .action((words: readonly string[], options: HistoryOptions) => {
      const { name, isPurge } = readWords(words, options)
      return withBackups({ ...init, ...options }, (line) => (isPurge ? purge : show)(line, name, options))
    })
}

/** Parses the arguments `NAME` or `purge NAME`, and checks the options. @throws DbClusterError `INVALID_REQUEST` */
export const readWords = (
  words: readonly string[],
  options: Partial<HistoryOptions>,
): { readonly name: string; readonly isPurge: boolean } => {
  const isPurge = words.length === 2 && words[0] === 'purge'
  if (!isPurge && words.length !== 1) {
    throw invalid(
      `${JSON.stringify(words.join(' '))} is not one name`,
      'write `db history NAME` or `db history purge NAME`',
    )
  }
  // Refuse filter options for `purge`. It always deletes the whole history, but a user who adds a filter would expect it to delete only a part.
  const stray = READ_OPTIONS.find((name) => options[name] !== undefined)
  if (isPurge && stray !== undefined)
    throw invalid(`a purge takes no --${stray.replace('minRows', 'min-rows')}`, 'it always deletes the whole history')
  if (!isPurge && options.yes === true) throw invalid('only a purge takes --yes', 'write `db history purge NAME --yes`')
  if (typedMs(options.since ?? 0) > typedMs(options.until ?? Number.POSITIVE_INFINITY)) {
    throw invalid('--since is later than --until', 'a duration counts back from now: --since 2h --until 1h')
  }
  return { name: words.at(-1) ?? '', isPurge }
}

const typedMs = (time: GivenTime): number => (typeof time === 'number' ? time : time.byOwnClockMs)

const invalid = (message: string, hint: string): DbClusterError =>
  new DbClusterError('INVALID_REQUEST', message, { hint })

const show = async (line: BackupLine, name: string, options: HistoryOptions): Promise<void> => {
  const { match, minRows, values, limit = DEFAULT_LIMIT, json } = options
  const [since, until] = [await resolveTime(line.ask, options.since), await resolveTime(line.ask, options.until)]
  const { app, database } = await line.findName(name)
  const fetchPage: FetchPage = (request) => line.ask<'history'>({ op: 'history', database, ...request }, app)
  const selection: HistorySelection = {
    limit,
    ...(match !== undefined && { match }),
    ...(minRows !== undefined && { minRows }),
    ...(since !== undefined && { sinceMs: since }),
    ...(until !== undefined && { untilMs: until }),
    ...(values && { values }),
  }
  const table = new HistoryTable(process.stdout.isTTY && values !== true ? process.stdout.columns : undefined)
  if (options.follow === true) {
    const linesOf = (page: HistoryPage) =>
      json === true
        ? inOrder(page).map((item) => toSafeJson('from' in item ? { gap: item } : item))
        : table.linesOf(page)
    return follow(new HistoryFollower(fetchPage, selection), (page) => print(process.stdout, linesOf(page)))
  }
  const progress = new ProgressLine(process.stderr)
  const page = await readHistory(fetchPage, selection, ({ entries, cursor }) =>
    progress.show(`${name}: searching before ${cursor}, ${formatCount(entries.length, 'write')} found`),
  ).finally(() => progress.clear())
  if (json === true) return print(process.stdout, [toSafeJson(page, 2)])
  if (page.cursor !== null)
    process.stderr.write('The history goes further back: --limit shows more, and --until earlier writes.\n')
  print(process.stdout, table.linesOf(page))
  if (page.entries.length > 0) return
  const isFiltered = (match ?? minRows ?? since ?? until) !== undefined
  process.stderr.write(`The history of ${name} has no ${isFiltered ? 'such write' : 'writes'}.\n`)
  if (match !== undefined && values !== true) process.stderr.write('To search literals too, add --values.\n')
}

/** Polls for new writes until the process ends. Any error in the first poll is thrown. Later polls are retried if the error is temporary. */
const follow = async (follower: HistoryFollower, onPage: (page: HistoryPage) => void): Promise<never> => {
  onPage(await follower.poll())
  let problem: string | undefined
  for (;;) {
    await pause(POLL_MS)
    try {
      const page = await follower.poll()
      if (page.cursor !== null)
        process.stderr.write(`More than ${formatCount(WRITES_MAX, 'write')} are new: the oldest are left out.\n`)
      onPage(page)
      problem = undefined
    } catch (thrown) {
      const { code, message, status } = toDbClusterError(thrown)
      if (![429, 503, 504].includes(status)) throw thrown
      if (code !== problem) process.stderr.write(`${message}; retrying\n`)
      problem = code
    }
  }
}

const WHAT_STAYS = 'Old values stay in branches, and in the backups of earlier networks.'

const purge = async (line: BackupLine, name: string, { yes }: HistoryOptions): Promise<void> => {
  const { app, database } = await line.findName(name)
  if (yes !== true) {
    await confirmName(
      name,
      `This stores an image of what ${name} holds now, and deletes all its earlier backups and its whole history.\n` +
        `No earlier state can be restored afterwards. Writes wait while the database is copied.\n${WHAT_STAYS}\n`,
    )
  }
  const operation = { op: 'purgeHistory', database } as const
  const { purged } = await showJob(operation, { ask: line.ask, app, name })
  const counts = `${formatCount(purged?.backups ?? 0, 'backup')} and ${formatCount(purged?.segments ?? 0, 'segment')}`
  print(process.stdout, [`${name}: deleted ${counts} of the history`, ...(yes === true ? [WHAT_STAYS] : [])])
}
