import type { Client } from '@dbcluster/client'
import { DbClusterError, LIMITS, type SqlValue } from '@dbcluster/protocol'
import { type Command, Option } from 'commander'
import type { JsonOptions, ProcessInit } from '../../connection/key-connection.js'
import { reportFailures } from '../../selection/each-database.js'
import { type SelectorOptions, selectorOptions } from '../../selection/selector.js'
import { withTargets } from '../../selection/targets.js'
import { formatRows } from '../../shell/modes.js'
import { FormulaFinder, formulaWarning } from '../../terminal/formula-finder.js'
import { databaseOptions, integerOption } from '../../terminal/options.js'
import { ProgressLine } from '../../terminal/progress-line.js'

const MODES = ['box', 'list', 'tabs', 'csv', 'json'] as const

interface QueryOptions extends JsonOptions, SelectorOptions {
  readonly mode?: (typeof MODES)[number]
  readonly headers?: true
  readonly after?: string
  /** The time limit for each database, in seconds. */
  readonly timeout: number
}

const HELP = `
Each row begins with the name of its database. No database is woken or created.
Failures are listed on standard error, and the exit code is then 1.

Example:
  dbcluster db query --match 'tenant-*' 'SELECT count(*) AS users FROM users'`

/** `dbcluster db query`. */
export const addQueryCommand = (db: Command, init: ProcessInit): void => {
  selectorOptions(databaseOptions(db.command('query')))
    .description('run one read in many databases')
    .argument('<sql>', 'one statement that only reads')
    .addOption(new Option('--mode <mode>', 'how to print rows (default: box on a terminal, else list)').choices(MODES))
    .option('--json', 'the same as --mode json')
    .option('--headers', 'begin list, tabs and csv with the names of the columns')
    .option('--after <name>', 'continue after this database')
    .option('--timeout <seconds>', 'for one database', integerOption(1, 600), LIMITS.queryTimeoutMs / 1_000)
    .addHelpText('after', HELP)
    .action((sql: string, options: QueryOptions) =>
      withTargets([], { ...init, ...options }, (client, names, filters) => {
        const { after, timeout } = options
        return printAll(
          client.databases.query(filters, sql, { after, timeoutMs: 1_000 * timeout }),
          names.filter((name) => name > (after ?? '')).length,
          options,
        )
      }),
    )
}

const printAll = async (
  results: ReturnType<Client['databases']['query']>,
  count: number,
  options: QueryOptions,
): Promise<void> => {
  const progress = new ProgressLine(process.stderr)
  const printer = new RowPrinter(options)
  const errors: DbClusterError[] = []
  let done = 0
  let last: string | undefined
  try {
    for await (const result of results) {
      progress.clear()
      last = result.database
      const error = result.error === undefined ? printer.add(result) : result.error
      if (error !== undefined) {
        errors.push(error)
        process.stderr.write(`${result.database}: ${error.message}\n`)
      }
      progress.show(`${++done} of ${count} databases`)
      if (process.stdout.writableNeedDrain) await new Promise((resolve) => process.stdout.once('drain', resolve))
    }
  } catch (error) {
    progress.clear()
    if (last !== undefined)
      process.stderr.write(`Stopped after ${done} of ${count} databases. To continue: --after ${last}\n`)
    throw error
  } finally {
    progress.clear()
    printer.end()
  }
  reportFailures(errors, done)
}

/** How many rows the output mode `box` collects before it prints them as a table. The rows are needed in advance to compute the column widths. */
const BOX_MAX_ROWS = 1_000

/** Prints the rows of many databases as one result. */
class RowPrinter {
  readonly #mode: (typeof MODES)[number]
  readonly #headers: boolean | undefined
  #first: { readonly database: string; readonly columns: readonly string[] } | undefined
  #rows: (readonly SqlValue[])[] = []
  #hasPrinted = false
  readonly #formulas = new FormulaFinder()

  constructor({ json, mode = process.stdout.isTTY ? 'box' : 'list', headers }: QueryOptions) {
    this.#mode = json === true ? 'json' : mode
    this.#headers = headers
  }

  /** Adds the rows of one database. @returns an error if its columns differ from those of the first database */
  add(result: {
    readonly database: string
    readonly columns: readonly string[]
    readonly values: readonly (readonly SqlValue[])[]
  }): DbClusterError | undefined {
    const { database, columns, values } = result
    this.#first ??= { database, columns }
    if (JSON.stringify(columns) !== JSON.stringify(this.#first.columns)) {
      const message = `its columns are ${columns.join(', ')}, unlike those of ${this.#first.database}`
      return new DbClusterError('CONFLICT', message, { hint: 'name the columns in the query, in place of *' })
    }
    for (const row of values) this.#rows.push([database, ...row])
    if (this.#rows.length >= (this.#mode === 'box' ? BOX_MAX_ROWS : 1)) this.#flush()
    return undefined
  }

  end(): void {
    if (this.#first !== undefined && (this.#rows.length > 0 || (!this.#hasPrinted && this.#mode !== 'json')))
      this.#flush()
    if (this.#mode === 'json') process.stdout.write(this.#hasPrinted ? ']\n' : '[]\n')
    if (this.#formulas.count > 0) process.stderr.write(formulaWarning(this.#formulas))
  }

  #flush(): void {
    const own = this.#first?.columns ?? []
    const columns = [own.includes('database') ? '_database' : 'database', ...own]
    const { isTTY, columns: width } = process.stdout
    const headers = this.#headers === true && !this.#hasPrinted
    const how = { headers, width: isTTY ? width : undefined, nullText: undefined, separator: undefined, table: '' }
    if (this.#mode === 'csv') this.#formulas.addRows(headers ? [columns, ...this.#rows] : this.#rows)
    const text = formatRows(this.#mode, { columns, rows: this.#rows }, how)
    if (this.#mode === 'json') process.stdout.write(`${this.#hasPrinted ? ',\n' : '['}${text.slice(1, -1)}`)
    else if (text !== '') process.stdout.write(`${text}\n`)
    this.#rows = []
    this.#hasPrinted = true
  }
}
