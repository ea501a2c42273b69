/** `node within.mjs SECONDS COMMAND...`: like `timeout`, which macOS lacks. It ends the command's whole process group, also on Ctrl-C. */
import { spawn } from 'node:child_process'

const TOO_LATE = 124
const KILL_AFTER_MS = 10_000

const [seconds, command, ...args] = process.argv.slice(2)
// With pipes of our own, a process that has left the group cannot keep the caller's pipe open.
const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'], detached: true })
child.stdout.pipe(process.stdout)
child.stderr.pipe(process.stderr)

const signalGroup = (signal) => {
  try {
    process.kill(-child.pid, signal)
  } catch {
    // No process is left.
  }
}

const end = (code) => {
  process.exitCode = code
  signalGroup('SIGTERM')
  setTimeout(() => {
    signalGroup('SIGKILL')
    process.exit()
  }, KILL_AFTER_MS).unref()
}

for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM']) process.on(signal, () => end(130))
setTimeout(
  () => {
    console.error('the time of the run is up')
    end(TOO_LATE)
  },
  Math.max(0, Number(seconds)) * 1000,
).unref()
child.on('close', (code) => {
  process.exitCode ??= code ?? 1
})
