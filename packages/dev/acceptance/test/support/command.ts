import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { stripVTControlCharacters } from 'node:util'
import { appProgram, eventually } from '@dbcluster/testkit'

/** Where a command runs, and with which variables. */
export interface CommandInit {
  readonly directory: string
  readonly variables?: Readonly<Record<string, string>>
  /** @default today's command */
  readonly program?: string
}

const start = ({ directory, variables }: CommandInit, [command = '', ...args]: readonly string[]): ChildProcess =>
  spawn(command, args, {
    cwd: directory,
    env: { PATH: process.env.PATH, HOME: directory, NO_COLOR: '1', ...variables },
    stdio: 'pipe',
  })

/** Starts the `dbcluster` command as a script does, with a text as its standard input. `output` grows while it runs. */
export const startCommand = (init: CommandInit, args: readonly string[], input = '') => {
  const child = start(init, [process.execPath, init.program ?? appProgram('cli'), ...args])
  const output = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr'] as const) {
    child[name]?.setEncoding('utf8').on('data', (text: string) => {
      output[name] += text
    })
  }
  child.stdin?.end(input)
  const closed = once(child, 'close') as Promise<[number | null, string | null]>
  const ended = closed.then(([code, signal]) => ({ code: code ?? signal, ...output }))
  const stop = (signal: NodeJS.Signals) => {
    child.kill(signal)
    return ended
  }
  return { output, ended, stop }
}

/** Runs the command to its end. */
export const runCommand = (init: CommandInit, args: readonly string[], input = '') =>
  startCommand(init, args, input).ended

/** The `dbcluster` command in a real terminal, which `script` makes. */
export class CommandTerminal {
  readonly #child: ChildProcess
  readonly #closed: Promise<unknown[]>
  #output = ''
  #seen = 0

  constructor(init: CommandInit, args: readonly string[]) {
    const command = [process.execPath, appProgram('cli'), ...args].map((word) => `'${word}'`).join(' ')
    this.#child = start(init, ['script', '-qefc', `stty cols 80; exec ${command}`, '/dev/null'])
    this.#closed = once(this.#child, 'close')
    this.#child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      this.#output += text
    })
  }

  /** Presses keys. */
  type(keys: string): void {
    this.#child.stdin?.write(keys)
  }

  /** Waits for a text. @returns what the terminal showed since the last call, up to that text */
  async shows(text: string): Promise<string> {
    const [from, to] = await eventually(`the terminal shows ${JSON.stringify(text)}`, () => {
      const at = this.#text.indexOf(text, this.#seen)
      if (at < 0) throw new Error(this.#text.slice(this.#seen))
      return [this.#seen, at + text.length] as const
    })
    this.#seen = to
    return this.#text.slice(from, to)
  }

  /** Waits until the command has ended. @returns its exit code */
  async ended(): Promise<unknown> {
    return (await this.#closed)[0]
  }

  /** Ends the command if a test did not. */
  stop(): void {
    this.#child.kill('SIGKILL')
  }

  get #text(): string {
    return stripVTControlCharacters(this.#output).replaceAll('\r', '')
  }
}
