import type { MigrationRules } from '@dbcluster/client'
import type { ListFilters } from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import type { JsonOptions, ProcessInit } from '../../connection/key-connection.js'
import { eachDatabase } from '../../selection/each-database.js'
import { type SelectorOptions, selectorOptions } from '../../selection/selector.js'
import { withTargets } from '../../selection/targets.js'
import { listed } from '../../terminal/listed.js'
import { databaseOptions, integerOption, listOption } from '../../terminal/options.js'
import { ProgressLine } from '../../terminal/progress-line.js'
import { print } from '../../terminal/screen.js'
import { formatCount } from '../../terminal/units.js'
import { inspectAll, inspectOne, type Job, migrateOne, type Outcome } from './each.js'
import { readMigrationFolder } from './files.js'
import {
  isBehind,
  outcomeLine,
  pendingLines,
  problemLines,
  type Run,
  runAsJson,
  statementLines,
  summaryLine,
} from './report.js'
import { migrateFirst, migrateInRounds } from './rounds.js'

interface Options extends JsonOptions, MigrationRules, SelectorOptions {
  readonly status?: true
  readonly dryRun?: true
  readonly concurrency: number
  readonly first?: number
  readonly maxFailures: number
  /** The time limit for one migration file in one database, in seconds. */
  readonly timeout: number
}

/** The exit code of `--status` and `--first` if nothing has failed, but a database may lack a migration. */
const PENDING_EXIT_CODE = 2
/** How often to print a progress line if standard error is not a terminal. */
const LOG_EVERY_SECONDS = 10

const HELP = `
The exit code is 1 if a database has failed, and 2 if --status finds one without a migration or --first leaves one out.
With filters, templates go first, and databases that appear meanwhile get the files too.
After a failure or an interruption, run the command again: no file is applied twice.

Examples:
  dbcluster migrate ./migrations --match 'tenant-*' --status
  dbcluster migrate ./migrations --match 'tenant-*' --match template --first 5
  dbcluster migrate prisma/migrations shop`

/** Adds the command `dbcluster migrate`, which applies the SQL files of a folder to databases. */
export const addMigrateCommand = (program: Command, init: ProcessInit): void => {
  selectorOptions(databaseOptions(program.command('migrate')))
    .description('apply the SQL files of a folder to databases, each file once')
    .argument('<folder>', 'with files such as 0001_create_users.sql, or as Drizzle and Prisma write it')
    .argument('[names...]', 'names of databases, in place of --match and --label')
    .option('--status', 'only show which databases lack which files; wakes none')
    .addOption(new Option('--dry-run', 'only show that, and the statements that would run').conflicts('status'))
    .addOption(
      new Option('--first <number>', 'migrate only so many databases, and templates last')
        .argParser(integerOption(1, 10_000))
        .conflicts(['status', 'dryRun']),
    )
    .option('--concurrency <number>', 'databases at a time', integerOption(1, 64), 4)
    .option('--max-failures <number>', 'begin no further database after this many', integerOption(1, 10_000_000), 5)
    .option('--timeout <seconds>', 'for one file in one database', integerOption(1, 600), 60)
    .option('--baseline <file>', 'a database with tables and no record has the files up to this one: only record them')
    .option('--accept-changed <file>', 'record the new text of an applied file, and do not run it', listOption)
    .option('--allow-out-of-order', 'apply a file although the database has a later one')
    .option('--allow-missing', 'go on although a database has files that the folder lacks')
    .option('--allow-drop', 'let files drop or empty a table with rows in a database without a record of migrations')
    .option('--json', 'the result as JSON')
    .addHelpText('after', HELP)
    .action(async (folder: string, names: readonly string[], options: Options) => {
      const { migrations, skipped } = await readMigrationFolder(init.directory, folder)
      const { baseline, acceptChanged, allowMissing, allowOutOfOrder, allowDrop } = options
      const rules = { baseline, acceptChanged, allowMissing, allowOutOfOrder, allowDrop }
      migrations.checkRules(rules)
      if (skipped.length > 0) print(process.stderr, [`Left out, as no migrations: ${listed(skipped)}`])
      const run = await withTargets(names, { ...init, ...options }, (client, targets, filters) => {
        const job = { client, migrations, options: { timeoutMs: 1_000 * options.timeout, ...rules } }
        return goThrough({ names: targets, ...(names.length === 0 && { filters }) }, job, options)
      })
      if (options.json === true) print(process.stdout, [JSON.stringify(runAsJson(run), undefined, 2)])
      else {
        print(process.stdout, [...(options.dryRun ? statementLines(run, migrations) : []), ...pendingLines(run)])
        print(process.stderr, problemLines(run))
        print(process.stdout, [summaryLine(run) + (options.dryRun ? '. Nothing was changed.' : '')])
      }
      if (run.unfinished !== undefined || run.outcomes.some(({ error }) => error !== undefined)) process.exitCode = 1
      else if (run.notTried.length > 0 || (options.status === true && run.outcomes.some(isBehind)))
        process.exitCode = PENDING_EXIT_CODE
    })
}

