import type { WatchResult } from '@dbcluster/client'
import { DbClusterError, normalizeInteger, writeJson } from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import { withDatabase } from '../../connection/database-connection.js'
import type { JsonOptions, ProcessInit } from '../../connection/key-connection.js'
import { MODE_NAMES, type ModeName } from '../../shell/modes.js'
import { Results } from '../../shell/results.js'
import { databaseOptions, integerOption } from '../../terminal/options.js'
import { untilInterrupted } from '../../terminal/until-interrupted.js'

interface WatchOptions extends JsonOptions {
  readonly mode?: ModeName
  readonly cursor?: string
  readonly after?: string
  readonly count?: number
}

/** `dbcluster db watch`: prints the result of a query, and again whenever it changes. */
export const addWatchCommand = (db: Command, init: ProcessInit): void => {
  databaseOptions(db.command('watch'))
    .description('print the result of a query whenever it changes, until Ctrl+C; it does not wake the database')
    .argument('<name>', 'name of the database, such as users')
    .argument('<sql>', 'one read')
    .option('--cursor <column>', 'print only new rows: :after in the query is the last value of this column')
    .option('--after <value>', 'with --cursor: begin after this value (default: 0)')
    .option('--count <results>', 'end after so many results', integerOption(1, 1_000_000_000))
    .addOption(
      new Option('--mode <mode>', 'how to print rows (default: box on a terminal, else list)').choices(MODE_NAMES),
    )
    .addOption(new Option('--json', 'one line of JSON for each result').conflicts('mode'))
    .action((name: string, sql: string, options: WatchOptions) => {
      const { cursor, after, count } = options
      if (after !== undefined && cursor === undefined)
        throw new DbClusterError('INVALID_REQUEST', '--after needs --cursor', { hint: 'name the column: --cursor id' })
      const args = after === undefined ? undefined : { after: positionOf(after) }
      const print = printerOf(options)
      return withDatabase(name, { ...init, ...options }, (connected) =>
        untilInterrupted(async (signal) => {
          const database = await connected.client.database(connected.name, { open: false })
          const onRetry = ({ message }: DbClusterError): void =>
            void process.stderr.write(`Connecting again: ${message}\n`)
          let printed = 0
          for await (const result of database.watch(sql, args, {
            signal,
            onRetry,
            ...(cursor !== undefined && { cursor }),
          })) {
            if (cursor !== undefined && result.rows.length === 0) continue
            await print(result)
            printed += 1
            if (printed === count) return
          }
        }),
      )
    })
}

const positionOf = (text: string): string | number | bigint => {
  if (/^-?\d{1,18}$/.test(text)) return normalizeInteger(BigInt(text))
  return /^-?\d+\.\d+$/.test(text) ? Number(text) : text
}

/** Returns a function that prints one result and waits for stdout. During that wait, the watch skips outdated results instead of queuing them. */
const printerOf = ({ json, mode, cursor }: WatchOptions): ((result: WatchResult<unknown>) => Promise<void>) => {
  const { stdout } = process
  const results = new Results(stdout, { mode: mode ?? (stdout.isTTY ? 'box' : 'list') })
  return ({ id, rows, columns, values }) => {
    if (json === true) stdout.write(writeJson({ id, rows }, { bigIntegers: 'digits', infinities: 'tagged' }))
    else results.printRows({ columns, rows: values })
    // End each result with a newline, even an empty result. The exception is text output with --cursor, where all results form one list.
    return new Promise((resolve) => stdout.write(json === true || cursor === undefined ? '\n' : '', () => resolve()))
  }
}
