import { DbClusterError, toDbClusterError } from '@dbcluster/protocol'
import { runCommand } from './commands.js'
import { describeFailure } from './describe-failure.js'
import { linesOfFile } from './lines-of.js'
import { withPlainFile } from './plain-file.js'
import type { Shell } from './shell.js'
import { StatementLines, type TypedStatement } from './statement-lines.js'

/** What people type by habit. No SQL statement begins with any of it. */
const HABITS: ReadonlyMap<string, string> = new Map([
  ['exit', '.quit'],
  ['quit', '.quit'],
  ['help', '.help'],
  ['show tables', '.tables'],
  ['.exit', '.quit'],
  ['\\q', '.quit'],
  ['\\d', '.tables'],
  ['\\dt', '.tables'],
])

/** How deep files may `.read` each other. */
const DEPTH_MAX = 10

/** Takes lines, and runs the statements and dot commands in them. It prints errors. */
export class SessionInput {
  readonly #shell: Shell
  readonly #file: string | undefined
  readonly #depth: number
  readonly #lines = new StatementLines()
  #number = 0

  /** @param file where the lines come from, for errors; undefined when a person types */
  constructor(shell: Shell, file?: string, depth = 0) {
    this.#shell = shell
    this.#file = file
    this.#depth = depth
  }

  /** The statement that no semicolon has ended yet. */
  get unfinished(): string {
    return this.#lines.unfinished
  }

  get #isTyped(): boolean {
    return this.#file === undefined && this.#shell.interactive
  }

  /** Drops what is unfinished. */
  clear(): void {
    this.#lines.clear()
  }

  /** @returns whether everything that the line ended has succeeded */
  async take(line: string, signal: AbortSignal): Promise<boolean> {
    this.#number++
    const typed = line.trim()
    const command = HABITS.get(typed.replace(/;$/, '').toLowerCase()) ?? typed
    if (this.unfinished === '' && command.startsWith('.')) {
      const readFile = (file: string): Promise<void> => this.#readFile(file, signal)
      return await this.#attempt(this.#number, () => runCommand(command, { shell: this.#shell, signal, readFile }))
    }
    let statements: readonly TypedStatement[] = []
    const isTaken = await this.#attempt(this.#number, async () => {
      statements = this.#lines.add(line, this.#number)
    })
    return isTaken && (await this.#run(statements, signal))
  }

  /** Takes a whole file or pipe, up to the first statement that fails. @returns whether all succeeded */
  async takeAll(lines: AsyncIterable<string>, signal: AbortSignal): Promise<boolean> {
    let succeeded = true
    for await (const line of lines) {
      succeeded = (await this.take(line, signal)) && succeeded
      if (this.#shell.isOver || signal.aborted || (!succeeded && this.#shell.bail)) return succeeded
    }
    // The last statement needs no semicolon.
    return (await this.#run(this.#lines.end(), signal)) && succeeded
  }

  async #run(statements: readonly TypedStatement[], signal: AbortSignal): Promise<boolean> {
    let succeeded = true
    for (const { sql, line } of statements) {
      succeeded = (await this.#attempt(line, () => this.#shell.run(sql, signal, this.#isTyped), sql)) && succeeded
      if (!succeeded && (this.#shell.bail || signal.aborted)) return false
    }
    return succeeded
  }

  async #attempt(line: number, action: () => Promise<unknown>, sql?: string): Promise<boolean> {
    const { waiting, notes } = this.#shell
    try {
      await action()
      return true
    } catch (thrown) {
      // At COMMIT one of the statements that waited may fail.
      const failed = waiting?.[toDbClusterError(thrown).statementIndex ?? -1]
      const where = this.#file === undefined ? undefined : `${this.#file}, line ${line}`
      notes.write(`${describeFailure({ thrown, sql: failed ?? sql, where })}\n`)
      // A person who types sees the error before COMMIT. A script goes on blindly.
      if (!this.#isTyped) this.#shell.spoilTransaction()
      if (failed !== undefined) notes.write('Nothing of the transaction was applied.\n')
      return false
    }
  }

  async #readFile(file: string, signal: AbortSignal): Promise<void> {
    if (this.#depth === DEPTH_MAX) {
      throw new DbClusterError('INVALID_REQUEST', `${file} is the file number ${DEPTH_MAX + 1} that reads another one`)
    }
    const input = new SessionInput(this.#shell, file, this.#depth + 1)
    const succeeded = await withPlainFile(file, (path) =>
      input.takeAll(linesOfFile(path, file, this.#shell.notes), signal),
    )
    if (succeeded) return
    const message = this.#shell.bail ? `the rest of ${file} was not run` : `not all statements of ${file} succeeded`
    throw new DbClusterError('INVALID_REQUEST', message)
  }
}
