import { fstatSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import type { Database } from '@dbcluster/client'
import { isDbClusterError } from '@dbcluster/protocol'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { type ConnectedDatabase, withDatabase } from '../../connection/database-connection.js'
import type { JsonOptions, ProcessInit } from '../../connection/key-connection.js'
import { hasSeveralUrls } from '../../connection/urls.js'
import { History } from '../../shell/history.js'
import { runInteractive } from '../../shell/interactive.js'
import { linesOf, linesOfFile } from '../../shell/lines-of.js'
import { MODE_NAMES, type ModeName } from '../../shell/modes.js'
import { openDatabase } from '../../shell/open-database.js'
import { Results } from '../../shell/results.js'
import { SessionInput } from '../../shell/session-input.js'
import { Shell } from '../../shell/shell.js'
import { WriteKeys } from '../../shell/write-keys.js'
import { askUser } from '../../terminal/ask-user.js'
import { databaseOptions } from '../../terminal/options.js'

interface ShellOptions extends JsonOptions {
  readonly mode?: ModeName
  readonly headers?: true
  readonly create?: true
  readonly idempotencyKey?: string
  /** Whether to stop at the first error. `--no-bail` turns this off. */
  readonly bail: boolean
}

/** The maximum length of `--idempotency-key`. The shell appends a sequence number, and the whole key must fit in 256 characters. */
const KEY_MAX_CHARS = 200

/** The exit code for success with missing output. If a write's response is lost, the retry confirms the write but cannot return its rows. */
const LOST_ROWS_EXIT_CODE = 2

/** `dbcluster db shell`: runs SQL from a prompt, from the arguments, or from a pipe. */
export const addShellCommand = (db: Command, init: ProcessInit): void => {
  databaseOptions(db.command('shell'))
    .description('run SQL: typed at a prompt, given as arguments, or from a pipe')
    .argument('<name>', 'name of the database, such as users')
    .argument('[sql...]', 'statements and dot commands; without them, a prompt')
    .addOption(
      new Option('--mode <mode>', 'how to print rows (default: box on a terminal, else list)').choices(MODE_NAMES),
    )
    .option('--json', 'the same as --mode json')
    .option('--headers', 'begin list, tabs and csv with the names of the columns')
    .option('--create', 'create the database if it is missing')
    .option('--no-bail', 'go on after a statement that fails')
    .option(
      '--idempotency-key <key>',
      'apply each write once, even if the same statements run again within an hour',
      keyOption,
    )
    .action(async (name: string, sql: readonly string[], options: ShellOptions) => {
      // Paths in dot commands are relative to the directory where the user typed the command.
      process.chdir(init.directory)
      process.exitCode = await withDatabase(name, { ...init, ...options }, (connected) =>
        runShell(connected, sql, options),
      )
    })
}

const keyOption = (key: string): string => {
  if (key !== '' && key.length <= KEY_MAX_CHARS) return key
  throw new InvalidArgumentError(`Expected 1 to ${KEY_MAX_CHARS} characters.`)
}

/** Runs the SQL from the arguments, the prompt or standard input. @returns the exit code */
const runShell = async (
  connected: ConnectedDatabase,
  sql: readonly string[],
  options: ShellOptions,
): Promise<number> => {
  const { stdin, stdout, stderr } = process
  const interactive = sql.length === 0 && stdin.isTTY && stdout.isTTY
  // With several URLs, writes get idempotency keys, so that they can be retried at another URL.
  const keys = new WriteKeys(options.idempotencyKey ?? hasSeveralUrls(options.url), stderr)
  if (interactive) keys.refuse('the prompt')
  const database = await open(connected, options.create === true, interactive)
  const mode = options.json === true ? 'json' : (options.mode ?? (stdout.isTTY ? 'box' : 'list'))
  const results = new Results(stdout, { mode, headers: options.headers })
  const shell = new Shell({
    client: connected.client,
    database,
    keys,
    results,
    notes: stderr,
    interactive,
    bail: options.bail,
  })
  const succeeded = interactive ? await converse(shell) : await runAll(shell, sql)
  if (!(await shell.close()) || !succeeded) return 1
  return keys.hasLostRows && !interactive ? LOST_ROWS_EXIT_CODE : 0
}

const open = async ({ client, name }: ConnectedDatabase, create: boolean, interactive: boolean): Promise<Database> => {
  if (create) return await client.database(name)
  try {
    return await openDatabase(client, name, '; --create creates it')
  } catch (error) {
    const isMissing = isDbClusterError(error) && error.code === 'DATABASE_NOT_FOUND'
    if (!isMissing || !interactive) throw error
    if (!/^y/i.test(await askUser(`There is no database ${name}. Create it? [y/N] `))) throw error
    return await client.database(name)
  }
}

const converse = async (shell: Shell): Promise<boolean> => {
  process.stdout.write(
    `Database ${shell.database.name}. Statements end with ";". Type .help for help, Ctrl-D to end.\n`,
  )
  const history = new History(join(homedir(), '.dbcluster_history'))
  await runInteractive({ shell, input: process.stdin, output: process.stdout, history })
  return true
}

const runAll = async (shell: Shell, sql: readonly string[]): Promise<boolean> => {
  const { signal } = new AbortController()
  if (sql.length === 0) {
    const name = 'standard input'
    // If the input is a file, detect its encoding first. If it is a pipe, run the statements as they arrive.
    const lines = fstatSync(0).isFile() ? linesOfFile('/dev/stdin', name, shell.notes) : linesOf(process.stdin, name)
    return await new SessionInput(shell, name).takeAll(lines, signal)
  }
  let succeeded = true
  for (const text of sql) {
    succeeded =
      (await new SessionInput(shell).takeAll(linesOf([Buffer.from(text)], 'the argument'), signal)) && succeeded
    if (shell.isOver || (!succeeded && shell.bail)) break
  }
  return succeeded
}
