import { spawn } from 'node:child_process'
import { ROOT } from './paths.mjs'

/** Characters of a quiet command's output that are shown when it fails. */
const TAIL_CHARS = 20_000

/**
 * Runs a command in the repository's root; resolves to its exit code (128 + the signal's number when one ended it).
 * `onLine` gets its output line by line; without it the output goes where this process's does.
 */
export const runCommand = (command, args, { env = process.env, onLine } = {}) =>
  new Promise((resolve, reject) => {
    const output = onLine === undefined ? 'inherit' : 'pipe'
    const child = spawn(command, args, { cwd: ROOT, env, stdio: ['ignore', output, output] })
    // A terminal sends Ctrl-C to the child too; a process manager's SIGTERM comes here alone.
    const forward = (signal) => child.kill(signal)
    const ignore = () => undefined
    process.on('SIGTERM', forward).on('SIGINT', ignore)
    for (const stream of [child.stdout, child.stderr]) {
      let rest = ''
      stream?.setEncoding('utf8').on('data', (text) => {
        const lines = (rest + text).split('\n')
        rest = lines.pop() ?? ''
        for (const line of lines) onLine(line)
      })
      stream?.on('end', () => rest !== '' && onLine(rest))
    }
    child.on('error', reject)
    child.on('close', (code, signal) => {
      process.off('SIGTERM', forward).off('SIGINT', ignore)
      resolve(code ?? (signal === 'SIGINT' ? 130 : 143))
    })
  })

/**
 * Runs a step whose output only matters when it fails; `onLine` may show some of it as it comes.
 * An interrupted step fails, whatever its exit code: turbo exits with 0 after Ctrl-C.
 */
export const runQuietly = async (command, args, { env, onLine = () => undefined } = {}) => {
  let tail = ''
  let interrupted = 0
  const onSignal = (signal) => {
    interrupted = signal === 'SIGINT' ? 130 : 143
  }
  process.on('SIGINT', onSignal).on('SIGTERM', onSignal)
  const code = await runCommand(command, args, {
    env,
    onLine: (line) => {
      tail = `${tail}${line}\n`.slice(-TAIL_CHARS)
      onLine(line)
    },
  }).finally(() => process.off('SIGINT', onSignal).off('SIGTERM', onSignal))
  if (interrupted !== 0) return interrupted
  if (code !== 0) process.stderr.write(tail)
  return code
}
