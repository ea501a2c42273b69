/**
 * Installs, builds the apps, runs the tests of every package and app, and ends with the line `N passed, N failed`.
 * The arguments `test` and `test:long` name the tests to run. `--filter=@dbcluster/sql` selects a package, and `--minutes=20` limits
 * the time in which files of long tests are begun. Other arguments that begin with a dash go to turbo, which runs the quick tests.
 */
import './bootstrap/check-node-version.mjs'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { build, turbo } from './bootstrap/build.mjs'
import { ensureInstalled, workspaceFolders } from './bootstrap/install.mjs'
import { pnpmEnvironment } from './bootstrap/pnpm.mjs'
import { say } from './bootstrap/say.mjs'
import { runLongTests } from './long-tests.mjs'
import { describeFailures, withTally } from './tally.mjs'

/** Packages whose tests run at the same time. Small machines have two cores, and tests with processes often wait. */
const CONCURRENCY = 3

/** The runner ends the quick tests after this time, so that a hanging test cannot block CI. */
const LIMIT_MS = 60 * 60_000

const words = process.argv.slice(2).filter((argument) => argument !== '--')
const scripts = words.filter((word) => !word.startsWith('-'))
const selection = words.filter((word) => word.startsWith('-') && !word.startsWith('--minutes='))
const valuesOf = (option) => words.filter((word) => word.startsWith(option)).map((word) => word.slice(option.length))

const runQuickTests = (env) =>
  withTally(env, async (tallyEnv, countsOf) => {
    const options = ['--only', '--force', '--continue', `--concurrency=${CONCURRENCY}`, '--ui=stream']
    const code = await turbo(['test', ...options, '--log-order=grouped', ...selection], tallyEnv, LIMIT_MS)
    let [passed, failed] = [0, 0]
    for (const folder of workspaceFolders()) {
      const { scripts: own = {}, name } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
      const missing = own.test !== undefined && selection.length === 0 ? 1 : 0
      const failures = [{ file: 'test', message: 'ended without a result' }]
      const counts = countsOf(folder) ?? { passed: 0, failed: missing, failures }
      if (counts.failed > 0)
        process.stdout.write(`${name}: ${counts.failed} failed\n${describeFailures(counts.failures)}`)
      passed += counts.passed
      failed += counts.failed
    }
    if (code === 124) process.stdout.write(`the tests were ended after ${LIMIT_MS / 60_000} min\n`)
    return { passed, failed: code === 0 ? failed : Math.max(1, failed), skipped: 0 }
  })

const env = await pnpmEnvironment()
const isReady = (await ensureInstalled(env)) === 0 && (await build(['node', 'gateway', 'dbcluster'], env)) === 0
const total = { passed: 0, failed: isReady ? 0 : 1, skipped: 0 }
for (const script of isReady ? scripts : []) {
  say(`running ${script} in every package`)
  const [minutes] = valuesOf('--minutes=').map(Number)
  const packages = valuesOf('--filter=')
  const counts = await (script === 'test' ? runQuickTests(env) : runLongTests({ env, packages, minutes }))
  for (const key of Object.keys(total)) total[key] += counts[key]
}
say('done')
const { passed, failed, skipped } = total
process.stdout.write(`${passed} passed, ${failed} failed${skipped === 0 ? '' : `, ${skipped} skipped`}\n`)
process.exitCode = failed === 0 ? 0 : 1
