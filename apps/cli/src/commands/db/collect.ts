import { resolve } from 'node:path'
import { LIMITS } from '@dbcluster/protocol'
import { type Command, InvalidArgumentError } from 'commander'
import { CollectReport } from '../../collect/collect-report.js'
import type { AppOptions, ProcessInit } from '../../connection/key-connection.js'
import { type SelectorOptions, selectorOptions } from '../../selection/selector.js'
import { withSelection } from '../../selection/targets.js'
import { databaseOptions, fileOption, integerOption } from '../../terminal/options.js'
import { STOP_SIGNALS, untilInterrupted } from '../../terminal/until-interrupted.js'

interface CollectOptions extends AppOptions, SelectorOptions {
  readonly into: string
  readonly table: string
  readonly follow?: true
  /** The time limit for each database, in seconds. */
  readonly timeout: number
}

const HELP = `
The table has the column "database", and the columns of the query. Any SQL tool can read the file, also during --follow.
A later run reads only the databases that have changed. No database is woken. Without a selector, --match '*' applies.
The exit code is 1 if the file is incomplete. Its table dbcluster_errors has the databases that failed.

Example:
  dbcluster db collect --into orders.db --match 'tenant-*' 'SELECT id, total FROM orders'
  sqlite3 orders.db 'SELECT database, sum(total) FROM rows GROUP BY database'`

/** `dbcluster db collect`. */
export const addCollectCommand = (db: Command, init: ProcessInit): void => {
  selectorOptions(databaseOptions(db.command('collect')))
    .description('keep the rows of one read in many databases in a local SQLite file')
    .argument('<sql>', 'one statement that only reads')
    .requiredOption('--into <file>', 'the SQLite file; it is created if it is missing', fileOption)
    .option('--table <name>', 'the table in that file', tableOption, 'rows')
    .option('--follow', 'keep the file current until Ctrl+C')
    .option('--timeout <seconds>', 'for one database', integerOption(1, 600), LIMITS.queryTimeoutMs / 1_000)
    .addHelpText('after', HELP)
    .action((sql: string, options: CollectOptions) =>
      withSelection({ ...init, ...options }, async ({ client, app, filters, check }) => {
        // Other commands do not load SQLite.
        const { collect } = await import('../../collect/collect.js')
        const { into, table, follow = false, timeout } = options
        const report = new CollectReport(into, process, check)
        const run = {
          path: resolve(init.directory, into),
          app,
          filters,
          sql,
          table,
          follow,
          timeoutMs: 1_000 * timeout,
        }
        try {
          const outcome = await untilInterrupted(
            (signal) => collect(client.databases, { ...run, signal }, report),
            STOP_SIGNALS,
          )
          report.end(outcome)
          if (!outcome.isComplete || !outcome.isWiped) process.exitCode = 1
        } finally {
          report.clear()
        }
      }),
    )
}

const tableOption = (name: string): string => {
  if (name !== '' && !/^(sqlite|dbcluster)_/i.test(name)) return name
  throw new InvalidArgumentError('Expected a name that does not begin with sqlite_ or dbcluster_.')
}
