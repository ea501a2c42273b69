import { type ChildProcess, spawn } from 'node:child_process'
import { channel } from 'node:diagnostics_channel'
import { closeSync, openSync, readFileSync } from 'node:fs'
import { appProgram } from '../repository.js'
import { NODE_OPTIONS } from './node-options.js'

const LAST_LINES = 15

/** The channel of `node:diagnostics_channel` that gets a {@link ServerStart} for each start of a node or gateway that serves HTTP. */
export const SERVER_STARTS = 'dbcluster.testkit.server.start'

/** A message on {@link SERVER_STARTS}. */
export interface ServerStart {
  readonly url: string
  readonly isEarlierRelease: boolean
}

/** How one app is run. */
export interface AppProcessInit {
  readonly app: 'node' | 'gateway'
  /** @default the app as it is built in this repository */
  readonly program?: string | undefined
  readonly args: readonly string[]
  /** Come before `args`, unless the program is an earlier release, which would refuse them. @default none */
  readonly newArgs?: readonly string[]
  /** A command that becomes the program after it, for example to enter a network namespace. @default none */
  readonly launcher?: readonly string[]
  /** Its output is added to this file. */
  readonly logFile: string
  readonly directory: string
  /** Added to the little of this process's environment that is passed on. */
  readonly environment?: Readonly<Record<string, string>>
}

/** One run of one of our programs, with its output in a file. */
export class AppProcess {
  readonly #init: AppProcessInit
  #program: string | undefined
  #child: ChildProcess | undefined
  #exited: Promise<void> = Promise.resolve()

  constructor(init: AppProcessInit) {
    this.#init = init
    this.#program = init.program
  }

  /** @throws Error while it runs */
  get pid(): number {
    const pid = this.#child?.pid
    if (pid === undefined || !this.running) throw new Error(`${this.#init.args.join(' ')} is not running`)
    return pid
  }

  get running(): boolean {
    return this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null
  }

  /** How the last run ended; undefined while it runs or when there was none. */
  get exit(): { readonly code: number | null; readonly signal: NodeJS.Signals | null } | undefined {
    if (this.#child === undefined || this.running) return undefined
    return { code: this.#child.exitCode, signal: this.#child.signalCode }
  }

  /** Everything that it said, earlier runs included. */
  get output(): string {
    try {
      return readFileSync(this.#init.logFile, 'utf8')
    } catch {
      return ''
    }
  }

  get lastLines(): string {
    return this.output.trimEnd().split('\n').slice(-LAST_LINES).join('\n')
  }

  /** Starts it. @param program for this run and later ones @throws Error when it runs already */
  launch(program = this.#program): void {
    if (this.running) throw new Error(`${this.#init.app} runs already`)
    this.#program = program
    const log = openSync(this.#init.logFile, 'a')
    try {
      const given = [...(this.#isEarlierRelease ? [] : (this.#init.newArgs ?? [])), ...this.#init.args]
      const words = [process.execPath, ...NODE_OPTIONS, program ?? appProgram(this.#init.app), ...given]
      const [command = process.execPath, ...args] = [...(this.#init.launcher ?? []), ...words]
      const child = spawn(command, args, {
        cwd: this.#init.directory,
        env: { ...passedOn(), ...this.#init.environment },
        stdio: ['ignore', log, log],
      })
      this.#child = child
      this.#exited = new Promise((resolve) => {
        child.once('exit', () => resolve())
        child.once('error', () => resolve())
      })
    } finally {
      closeSync(log)
    }
  }

  /** Publishes that this run serves HTTP at a URL. */
  announce(url: string): void {
    channel(SERVER_STARTS).publish({ url, isEarlierRelease: this.#isEarlierRelease } satisfies ServerStart)
  }

  /** Sends a signal, and does not wait. */
  signal(signal: NodeJS.Signals): void {
    if (this.running) this.#child?.kill(signal)
  }

  /** Resolves when it has ended. */
  exited(): Promise<void> {
    return this.#exited
  }

  /** Sends a signal and waits for the end. */
  async kill(signal: NodeJS.Signals): Promise<void> {
    this.signal(signal)
    await this.#exited
  }

  /** @throws Error with its last words when it has ended */
  checkRunning(): void {
    if (this.running) return
    const { code, signal } = this.exit ?? { code: null, signal: null }
    throw new Error(`the ${this.#init.app} ended with ${signal ?? code}:\n${this.lastLines}`)
  }

  get #isEarlierRelease(): boolean {
    return this.#program !== undefined && this.#program !== appProgram(this.#init.app)
  }
}

/** Nothing that would configure the app behind the test's back. `DBCLUSTER_SHARED_LOG=always` runs any suite with writes that wake nothing. */
const passedOn = (): NodeJS.ProcessEnv => {
  const { PATH, HOME, TMPDIR, LANG, DBCLUSTER_SHARED_LOG } = process.env
  return Object.fromEntries(
    Object.entries({ PATH, HOME, TMPDIR, LANG, DBCLUSTER_SHARED_LOG, NODE_ENV: 'test' }).filter(
      ([, value]) => value !== undefined,
    ),
  )
}
