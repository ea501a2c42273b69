import { spawn } from 'node:child_process'
import { constants } from 'node:os'
import { isatty } from 'node:tty'
import { DbClusterError } from '@dbcluster/protocol'
import { processStartTime } from '@dbcluster/runtime'
import { reportError } from '../terminal/report-error.js'
import type { Keeper } from './start-keeper.js'

/** The exit codes of a shell for a command that cannot run. */
const NOT_EXECUTABLE = 126
const NOT_FOUND = 127

const PASSED_ON = ['SIGTERM', 'SIGINT', 'SIGHUP'] as const

/** The exit code of a shell for a command that a signal has ended. */
export const exitCodeOf = (signal: NodeJS.Signals): number => 128 + constants.signals[signal]

/**
 * Runs a command with the terminal of this process. From now on, signals go to the command and no longer end this process.
 * @returns its exit code, as a shell would report it
 */
export const runCommand = (
  [program = '', ...args]: readonly string[],
  env: NodeJS.ProcessEnv,
  keeper: Keeper,
): Promise<number> =>
  new Promise((resolve) => {
    const child = spawn(program, args, { env, stdio: 'inherit' })
    const { pid } = child
    if (pid !== undefined) keeper.add({ pid, startTime: processStartTime(pid) ?? '' })
    // A terminal sends Ctrl-C to the command too. Many programs take a second one as an order to end at once.
    const hasTerminal = [0, 1, 2].some((fd) => isatty(fd))
    for (const signal of PASSED_ON) process.on(signal, () => (signal === 'SIGINT' && hasTerminal) || child.kill(signal))
    child.once('exit', (code, signal) => resolve(signal === null ? (code ?? 1) : exitCodeOf(signal)))
    child.on('error', (cause: NodeJS.ErrnoException) => {
      if (pid !== undefined) return
      const isMissing = cause.code === 'ENOENT'
      const message = `cannot run ${JSON.stringify(program)}: ${isMissing ? 'there is no such program' : cause.code}`
      const hint = "put a program and its arguments after --. For a line of shell, write: -- sh -c 'LINE'"
      reportError(new DbClusterError('INVALID_REQUEST', message, { hint, cause }))
      resolve(isMissing ? NOT_FOUND : NOT_EXECUTABLE)
    })
  })
