import { STATEMENT_SORTS, type StatementSort, type StatementUsage, type UsageResult } from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import { withBackups } from '../../connection/backup-line.js'
import { askForLabels } from '../../connection/find-node.js'
import type { ConnectionOptions, ProcessInit } from '../../connection/key-connection.js'
import { APP_KEY, gatewayOption, nodeOption } from '../../terminal/options.js'
import { table } from '../../terminal/table.js'
import { cutTo, withoutControls } from '../../terminal/text-width.js'
import { alignRight, formatDuration, formatNumber } from '../../terminal/usage-figures.js'

interface UsageOptions extends ConnectionOptions {
  readonly sort?: StatementSort
  readonly plans?: true
  readonly json?: true
}

/** The minimum width of the statement column. If the terminal is too narrow for this width, the line wraps. */
const STATEMENT_MIN_CELLS = 40

/** `dbcluster db usage`. */
export const addUsageCommand = (db: Command, environment: ProcessInit): void => {
  db.command('usage')
    .description('show what a database has done, and the statements that took the most time; it does not wake')
    .argument('<name>', 'app and name of the database, such as myapp_users; with --url only the name')
    .addOption(nodeOption())
    .addOption(gatewayOption(APP_KEY))
    .addOption(
      new Option('--sort <figure>', 'of the statements (default: own, their time without waits)').choices(
        STATEMENT_SORTS,
      ),
    )
    .option('--plans', 'also show the plan of each statement')
    .option('--json', 'as JSON')
    .action((name: string, { dataDir, url, sort, plans, json }: UsageOptions) =>
      withBackups({ ...environment, dataDir, url, needs: APP_KEY }, async (line) => {
        const { app, database } = await line.findName(name)
        const usage = await line.ask<'usage'>({ op: 'usage', ...(sort && { sort }), database }, app)
        if (json === true) return void process.stdout.write(`${JSON.stringify(usage, undefined, 2)}\n`)
        process.stdout.write(
          `${describeUsage(name, usage, process.stdout.isTTY ? process.stdout.columns : undefined)}\n`,
        )
        if (plans === true) process.stdout.write(usage.statements.map(describePlan).join(''))
        if (usage.silent_nodes.length === 0) return
        const silent = usage.silent_nodes.map(await askForLabels(line)).join(', ')
        process.stdout.write(`\nThese nodes did not answer, so their counts are missing: ${silent}\n`)
      }),
    )
}

/** Formats the usage counters and the statements of a database. If the terminal's `width` is given, statements are truncated to fit. */
export const describeUsage = (name: string, usage: UsageResult, width?: number): string => {
  const counts = table([
    ['Reads', formatNumber(usage.reads), 'Rows returned', formatNumber(usage.rows_returned)],
    ['Writes', formatNumber(usage.writes), 'Rows changed', formatNumber(usage.rows_changed)],
    ['Errors', formatNumber(usage.errors), 'Time', formatDuration(usage.time_ms)],
    ['Wakes', formatNumber(usage.wakes), 'Awake', formatDuration(usage.seconds_awake * 1_000)],
  ])
  const head = `${name} since ${usage.since.replace(/\.\d+Z$/, 'Z')}\n\n${counts}`
  if (usage.statements.length === 0) return `${head}\n\nNo statement was counted.`
  const figures = [['OWN', 'TOTAL', 'COUNT', 'P99', 'ROWS', 'ERRORS', 'FULL SCAN'], ...usage.statements.map(figuresOf)]
  const rows = alignRight(figures, [0, 1, 2, 3, 4, 5])
  const used = rows[0]?.reduce((sum, cell) => sum + cell.length + 2, 0) ?? 0
  const room = width === undefined ? Number.POSITIVE_INFINITY : Math.max(STATEMENT_MIN_CELLS, width - used)
  const texts = ['STATEMENT', ...usage.statements.map(({ fingerprint }) => cutTo(withoutControls(fingerprint), room))]
  return `${head}\n\n${table(rows.map((row, at) => [...row, texts[at] ?? '']))}`
}

const describePlan = ({ fingerprint, plan }: StatementUsage): string =>
  plan?.length ? `\n${[fingerprint, ...plan].map((line) => withoutControls(line)).join('\n  ')}\n` : ''

const figuresOf = ({ own_ms, total_ms, count, p99_ms, rows, errors, full_scan }: StatementUsage): readonly string[] => [
  formatDuration(own_ms),
  formatDuration(total_ms),
  formatNumber(count),
  formatDuration(p99_ms),
  formatNumber(rows),
  formatNumber(errors),
  full_scan === null ? '-' : full_scan ? 'yes' : 'no',
]