/** The databases to migrate. `filters` is set if the user selected them by filters instead of by name. */
interface Targets {
  readonly names: readonly string[]
  readonly filters?: ListFilters
}

const goThrough = async ({ names, filters }: Targets, job: Job, options: Options): Promise<Run> => {
  const onlyReads = options.status === true || options.dryRun === true
  const line = new ProgressLine(process.stderr)
  const seen = { begun: 0, done: 0, failed: 0, seconds: 0 }
  const progress = (): string =>
    `${seen.done.toLocaleString('en-US')} of ${formatCount(Math.max(names.length, seen.begun), 'database')}, ${seen.failed} failed, ${seen.seconds} s`
  const timer = setInterval(() => {
    seen.seconds++
    line.show(progress())
    if (!process.stderr.isTTY && seen.seconds % LOG_EVERY_SECONDS === 0) print(process.stderr, [progress()])
  }, 1_000)
  const onOutcome = (outcome: Outcome): void => {
    seen.done++
    if (outcome.error !== undefined) seen.failed++
    const text = options.json === true ? undefined : outcomeLine(outcome)
    if (text !== undefined) {
      line.clear()
      print(process.stdout, [text])
    }
    line.show(progress())
  }
  const migrate = (batch: readonly string[]): Promise<readonly Outcome[]> => {
    seen.begun += batch.length
    const maxFailures = onlyReads ? Number.POSITIVE_INFINITY : options.maxFailures - seen.failed
    return eachDatabase(batch, { concurrency: options.concurrency, maxFailures, onOutcome }, (name) =>
      (onlyReads ? inspectOne : migrateOne)(job, name),
    )
  }
  const note = (text: string): void => {
    line.clear()
    print(process.stderr, [text])
  }
  // Never exit with 0 while migrations are unfinished (invariant I15). A closed output pipe, for example, can end the process early.
  const onExit = (): void => {
    process.exitCode ||= 1
  }
  process.once('exit', onExit)
  try {
    const rounds = { client: job.client, filters: filters ?? {}, migrate, note }
    if (options.first !== undefined) return await migrateFirst(options.first, names, rounds)
    if (filters !== undefined && !onlyReads) return await migrateInRounds(names, rounds)
    if (filters !== undefined) {
      const inspected: Outcome[] = []
      for await (const outcome of inspectAll(job, filters)) {
        inspected.push(outcome)
        onOutcome(outcome)
      }
      return { outcomes: inspected, notTried: [] }
    }
    const outcomes = await migrate(names)
    return { outcomes, notTried: names.slice(outcomes.length) }
  } finally {
    process.off('exit', onExit)
    clearInterval(timer)
    line.clear()
  }
}
