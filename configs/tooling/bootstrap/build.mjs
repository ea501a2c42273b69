import { join } from 'node:path'
import { buildStamps } from './build-stamps.mjs'
import { ROOT } from './paths.mjs'
import { runQuietly } from './run-command.mjs'
import { say } from './say.mjs'

const TURBO = join(ROOT, 'node_modules', '.bin', 'turbo')

/**
 * Builds packages (by name; none = all) and what they need, where something has changed. Shows one line per
 * package that is built, and everything only on failure. Resolves to an exit code.
 */
export const build = async (packages, env) => {
  const stamps = buildStamps(packages)
  if (stamps.areCurrent()) return 0
  let said = false
  let isComplete = false
  const onLine = (line) => {
    isComplete ||= /^ *Tasks: +(\d+) successful, \1 total/.test(line)
    const name = /^(\S+):build: cache miss/.exec(line)?.[1]
    if (name === undefined) return
    if (!said) say('building what has changed')
    said = true
    say(`  ${name}`)
  }
  const filters = packages.map((name) => `--filter=${name}`)
  const output = ['--output-logs=new-only', '--log-order=stream', '--ui=stream', '--log-prefix=task']
  const code = await runQuietly(TURBO, ['run', 'build', ...filters, ...output], {
    env: { ...env, NO_COLOR: '1', FORCE_COLOR: '' },
    onLine,
  })
  if (code !== 0) return code
  if (!isComplete) {
    // turbo also exits with 0 after a signal that only it has got.
    say('the build was interrupted: run the command again')
    return 1
  }
  stamps.write()
  return 0
}
